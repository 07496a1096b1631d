# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
failover_failure: "{{ failover_result.failure | default({}) }}"

# What the first run of the module is asked for. If that run had no end, tasks/again.yml asks a second run for what is left to do.
__failover_ask: "{{ __failover_ask_first }}"
__failover_ask_first:
  target: "{{ failover_target }}"
  avoid: "{{ failover_avoid }}"
  expected_master: "{{ failover_expected_master }}"

__failover_request:
  master_name: "{{ failover_master_name }}"
  target: "{{ failover_target }}"
  avoid: "{{ failover_avoid }}"
  expected_master: "{{ failover_expected_master }}"
  strategy: "{{ failover_strategy }}"
  promotion: "{{ failover_promotion }}"
  accept_loss: "{{ failover_accept_loss }}"
  not_after: "{{ failover_not_after }}"
  min_sentinels: "{{ failover_min_sentinels }}"
  max_lag_bytes: "{{ failover_max_lag_bytes }}"
  catch_up_timeout: "{{ failover_catch_up_timeout }}"
  timeout: "{{ failover_timeout }}"
  precheck: "{{ failover_precheck }}"
  postcheck: "{{ failover_postcheck }}"
  report: "{{ failover_report }}"

__failover_waivers: >-
  {{ (precheck_waivers | default([]) | redis_ha.sentinel.name_list) + (postcheck_waivers | default([]) | redis_ha.sentinel.name_list) }}

# All that was asked for and seen. The filter decides what follows from it.
__failover_seen:
  request: "{{ __failover_ask_first }}"
  check_mode: "{{ __failover_guard.check_mode }}"
  want_precheck: "{{ failover_precheck | bool }}"
  want_postcheck: "{{ failover_postcheck | bool }}"
  want_report: "{{ failover_report | bool }}"
  confirm: "{{ failover_confirm | bool }}"
  before_tasks: "{{ failover_before_tasks }}"
  after_tasks: "{{ failover_after_tasks }}"
  failure_tasks: "{{ failover_failure_tasks }}"
  history_file: "{{ failover_history_file }}"
  precheck: "{{ precheck_result }}"
  precheck_waivers: "{{ precheck_waivers | default([]) }}"
  look: "{{ __failover_look }}"
  answer: "{{ __failover_answer }}"
  plan: "{{ failover_plan }}"
  first: "{{ __failover_first }}"
  move: "{{ __failover_move }}"
  look_now: "{{ __failover_look_now }}"
  place: "{{ __failover_place }}"
  finish: "{{ __failover_finish }}"
  wait: "{{ postcheck_wait }}"
  postcheck: "{{ postcheck_result }}"
  postcheck_waivers: "{{ postcheck_waivers | default([]) }}"
  look_after: "{{ __failover_look_after }}"
  failed: "{{ __failover_failed | default(false) }}"
  own_tasks: "{{ __failover_own_tasks | default(false) }}"
  cause: "{{ ansible_failed_result | default({}) }}"
  task: "{{ ansible_failed_task.name | default('') }}"
__failover_course: "{{ __failover_seen | redis_ha.sentinel.failover_course }}"

__failover_came: "{{ failover_result | redis_ha.sentinel.failover_lines(failover_master_name, '', {}) | first }}"

# The message with which the play fails. It is empty if all is well.
__failover_told: "{{ [failover_failure.msg | default(''), __failover_unwritten] | reject('equalto', '') | join('\n') }}"
