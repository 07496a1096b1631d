# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs where tasks/main.yml ran, after the look at the hosts. It shows the plan, or refuses the maintenance.
- name: Plan the maintenance
  # Overrides the play's setting. Otherwise the maintenance would start even though its plan was refused.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Show the order of the hosts
      redis_ha.sentinel.rolling_steps:
        steps: [plan]
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      register: rolling_plan

    - name: Go on to any refusal, approval or wrong role in a file
      ansible.builtin.include_tasks: redis_ha_approval.yml
      when: not rolling_plan.is_ready
  rescue:
    - name: End the run
      ansible.builtin.import_tasks: redis_ha_refusal.yml
      vars:
        # CONFIG SET may have changed some nodes before it failed.
        __rolling_state_so_far: "{{ rolling_plan.state if rolling_plan.to_set | default([]) | length > 0 else {} }}"
