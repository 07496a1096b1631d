# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Leaves `present_master`, as "HOST PORT", for a node that is about to start. The inventory cannot know it: the master moves.
---
- name: Ask every Sentinel for the master
  ansible.builtin.command:
    argv: "{{ cli + ['-h', hostvars[item].redis_address, '-p', ports.sentinel | string] }}"
    stdin: "{{ logins.sentinel }}SENTINEL GET-MASTER-ADDR-BY-NAME {{ redis_ha_master_name }}"
  loop: "{{ groups.redis_sentinels }}"
  register: asked
  changed_when: false
  failed_when: false
  no_log: true

- name: Take the answer of the majority
  ansible.builtin.set_fact:
    present_master: "{{ middle if 2 * (votes | select('eq', middle) | list | length) > groups.redis_sentinels | length else '' }}"
  vars:
    votes: "{{ asked.results | map(attribute='stdout') | join('\n') | regex_findall('(?m)^\"(.+)\",\"([0-9]+)\"$') | map('join', ' ') | sort }}"
    middle: "{{ votes[votes | length // 2] | default('') }}"

- name: Stop unless another host has the master
  ansible.builtin.fail:
    msg: >-
      The node on {{ inventory_hostname }} was left as it is:
      {{ 'it is still the master' if present_master else 'no majority of the Sentinels names a master' }}.
      Run the play again after Sentinel's failover. If none comes, see the playbook redis_ha.sentinel.recover.
  when: present_master.split(' ')[0] in ['', redis_address]

- name: See that the master answers
  ansible.builtin.import_tasks: ask.yml
  vars:
    server: node
    other_host: "{{ present_master.split(' ')[0] }}"
    commands: [PING]
