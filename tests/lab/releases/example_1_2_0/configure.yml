# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Restarts the nodes whose settings have changed, in turn. Servers rewrite redis.conf, so the template is compared with a copy that they do not touch.
---
- name: Find the nodes whose settings have changed
  hosts: redis_nodes
  become: true
  any_errors_fatal: true
  vars: {chore: configure}
  tasks:
    - name: Compare the template with what was last applied
      ansible.builtin.template:
        src: wanted.conf.j2
        dest: "{{ redis_conf }}.applied"
        mode: "0600"
      check_mode: true
      diff: false
      register: compared

    - name: Show the difference without passwords
      ansible.builtin.import_tasks: tasks/difference.yml
      when: ansible_diff_mode and compared is changed

    - name: See whether the node runs
      ansible.builtin.import_tasks: tasks/ask.yml
      vars: {server: node, commands: [ACL USERS], may_be_down: true}

    - name: Refuse a template that would drop a user
      ansible.builtin.fail:
        msg: The template lacks the users {{ lacking | join(', ') }}. Add their lines of ACL LIST to it, or ACL DELUSER them on every node. Nothing was changed.
      when: compared is changed and not is_down and wanted is not search('(?im)^ *(aclfile|include) ') and lacking | length > 0
      vars:
        wanted: "{{ lookup('ansible.builtin.template', 'wanted.conf.j2') }}"
        lacking: "{{ answers[0][1:-1].split('\",\"') | difference(['default'] + wanted | regex_findall('(?im)^ *user +([^ ]+)')) }}"

    - name: Note what the host needs
      ansible.builtin.set_fact:
        is_due: "{{ compared is changed and not is_down }}"
        needs_repair: "{{ compared is changed and is_down and not ansible_check_mode }}"
        site_folder: "{{ playbook_dir }}"

    - name: Repair a node that is down, as after a typo
      when: needs_repair
      block:
        - name: Install the configuration
          ansible.builtin.include_tasks: tasks/install.yml

        - name: Wait until it is in sync
          ansible.builtin.include_role:
            name: redis_ha.sentinel.postcheck

    - name: Choose the hosts
      ansible.builtin.import_tasks: tasks/due.yml

- name: Configure these nodes in turn
  ansible.builtin.import_playbook: redis_ha.sentinel.rolling_maintenance
  when: groups.due_configure is defined
  vars:
    chore: configure
    rolling_hosts: due_configure
    rolling_maintenance_tasks: tasks/install.yml
    rolling_resume: true

- name: Configure the Sentinels, and check what runs
  hosts: redis
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Configure the Sentinel
      ansible.builtin.import_tasks: tasks/sentinel.yml
      when: "'sentinel' in servers"

    - name: Check the node
      when: "'node' in servers and not ansible_check_mode"
      block:
        - name: Read its values
          ansible.builtin.import_tasks: tasks/ask.yml
          vars:
            server: node
            commands: "{{ (['port'] + redis_settings | list) | map('regex_replace', '^', 'CONFIG GET ') }}"

        - name: Fail if it runs with another value
          ansible.builtin.fail:
            msg: >-
              {{ item }} is {{ running[item] | default('unknown') }}, not {{ text }}. If that means the same, write it so.
              Otherwise delete {{ redis_conf }}.applied on this host, and the next run restarts the node.
          loop: "{{ redis_settings | list }}"
          when: running[item] | default(none) != (text | upper | human_to_bytes if text is match('(?i)[0-9]+[kmg]b$') else text) | string
          vars:
            text: "{{ redis_settings[item] | ternary('yes', 'no') if redis_settings[item] is boolean else redis_settings[item] | string }}"

    - name: Check the deployment
      ansible.builtin.import_role:
        name: redis_ha.sentinel.postcheck
