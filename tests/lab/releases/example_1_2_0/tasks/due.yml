# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Puts the hosts on which `is_due` is true into the group due_CHORE, for rolling maintenance. That refuses to resume with other hosts, and skips
# those that it has done. But after an interruption, other hosts may be due, or the same ones again. So its state file is told.
---
- name: Choose the hosts to maintain
  run_once: true
  become: false
  vars:
    path: "{{ rolling_state_file | expanduser }}"
    stored: "{{ lookup('ansible.builtin.file', path) | from_yaml if path is exists else {} }}"
    unfinished: "{{ stored if stored and not stored.ended_at else {} }}"
    due: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('is_due') | map(attribute='inventory_hostname') | list }}"
    chosen: "{{ groups.redis | select('in', due | union(unfinished.hosts | default([]))) | list }}"
    done: "{{ chosen | reject('in', due | union(unfinished.in_hand | default([]))) | list }}"
  block:
    - name: Put them into a group
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: due_{{ chore }}
      loop: "{{ chosen }}"
      changed_when: false

    - name: Tell an interrupted run which hosts are left
      ansible.builtin.copy:
        content: "{{ unfinished | combine({'hosts': chosen, 'done': done}) | to_json }}"
        dest: "{{ path }}"
        mode: "0600"
      delegate_to: localhost
      when: unfinished | length > 0
