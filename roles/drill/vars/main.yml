# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__drill_options: "{{ __drill_guard.options }}"

# The options and the task results so far, as input for the filter "decide".
__drill_seen:
  master_name: "{{ __drill_options.master_name }}"
  allowed: "{{ __drill_options.allowed }}"
  expected_master: "{{ __drill_options.expected_master }}"
  not_after: "{{ __drill_options.not_after }}"
  now: "{{ now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') }}"
  host: "{{ __drill_options.host }}"
  hosts: "{{ hostvars | redis_ha.sentinel.host_addresses }}"
  selected: "{{ __redis_ha_selection.limit | default([]) if __redis_ha_on_the_controller is defined else [] }}"
  stop_command: "{{ __drill_options.stop_command }}"
  start_command: "{{ __drill_options.start_command }}"
  precheck: "{{ precheck_result }}"
  precheck_waivers: "{{ __drill_guard.precheck.waivers }}"
  postcheck: "{{ postcheck_result }}"
  postcheck_waivers: "{{ __drill_guard.postcheck.waivers }}"
  secrets: "{{ query('redis_ha.sentinel.connection_options', 'secrets') }}"
  trial: "{{ __drill_trial }}"
  stop: "{{ __drill_stop }}"
  start: "{{ __drill_start }}"
  watch: "{{ __drill_watch }}"
  other_steps: "{{ [__drill_folder, __drill_job, __drill_ready, __drill_over, __drill_cleanup] }}"
  back: "{{ __drill_back }}"
  give_back: "{{ __drill_options.give_back }}"
  history: "{{ lookup('ansible.builtin.file', __drill_history, errors='ignore') if __drill_options.history_file else '' }}"
  check_mode: "{{ __drill_guard.check_mode }}"
  failed: "{{ __drill_failure | length > 0 }}"
  cause: "{{ __drill_failure.cause | default({}) }}"
__drill_history: "{{ __drill_options.history_file | ansible.builtin.expanduser | ansible.builtin.realpath }}"
__drill_flow: "{{ __drill_seen | redis_ha.sentinel.decide('drill') }}"
__drill_refusal: >-
  {{ precheck_result and (precheck_result | redis_ha.sentinel.decide('precheck', __drill_guard.precheck, true, ansible_verbosity > 0)).failure
     or __drill_flow.refusal }}

# The option "window" of the actions record_moves and close_window.
__drill_run:
  role: drill
  title: Drill
  guard: "{{ __drill_guard }}"
