# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Remove the hosts
  import_playbook: cleanup.yml

- name: Remove their network
  hosts: all[0]
  tasks:
    - name: Remove the network
      community.docker.docker_network:
        name: "{{ inner_network }}"
        state: absent
      delegate_to: localhost
      vars:
        ansible_connection: local
      register: removed
      # Docker may count wrongly (see clean_up_run in tests/lab/containers/leftovers.py).
      failed_when: removed is failed and 'has active endpoints' not in removed.msg
