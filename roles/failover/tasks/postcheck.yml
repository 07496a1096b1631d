# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Verify the end state
  ansible.builtin.import_role:
    name: redis_ha.sentinel.postcheck
    tasks_from: verify
  vars:
    __postcheck_options: "{{ __failover_guard.postcheck }}"
    __postcheck_were_down: "{{ __failover_flow.excused }}"
    postcheck_baseline: "{{ __failover_flow.baseline }}"
    postcheck_delegate_to: "{{ failover_delegate_to }}"
    postcheck_run_once: "{{ failover_run_once }}"
    postcheck_python_interpreter: "{{ failover_python_interpreter }}"
