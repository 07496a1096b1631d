# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Puts the hosts on which `is_due` is true into the group due_CHORE, on which rolling maintenance then runs.
---
# The host at which the last run stopped is due as well. For example, it may be upgraded but not yet restarted.
- name: Group the hosts that need maintenance
  ansible.builtin.group_by:
    key: due_{{ chore }}
  when: is_due or inventory_hostname in last_run.in_hand | default([])
  changed_when: false
  vars:
    state_file: "{{ rolling_state_file | expanduser }}"
    last_run: "{{ lookup('ansible.builtin.file', state_file) | from_yaml if state_file is exists else {} }}"
