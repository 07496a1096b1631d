# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The options as the first task has read them.
__drain_options: "{{ __drain_guard.options }}"
# The filter decides what follows from the results of the module.
__drain_flow: >-
  {{ drain_plan | redis_ha.sentinel.drain_course(drain_result, __drain_after, __drain_options.stop_on_failure, __drain_failure.msg | default(''),
                                                 __drain_others) }}

# What the tasks of the role window need.
__drain_window:
  role: drain
  deployment: "{{ '' if drain_run_once | redis_ha.sentinel.switch else inventory_hostname }}"
  history_file: "{{ __drain_options.history_file }}"
  report: "{{ __drain_options.report }}"
  report_instead: "{{ __drain_guard.report }}"
  check_mode: "{{ __drain_guard.check_mode }}"
  sentinels: "{{ redis_ha_sentinels | default([]) }}"
  waivers: "{{ __drain_options.waivers }}"
  rewrite_config: "{{ __drain_options.rewrite_config }}"
  results: "{{ [drain_result or drain_plan] }}"
  failure: "{{ __drain_flow.failure }}"
  is_open_ended: "{{ drain_result | length > 0 and 'masters' not in drain_result }}"
  asked_for: "{{ __drain_options.master_names }}"
  all_masters: "{{ __drain_others }}"
