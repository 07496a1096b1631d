# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Fail if the plan is refused
  redis_ha.sentinel.say:
    failure: "{{ rolling_plan.refusal }}"
    defer_remedy: true
  when: rolling_plan.refusal | length > 0

- name: Forget any earlier answer
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
  when: __rolling_guard.approval.is_needed

- name: Get the plan approved
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: approve
  vars:
    __window: "{{ __rolling_run }}"
    __window_has_work: true
    __window_plans_again: false
  when: __rolling_guard.approval.is_needed

- name: Go on to the files that would undo the deployment
  ansible.builtin.include_tasks: redis_ha_mend.yml
  when: rolling_plan.to_mend | length > 0 and not __rolling_guard.check_mode

- name: Record the start of the maintenance
  redis_ha.sentinel.record_moves:
    window: "{{ __rolling_run }}"
    state: "{{ rolling_plan.state }}"
  when: not rolling_plan.keeps_state_file
  changed_when: false

- name: Go on to the edits that need no restart
  ansible.builtin.include_tasks: redis_ha_config_set.yml
  when: rolling_plan.to_set | length > 0 and not __rolling_guard.check_mode
