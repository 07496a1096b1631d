# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs where tasks/main.yml ran, when every host is done.
- name: Check the variables
  redis_ha.sentinel.guard:
    role: rolling
    playbook: "{{ redis_ha_playbook | default(false) }}"
  vars:
    __redis_ha_began_s: "{{ __rolling_start.began_s | default(__rolling_guard.began_s | default(0)) }}"
  register: __rolling_guard

- name: Finish the maintenance
  ignore_errors: false
  ignore_unreachable: false
  when: not __rolling_guard.check_mode
  block:
    # The file fails first if hosts are left.
    - name: Move the masters back
      ansible.builtin.include_tasks: redis_ha_give_back.yml
      when: (__rolling_options.give_back and __rolling_progress.hosts | length > 0) or __rolling_left | length > 0
      register: __rolling_last_steps
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __rolling_failure
  always:
    - name: Save the result
      redis_ha.sentinel.keep:
        value: "{{ __rolling_ended }}"
      register: rolling_result

- name: Close the maintenance window
  ansible.builtin.import_role:
    name: redis_ha.sentinel.window
    tasks_from: close
  vars:
    __window: "{{ __rolling_run | combine(__rolling_window) }}"
    __rolling_window:
      state: "{{ rolling_plan.state | default({}) if __rolling_guard.check_mode else __rolling_ended }}"
      summary: "{{ rolling_plan.summary | default('') if __rolling_guard.check_mode else '' }}"
      has_plan: "{{ rolling_plan.to_set | default([]) | length > 0 }}"
      stores_state: "{{ not __rolling_keeps_state_file }}"
      failure: "{{ __rolling_end_failure }}"
      artifact: "{{ false if __rolling_guard.check_mode else rolling_result }}"
