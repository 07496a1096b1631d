# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Writes the node's new redis.conf, and restarts it as a replica.
# The master is elsewhere by now: either rolling maintenance has moved it, or this node is down.
---
- name: Install the configuration
  become: true
  block:
    - name: Stop during a password change
      ansible.builtin.fail:
        msg: The new file would remove the old password. Do the second run of password.yml first.
      when: old_redis_password | string | length > 0

    - name: Find the master
      ansible.builtin.import_tasks: master.yml

    - name: Create the append-only file before the restart
      ansible.builtin.include_tasks: enable_aof.yml
      when: wanted_settings.appendonly | default('no') | lower == 'yes'

    # If the run stops after this task, the next run comes back to this host.
    - name: Forget what was applied
      ansible.builtin.file:
        path: "{{ redis_conf }}.applied"
        state: absent

    - name: Write the file, with the password and the current master
      ansible.builtin.template:
        src: "{{ site_folder }}/templates/installed.conf.j2"
        dest: "{{ redis_conf }}"
        owner: "{{ redis_user }}"
        group: "{{ redis_group }}"
        mode: "0640"
      diff: false

    - name: Restart the node
      ansible.builtin.import_tasks: restart_node.yml

    - name: Remember what was applied
      ansible.builtin.template:
        src: "{{ site_folder }}/templates/wanted.conf.j2"
        dest: "{{ redis_conf }}.applied"
        mode: "0600"
      diff: false
