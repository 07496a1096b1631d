# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__drain_options: "{{ __drain_guard.options }}"
# Derived from the module's results: whether to stop, the error message, and the summary.
__drain_flow: >-
  {{ drain_plan | redis_ha.sentinel.decide('drain', drain_result, __drain_after, __drain_options.stop_on_failure, __drain_failure.msg | default(''),
                                                 __drain_others, __drain_failure.error | default('')) }}

# The option "window" of the actions record_moves and close_window.
__drain_run:
  role: drain
  plan: "{{ drain_plan }}"
  title: Drain
  guard: "{{ __drain_guard }}"
__drain_window:
  results: "{{ [drain_result or drain_plan] }}"
  failure: "{{ __drain_flow.failure }}"
  postscript: "{{ __drain_flow.postscript | default('') }}"
  has_shown_masters: true
  artifact: "{{ __drain_flow.summary }}"
