# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Remove the containers and their network
  hosts: localhost
  gather_facts: false
  tasks:
    # Without Docker there is nothing to remove, and create.yml explains what is missing.
    - name: Look for the network
      ansible.builtin.command: docker network inspect {{ network }}
      register: found
      changed_when: false
      failed_when: false

    # One at a time: after parallel removals, Docker 20.10 may believe that the network is still in use.
    - name: Remove the containers
      ansible.builtin.command: docker rm --force --volumes {{ hostvars[item].container }}
      loop: "{{ groups['redis'] }}"
      changed_when: true
      when: found.rc == 0

    - name: Remove the network
      ansible.builtin.command: docker network rm {{ network }}
      changed_when: true
      when: found.rc == 0
