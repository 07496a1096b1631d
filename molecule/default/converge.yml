# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# A planned switchover with checks before and after. To use it yourself, set these in group_vars/all.yml:
#
#   redis_ha_sentinels: ["192.0.2.11:26379", "192.0.2.12:26379", "192.0.2.13:26379"]
#   redis_ha_master_name: mymaster
#
# Passwords are read from the environment variables REDIS_PASSWORD and REDIS_SENTINEL_PASSWORD.
---
- name: Switch the master over to redis-2
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that a switchover is safe
      ansible.builtin.import_role:
        name: redis_ha.sentinel.precheck

    # With a target, the task is idempotent: it changes nothing if redis-2 is the master already.
    - name: Switch over
      redis_ha.sentinel.failover:
        sentinels: "{{ redis_ha_sentinels }}"
        master_name: "{{ redis_ha_master_name }}"
        target: redis-2 # An inventory host, or host:port.
        # Only needed behind NAT, as with the published ports of these containers.
        address_map: "{{ redis_ha_address_map | default(omit) }}"

    - name: Wait until the Sentinels agree and every replica is in sync
      ansible.builtin.import_role:
        name: redis_ha.sentinel.postcheck
