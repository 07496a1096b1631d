# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Remove what the scenarios share
  hosts: localhost
  tasks:
    - name: Find the hosts that a failed scenario left
      community.docker.docker_host_info:
        containers: true
        containers_all: true
        containers_filters:
          label: ["{{ run_label }}={{ run }}"]
      register: left

    - name: Remove them
      community.docker.docker_container:
        name: "{{ item.Id }}"
        state: absent
        force_kill: true
      loop: "{{ left.containers }}"
      loop_control:
        label: "{{ item.Names | first }}"

    - name: Remove the network
      community.docker.docker_network:
        name: "{{ network }}"
        state: absent
      register: removed
      # Docker may count wrongly (see sweep_run in tests/lab/leftovers.py). What is really left is reported after the run.
      failed_when: removed is failed and 'has active endpoints' not in removed.msg
