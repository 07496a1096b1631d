# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


---
# The options as the first task has read them.
__replace_host_options: "{{ __replace_host_guard.options }}"
# The file of tasks in a list; empty if there is none. A playbook of the collection would not look in the folder from which it was started.
__replace_host_hook: >-
  {{ query('ansible.builtin.first_found', files=[__replace_host_file, [lookup('ansible.builtin.env', 'PWD'), __replace_host_file] | path_join], skip=true)
     if __replace_host_file else [] }}
__replace_host_file: "{{ __replace_host_options.stop_sentinel_tasks }}"
__replace_host_results:
  plan: "{{ replace_host_plan }}"
  finished: "{{ __replace_host_finished }}"
  attached: "{{ __replace_host_attached }}"
  compared: "{{ __replace_host_compared }}"
  drained: "{{ __replace_host_drained }}"
  detached: "{{ __replace_host_detached }}"
  forgotten: "{{ __replace_host_forgotten }}"
  failure: "{{ __replace_host_failure }}"
__replace_host_outcome: "{{ __replace_host_results | redis_ha.sentinel.replace_host_outcome(__replace_host_options, __replace_host_guard.check_mode) }}"

# What the tasks of the role window need besides.
__replace_host_window:
  role: replace_host
  deployment: "{{ '' if replace_host_run_once | redis_ha.sentinel.switch else inventory_hostname }}"
  history_file: "{{ __replace_host_options.history_file }}"
  report: "{{ __replace_host_options.report }}"
  report_instead: "{{ __replace_host_guard.report }}"
  check_mode: "{{ __replace_host_guard.check_mode }}"
  sentinels: "{{ redis_ha_sentinels | default([]) }}"
  waivers: "{{ __replace_host_options.waivers }}"
  rewrite_config: "{{ __replace_host_options.rewrite_config }}"
