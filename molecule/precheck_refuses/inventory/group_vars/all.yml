# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# With this long timeout a replication link that is cut stays as it is. Otherwise the result would depend on when the servers notice the cut.
node_settings: [repl-timeout 3600]

# Drop packets in both directions: those from and to one peer, or all of them.
dropped: "iptables -A INPUT -s %(peer)s %(only)s -j DROP; iptables -A OUTPUT -d %(peer)s %(only)s -j DROP;"
all_dropped: iptables -A INPUT ! -i lo -j DROP; iptables -A OUTPUT ! -o lo -j DROP
opened: iptables -F INPUT; iptables -F OUTPUT
# Succeeds if the Sentinel of this host sees so many servers down, counting the master, replicas and Sentinels.
sees_down: '[ "$(for all in MASTER REPLICAS SENTINELS; do redis-cli -p 26379 SENTINEL $all mymaster; done | grep -c s_down)" = %s ]'

# Remedies that the check names in several of the states.
remedies:
  unreachable: >-
    Check the address and port: Sentinels usually use 26379. Then check its host and firewall, or run from a host in its network (redis_ha_delegate_to).
  master_unreachable: >-
    Check its bind and firewall. Behind NAT, set address_map. If it is dead, do not start it yet: the replicas could resync from it,
    and lose any write that it had not saved. Sentinel normally replaces a dead master some seconds after down-after-milliseconds. If no failover follows,
    docs/runbooks/master-down.md says
    what to do.
  accept_two: To accept that fewer answer, set min_sentinels=2.
  forget: If it is gone for good, run redis_ha.sentinel.forget with -e forget_servers=HOST:PORT.
  target_down: Check that the replica is running, and that Sentinel can reach it and log in to it.
  dead: "Start it. If it is gone for good, let the Sentinels forget it: run redis_ha.sentinel.forget with -e forget_servers=HOST:PORT."
  heard: Check its bind and firewall. Behind NAT, set address_map.
  master_seen: >-
    At least one Sentinel does not see the master down.
    If that persists, check each named Sentinel's network, and its auth-user and auth-pass (SENTINEL SET).
  no_quorum: >-
    Start the Sentinels that are down, or fix the network between them: an automatic failover needs both the quorum and a majority.
  apart: Every Sentinel answers this run, so check the network between them, and their passwords (sentinel-user, sentinel-pass).
  known_sentinels: Check the network between the two, and their passwords (sentinel-user, sentinel-pass).
no_quorum: >-
  Sentinel %s: 1 usable Sentinels. Not enough available Sentinels to reach the specified quorum for this master. Not enough available Sentinels to
  reach the majority and authorize a failover
