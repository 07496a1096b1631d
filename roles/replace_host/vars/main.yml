# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


---
# The role's options, as validated by its first task, the guard.
__replace_host_options: "{{ __replace_host_guard.options }}"
__replace_host_results:
  plan: "{{ replace_host_plan }}"
  finished: "{{ __replace_host_finished }}"
  attached: "{{ __replace_host_attached }}"
  compared: "{{ __replace_host_compared }}"
  drained: "{{ __replace_host_drained }}"
  detached: "{{ __replace_host_detached }}"
  forgotten: "{{ __replace_host_forgotten }}"
  failure: "{{ __replace_host_failure }}"
  task_file: {notes: "{{ __replace_host_hook.warnings }}"}
__replace_host_outcome: "{{ __replace_host_results | redis_ha.sentinel.decide('replace_host', __replace_host_options, __replace_host_guard.check_mode) }}"

# The option "window" of the actions record_moves and close_window.
__replace_host_run:
  role: replace_host
  plan: "{{ replace_host_plan }}"
  title: Replace a host
  guard: "{{ __replace_host_guard }}"
