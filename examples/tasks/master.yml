# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Sets `present_master` to "HOST PORT", for the line replicaof of a node's file.
# The inventory cannot tell us, because the master changes with every failover.
---
- name: Ask every Sentinel for the master
  ansible.builtin.command:
    argv: "{{ cli + ['-h', hostvars[item].redis_address, '-p', ports.sentinel | string] }}"
    stdin: "{{ logins.sentinel }}SENTINEL GET-MASTER-ADDR-BY-NAME {{ redis_ha_master_name }}"
  loop: "{{ groups.redis_sentinels }}"
  register: asked
  check_mode: false
  changed_when: false
  failed_when: false
  no_log: true

- name: Take the answer of the majority
  ansible.builtin.set_fact:
    present_master: "{{ candidate if has_majority else '' }}"
  vars:
    lines: "{{ asked.results | map(attribute='stdout_lines') | flatten }}"
    host_and_port: '^"(.+)","([0-9]+)"$'
    as_words: '\1 \2'
    votes: "{{ lines | select('match', host_and_port) | map('regex_replace', host_and_port, as_words) | sort }}"
    # If an answer has the majority, it is in the middle of the sorted list.
    candidate: "{{ votes[votes | length // 2] | default('') }}"
    votes_for_candidate: "{{ votes | select('eq', candidate) | list }}"
    has_majority: "{{ votes_for_candidate | length > groups.redis_sentinels | length / 2 }}"

- name: Check that the master answers
  ansible.builtin.import_tasks: ask.yml
  vars:
    server: node
    other_host: "{{ present_master.split(' ')[0] }}"
    may_be_down: true
    commands: [PING]
  when: present_master | length > 0

- name: Stop unless there is a master
  ansible.builtin.fail:
    msg: >-
      The node on {{ inventory_hostname }} was left as it is:
      {{ 'the master is down' if present_master else 'no majority of the Sentinels names a master' }}.
      Run the play again after Sentinel's failover. If none comes, see the playbook redis_ha.sentinel.recover.
  when: present_master | length == 0 or is_down
