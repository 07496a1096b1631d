# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Gives the node of this host its new file. The host has no master: rolling maintenance has moved it away, or the node is down.
---
- name: Install the configuration
  become: true
  block:
    - name: Stop while two passwords must work
      ansible.builtin.fail:
        msg: The new file would end the old password. First finish the change, with the second run of password.yml.
      when: old_redis_password | string | length > 0

    - name: Find the master
      ansible.builtin.import_tasks: master.yml

    # Whatever stops the run from here on, the next one comes back to this host.
    - name: Forget what was applied
      ansible.builtin.file:
        path: "{{ redis_conf }}.applied"
        state: absent

    - name: Write the file, with the password and the present master
      ansible.builtin.template:
        src: "{{ site_folder }}/templates/installed.conf.j2"
        dest: "{{ redis_conf }}"
        owner: "{{ redis_user }}"
        group: "{{ redis_user }}"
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
