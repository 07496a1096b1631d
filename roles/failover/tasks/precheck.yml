# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check before the move
  ansible.builtin.import_role:
    name: redis_ha.sentinel.precheck
    tasks_from: check
  vars:
    __precheck_options: "{{ __failover_guard.precheck }}"
    precheck_delegate_to: "{{ failover_delegate_to }}"
    precheck_run_once: "{{ failover_run_once }}"
    precheck_python_interpreter: "{{ failover_python_interpreter }}"
