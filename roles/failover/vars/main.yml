# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The options as the first task has read them.
__failover_options: "{{ __failover_guard.options }}"
failover_failure: "{{ failover_result.failure | default({}) }}"

__failover_plans_first: "{{ not __failover_guard.check_mode and (__failover_options.confirm or __failover_options.before_tasks | length > 0) }}"
__failover_later_hooks: "{{ [__failover_hooks.files.after_tasks, __failover_hooks.files.failure_tasks] | select | unique }}"
__failover_runs_a_last_hook: "{{ not __failover_guard.check_mode and __failover_later_hooks | length > 0 }}"
__failover_last_hook: "{{ 'failure_tasks' if __window_end.result.failure else 'after_tasks' }}"
__failover_keeps_history: "{{ not __failover_guard.check_mode and __failover_options.history_file | length > 0 }}"

__failover_confirmed: "{{ (failover_plan if __failover_options.confirm else {}) | redis_ha.sentinel.decide('pinned_moves') }}"
# The replica that an approved plan names. If somebody has moved the master there, it is left out, so that the module refuses for expected_master.
__failover_approved_target: "{{ __failover_guard.approval.target | default(__failover_confirmed.targets.values() | join) }}"
__failover_master_before: "{{ precheck_result.snapshot.master | default(__failover_snapshot_before.snapshot.master | default(none)) }}"
__failover_is_there_already: "{{ __failover_master_before == __failover_approved_target != __failover_options.expected_master }}"

# What the first run of the module is asked for. If that run had no end, tasks/retry.yml asks a second run for what is left to do.
__failover_ask: "{{ __failover_ask_first }}"
__failover_ask_first:
  target: "{{ __failover_options.target or ('' if __failover_is_there_already else __failover_approved_target) }}"
  avoid: "{{ __failover_options.avoid }}"
  expected_master: "{{ __failover_options.expected_master or __failover_confirmed.masters.values() | join }}"

# A run of the module that only verifies the move, or cleans up after it, chooses no replica and has no deadline.
__failover_follow_up: "{{ __failover_guard.move | combine({'prefer': [], 'not_after': ''}) }}"

# All that was asked for and seen. The filter decides what follows from it.
__failover_seen:
  request: "{{ __failover_ask_first }}"
  check_mode: "{{ __failover_guard.check_mode }}"
  want_postcheck: "{{ __failover_options.postcheck }}"
  confirm: "{{ __failover_options.confirm }}"
  precheck: "{{ precheck_result }}"
  precheck_waivers: "{{ __failover_guard.precheck.waivers }}"
  look: "{{ __failover_snapshot_before }}"
  answer: "{{ __window_answer }}"
  plan: "{{ failover_plan }}"
  first: "{{ __failover_first }}"
  move: "{{ __failover_move }}"
  look_now: "{{ __failover_snapshot_now }}"
  place: "{{ __failover_location_check }}"
  finish: "{{ __failover_restore }}"
  wait: "{{ postcheck_wait }}"
  postcheck: "{{ postcheck_result }}"
  postcheck_waivers: "{{ __failover_guard.postcheck.waivers }}"
  look_after: "{{ __failover_snapshot_after }}"
  master_name: "{{ __failover_options.master_name }}"
  marker: "{{ postcheck_marker_result }}"
  error: "{{ __failover_error }}"
  hook_error: "{{ __failover_hook_error }}"
__failover_flow: "{{ __failover_seen | redis_ha.sentinel.decide('failover') }}"

__failover_run:
  role: failover
  guard: "{{ __failover_guard }}"
  run_once: "{{ failover_run_once }}"
  task_files: "{{ __failover_hooks.files }}"
