# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Applies templates/redis.conf.j2 and redis_settings to the nodes, and sentinel_settings to the Sentinels.
# Nodes whose configuration has changed are restarted one at a time. Run it with --check --diff first.
---
- name: Find the nodes whose configuration has changed
  hosts: redis_nodes
  become: true
  any_errors_fatal: true
  vars:
    chore: configure
  tasks:
    # Redis rewrites redis.conf at every failover, so that file always differs from the template.
    - name: Compare the template with the copy that was last applied
      ansible.builtin.template:
        src: wanted.conf.j2
        dest: "{{ redis_conf }}.applied"
        mode: "0600"
      check_mode: true
      diff: false
      register: compared

    # This cannot be a handler, because the next task needs its result.
    - name: Review the new configuration # noqa: no-handler
      ansible.builtin.include_tasks: tasks/review.yml
      when: compared is changed

    - name: Decide what the host needs
      ansible.builtin.set_fact:
        is_due: "{{ compared is changed and not is_down }}"
        needs_repair: "{{ compared is changed and is_down }}"
        site_folder: "{{ playbook_dir }}"

    - name: Repair a node that is down
      when: needs_repair and not ansible_check_mode
      block:
        - name: Install the configuration
          ansible.builtin.include_tasks: tasks/install.yml

        - name: Wait until the node is in sync
          ansible.builtin.include_role:
            name: redis_ha.sentinel.postcheck

    - name: Choose the hosts
      ansible.builtin.import_tasks: tasks/due.yml

- name: Configure these nodes one at a time
  ansible.builtin.import_playbook: redis_ha.sentinel.rolling_maintenance
  when: groups.due_configure is defined
  vars:
    chore: configure
    rolling_hosts: due_configure
    rolling_maintenance_tasks: tasks/install.yml
    rolling_resume: true
    rolling_resume_with_new_hosts: true

- name: Configure the Sentinels, and verify the result
  hosts: redis
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Configure the Sentinel
      ansible.builtin.include_tasks: tasks/sentinel.yml
      when: has_sentinel and sentinel_settings is truthy

    - name: Verify the node's settings
      ansible.builtin.include_tasks: tasks/verify_settings.yml
      when: has_node and redis_settings is truthy and not ansible_check_mode

    - name: Check the deployment
      ansible.builtin.import_role:
        name: redis_ha.sentinel.postcheck
