# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Makes the deployments of a scenario: starts containers and servers, and waits until they are ready.
---
- name: Make the hosts
  hosts: all:!masters
  tasks:
    - name: Start the container
      ansible.builtin.import_tasks: tasks/container.yml

- name: Make the deployments
  hosts: all:!clients:!fleet:!masters
  tasks:
    - name: Configure and start the servers
      ansible.builtin.import_tasks: tasks/servers.yml

- name: Make a fleet
  hosts: fleet
  tasks:
    - name: Configure and start the servers
      ansible.builtin.import_tasks: tasks/fleet.yml
