# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs where tasks/main.yml ran, after the look at the hosts. It shows the plan, or refuses the maintenance.
- name: Plan the maintenance
  # Overrides the play's setting. Otherwise the maintenance would start even though its plan was refused.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Look at the nodes' files
      redis_ha.sentinel.rolling_steps:
        steps: [look_at_files]
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        # Only the look at the hosts has shown which files are mounted into containers.
        __rolling_files: "{{ __rolling_asked | combine(__rolling_looks, {'answers': []}) | redis_ha.sentinel.decide('rolling_plan') }}"
      register: __rolling_seen_files

    - name: Save the plan
      redis_ha.sentinel.keep:
        value: "{{ __rolling_asked | combine(__rolling_looks) | redis_ha.sentinel.decide('rolling_plan') }}"
      register: rolling_plan

    - name: Show the order of the hosts
      redis_ha.sentinel.say:
        lines: "{{ rolling_plan.lines }}"
        failure: "{{ rolling_plan.refusal }}"
        defer_remedy: true

    - name: Get any approval, and correct any wrong role in a file
      ansible.builtin.include_tasks: redis_ha_approval.yml
      when: __rolling_guard.approval.is_needed or rolling_plan.wrong_roles | length > 0

    - name: Record the start of the maintenance
      redis_ha.sentinel.record_moves:
        window: "{{ __rolling_run }}"
        state: "{{ rolling_plan.state }}"
      when: not rolling_plan.keeps_state_file
      changed_when: false
  rescue:
    - name: End the run
      ansible.builtin.import_tasks: redis_ha_refusal.yml
