# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__failover_options: "{{ __failover_guard.options }}"
failover_failure: "{{ failover_result.failure | default({}) }}"

__failover_later_hooks: "{{ [__failover_hooks.files.after_tasks, __failover_hooks.files.failure_tasks] | select | unique }}"
__failover_before_fault: "{{ __failover_hooks.missing.before_tasks or __failover_hooks.rejected.before_tasks }}"
__failover_runs_a_last_hook: "{{ not __failover_guard.check_mode and __failover_later_hooks | length > 0 }}"
__failover_last_hook: "{{ 'failure_tasks' if __window_end.result.failure else 'after_tasks' }}"
__failover_exports_plan: "{{ __failover_guard.approval.is_per_host and __window_end.plan | length > 0 }}"

# The deployment before the move.
__failover_before: "{{ precheck_result if __failover_options.precheck else __failover_snapshot_before }}"

# The move must follow a confirmed or approved plan. If somebody has already promoted the planned replica, the target is
# left out, so that the module refuses because of expected_master.
__failover_confirmed: "{{ (failover_plan if __failover_options.confirm else {}) | redis_ha.sentinel.decide('pinned_moves') }}"
__failover_approved_target: "{{ __failover_guard.approval.target | default(__failover_confirmed.targets.values() | join) }}"
__failover_is_there_already: "{{ __failover_before.snapshot.master | default(none) == __failover_approved_target != __failover_options.expected_master }}"
__failover_target: "{{ __failover_options.target or ('' if __failover_is_there_already else __failover_approved_target) }}"
__failover_expected_master: "{{ __failover_options.expected_master or __failover_confirmed.masters.values() | join }}"

# The steps that follow from the result of the move.
__failover_next: "{{ __failover_move | redis_ha.sentinel.decide('after_move', __failover_options.postcheck, __failover_guard.check_mode) }}"

# What the tasks have returned, and the result of the role that is made of it.
__failover_seen:
  master_name: "{{ __failover_options.master_name }}"
  before: "{{ __failover_before }}"
  precheck_waivers: "{{ __failover_guard.precheck.waivers }}"
  plan: "{{ failover_plan }}"
  is_verbose: "{{ ansible_verbosity > 0 }}"
  has_precheck: "{{ __failover_options.precheck }}"
  confirm: "{{ __failover_options.confirm }}"
  answer: "{{ __window_answer }}"
  move: "{{ __failover_move }}"
  wait: "{{ postcheck_wait }}"
  finish: "{{ __failover_restore }}"
  marker: "{{ postcheck_marker_result }}"
  postcheck: "{{ postcheck_result }}"
  postcheck_waivers: "{{ __failover_guard.postcheck.waivers }}"
  look_after: "{{ __failover_snapshot_after }}"
  error: "{{ __failover_error }}"
  hook_error: "{{ __failover_hook_error }}"
__failover_conclusion: "{{ __failover_seen | redis_ha.sentinel.decide('failover') }}"

__failover_run:
  role: failover
  guard: "{{ __failover_guard }}"
  task_files: "{{ __failover_hooks.files }}"
  hook_warnings: "{{ __failover_hooks.warnings }}"
  before: "{{ __failover_before }}"
