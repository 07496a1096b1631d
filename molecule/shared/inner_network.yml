# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make a network to which this machine has no way
  hosts: all[0]
  tasks:
    - name: Make the network
      community.docker.docker_network:
        name: "{{ inner_network }}"
        labels: "{{ {run_label: run} }}"
        ipam_config:
          - subnet: "{{ inner_address | regex_replace('[0-9]+$', '0/24') }}"
            gateway: "{{ inner_address | regex_replace('[0-9]+$', '1') }}"
        driver_options:
          # The bridge gets no address of its own, so this machine has no route into the network.
          com.docker.network.bridge.inhibit_ipv4: "true"
      delegate_to: localhost
      vars:
        ansible_connection: local
