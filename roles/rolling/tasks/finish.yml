# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# An earlier run was interrupted while it moved these masters. A move that is half done may have left no master that takes writes.
- name: Finish the moves of the interrupted run
  redis_ha.sentinel.drain:
    hosts: ["{{ item.host }}"]
    master_names: "{{ item.master_names }}"
    prefer: "{{ item.prefer }}"
    max_parallel: "{{ __rolling_options.max_parallel }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  run_once: true
  vars:
    __redis_ha_move_options: "{{ __rolling_guard.move }}"
  loop: "{{ __rolling_unfinished }}"
  loop_control:
    label: "{{ item.host }}"
  register: __rolling_finished
  failed_when: false
