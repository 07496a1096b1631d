# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__recover_options: "{{ __recover_guard.options }}"
__recover_seen:
  options: "{{ __recover_options }}"
  check_mode: "{{ __recover_guard.check_mode }}"
  may_wait: "{{ not (__recover_guard.approval.is_dry_run or __recover_guard.approval.is_needed) }}"
  is_job: "{{ awx_job_id is defined }}"
  status: "{{ __recover_status }}"
  plans: "{{ __recover_plans }}"
  runs: "{{ __recover_runs }}"
  failure: "{{ __recover_status if 'error' in __recover_status else __recover_failure }}"
__recover_course: "{{ __recover_seen | redis_ha.sentinel.decide('recover') }}"

# The option "window" of the actions record_moves and close_window.
__recover_run:
  role: recover
  plan:
    planned: "{{ __recover_course.planned }}"
  only_plans: "{{ __recover_options.plan_only }}"
  title: Recovery
  guard: "{{ __recover_guard }}"
