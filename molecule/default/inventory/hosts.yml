# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Each host is a container with one Redis node and one Sentinel. redis-1 starts as the master.
# Docker chooses addresses and ports, so create.yml adds ansible_host, redis_ha_sentinels and redis_ha_address_map.
---
all:
  vars:
    redis_ha_master_name: mymaster
    # Two clones can use the same Docker engine at the same time.
    network: redis-ha-{{ ((playbook_dir ~ molecule_ephemeral_directory) | hash('sha256'))[:8] }}
    # The tasks of this scenario run on the controller, and enter the containers with `docker exec`.
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
redis:
  hosts:
    redis-1:
    redis-2:
    redis-3:
  vars:
    container: "{{ network }}-{{ inventory_hostname }}"
    redis_cli: docker exec {{ container }} redis-cli
