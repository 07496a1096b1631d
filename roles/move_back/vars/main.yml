# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__move_back_options: "{{ __move_back_guard.options }}"
__move_back_path: "{{ __move_back_options.state_file | ansible.builtin.expanduser | ansible.builtin.realpath }}"
__move_back_state: "{{ query('ansible.builtin.file', __move_back_path, errors='ignore') | first | default(__move_back_no_state) }}"
__move_back_no_state: "{{ 'unreadable' if __move_back_path is ansible.builtin.exists else '' }}"
__move_back_seen:
  targets: "{{ __move_back_options.targets }}"
  hosts: "{{ hostvars | redis_ha.sentinel.host_addresses(__move_back_options.targets.values() | list) }}"
  inventory: "{{ groups['all'] }}"
  state: "{{ __move_back_state if __move_back_options.state_file else '' }}"
  state_path: "{{ __move_back_path if __move_back_options.state_file else '' }}"
  masters: "{{ __move_back_topology.masters | default({}) }}"
# This must use the topology from before the moves. A later snapshot would show nothing to do.
__move_back_way: "{{ __move_back_seen | redis_ha.sentinel.decide('move_back') }}"
__move_back_refusal: "{{ __move_back_topology if 'error' in __move_back_topology else {'msg': __move_back_way.refusal} }}"
__move_back_drained: "{{ move_back_result | redis_ha.sentinel.decide('move_back_drained') }}"

# The option "window" of the actions record_moves and close_window.
__move_back_run:
  role: move_back
  plan: "{{ __move_back_way }}"
  title: Move back
  guard: "{{ __move_back_guard }}"
__move_back_window:
  results: "{{ move_back_result.results | default([]) }}"
  topology: "{{ __move_back_topology }}"
  failure: "{{ __move_back_failure }}"
  has_shown_masters: "{{ __move_back_guard.check_mode and not __move_back_failure }}"
  # After the failback of a rolling maintenance, a command that undoes it would be taken for the failback.
  is_one_way: "{{ __move_back_is_failback is defined }}"
  artifact: "{{ __move_back_drained }}"
