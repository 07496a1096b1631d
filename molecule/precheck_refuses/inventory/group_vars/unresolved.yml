# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The hosts know each other by names that the controller cannot resolve.
---
node_host: "{{ inventory_hostname }}"
node_settings: [repl-timeout 3600, "replica-announce-ip {{ inventory_hostname }}"]
sentinel_settings: [sentinel resolve-hostnames yes, sentinel announce-hostnames yes]
access:
  address_map: "{{ dict(deployment_hosts | zip(deployment_hosts | map('extract', hostvars, 'address'))) }}"
states:
  - name: names that the controller cannot resolve
    broken: {}
    address_map: {}
    said: >-
      mymaster is not ready for a switchover: Sentinel reaches the nodes unresolved-1:6379, unresolved-2:6379, unresolved-3:6379,
      but this host does not (the name cannot be resolved: Name or service not known) (check master_role).
      Run from a host in their network (redis_ha_delegate_to). Or publish each server's port, and fill in where this host reaches
      it: address_map=unresolved-1:6379=HOST:PORT,unresolved-2:6379=HOST:PORT,unresolved-3:6379=HOST:PORT
  - name: the controller does not reach the master, the Sentinels do
    broken:
      unresolved-1: "{{ dropped | format(peer=controller_address, only='-p tcp -m multiport --ports 6379') }}"
    said: >-
      mymaster is not ready for a switchover: The master unresolved-1:6379 cannot be reached from here
      (the connection timed out), but another server reaches it (check master_role).
      {{ remedies.master_unreachable }}
  - name: the controller does not reach a Sentinel, the others do
    broken:
      unresolved-2: "{{ dropped | format(peer=controller_address, only='-p tcp -m multiport --ports 26379') }}"
    said: >-
      mymaster is not ready for a switchover:
      2 of the 3 known Sentinels answer, 3 are required; Sentinel {{ sentinels[1] }}: the connection timed out (check sentinels_reachable).
      {{ remedies.heard }} {{ remedies.accept_two }}
