# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make the hosts whose disk will be full
  hosts: disk
  tasks:
    - name: Start the container
      ansible.builtin.import_tasks: ../shared/tasks/container.yml

    - name: Give the small disk to the servers
      ansible.builtin.raw: chown redis:redis /etc/redis && chmod 755 /etc/redis
      changed_when: true

- name: Make the deployments
  ansible.builtin.import_playbook: ../shared/prepare.yml
