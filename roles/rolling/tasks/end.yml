# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs on localhost when every host is done.
- name: Check the variables
  redis_ha.sentinel.guard:
    role: rolling
    playbook: "{{ redis_ha_playbook | default(false) }}"
  vars:
    __redis_ha_began_s: "{{ __rolling_guard.began_s | default(0) }}"
  register: __rolling_guard

- name: Clear the results of an earlier run
  ansible.builtin.set_fact:
    __rolling_failure: {}

- name: Finish the maintenance
  when: not __rolling_guard.check_mode
  block:
    - name: Keep what was done
      redis_ha.sentinel.keep:
        value: "{{ __rolling_state | redis_ha.sentinel.rolling_end(__rolling_now) }}"
      register: rolling_result

    - name: Export the result
      ansible.builtin.set_stats:
        data:
          redis_ha_rolling: "{{ rolling_result }}"
        aggregate: false
      when: __rolling_options.set_stats

    - name: Fail if hosts are left
      ansible.builtin.fail:
        msg: >-
          Done: {{ rolling_result.done | join(', ') or 'none' }}. Left: {{ __rolling_left | join(', ') }}. They are not among the hosts of --limit.
          Run again without --limit: the run goes on here. To maintain some hosts only, name them in rolling_hosts.
      when: __rolling_left | length > 0
      vars:
        __rolling_left: "{{ rolling_result.hosts | difference(rolling_result.done) }}"

    - name: Give the masters back
      ansible.builtin.include_role:
        name: redis_ha.sentinel.move_back
      vars:
        move_back_state_file: "{{ __rolling_options.state_file }}"
        move_back_max_parallel: "{{ __rolling_options.max_parallel }}"
        move_back_min_sentinels: "{{ __rolling_options.min_sentinels }}"
        move_back_max_lag_bytes: "{{ __rolling_options.max_lag_bytes }}"
        move_back_not_after: "{{ __rolling_options.not_after }}"
        move_back_history_file: "{{ __rolling_options.history_file }}"
        move_back_confirm: false
        move_back_report: false
        move_back_waivers: "{{ __rolling_options.waivers }}"
        move_back_rewrite_config: "{{ __rolling_options.rewrite_config }}"
        move_back_set_stats: "{{ __rolling_options.set_stats }}"
        move_back_delegate_to: "{{ rolling_delegate_to }}"
        move_back_python_interpreter: "{{ rolling_python_interpreter }}"
      when: __rolling_options.give_back

    # If the masters could not be given back, the next run with rolling_give_back does that, and maintains no host again.
    - name: Note that it has ended
      ansible.builtin.import_tasks: write_state.yml
      vars:
        __rolling_note: "{{ __rolling_state | redis_ha.sentinel.rolling_end(__rolling_now) }}"
  rescue:
    - name: Keep why it has failed
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __rolling_failure

- name: Clear what the role move_back has left
  ansible.builtin.import_tasks: ../../window/tasks/main.yml

- name: Close the window
  ansible.builtin.import_tasks: ../../window/tasks/close.yml
  vars:
    __window: "{{ __rolling_window }}"
    __rolling_record: "{{ rolling_plan.state | default({}) if __rolling_guard.check_mode else rolling_result | default({}) }}"
    __rolling_why: "{{ __rolling_failure | redis_ha.sentinel.window_failure }}"
    __rolling_given_back: "{{ move_back_result.results | default([]) if __rolling_options.give_back else [] }}"
