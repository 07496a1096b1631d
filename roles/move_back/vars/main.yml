# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The options as the first task has read them.
__move_back_options: "{{ __move_back_guard.options }}"
__move_back_path: "{{ __move_back_options.state_file | ansible.builtin.expanduser | ansible.builtin.realpath }}"
__move_back_state: "{{ query('ansible.builtin.file', __move_back_path, errors='ignore') | first | default(__move_back_no_state) }}"
__move_back_no_state: "{{ 'unreadable' if __move_back_path is ansible.builtin.exists else '' }}"
__move_back_seen:
  targets: "{{ __move_back_options.targets }}"
  state: "{{ __move_back_state if __move_back_options.state_file else '' }}"
  masters: "{{ __move_back_topology.masters }}"
# This uses the snapshot before the moves. From a later one it would follow that there is nothing to do.
__move_back_way: "{{ __move_back_seen | redis_ha.sentinel.move_back_way }}"

# What the tasks of the role window need.
__move_back_window:
  role: move_back
  deployment: ""
  history_file: "{{ __move_back_options.history_file }}"
  report: "{{ __move_back_options.report }}"
  report_instead: "{{ __move_back_guard.report }}"
  check_mode: "{{ __move_back_guard.check_mode }}"
  sentinels: "{{ redis_ha_sentinels | default([]) }}"
  waivers: "{{ __move_back_options.waivers }}"
  rewrite_config: "{{ __move_back_options.rewrite_config }}"
  results: "{{ move_back_result.results | default([]) }}"
  failure: "{{ __move_back_failure | redis_ha.sentinel.window_failure }}"
