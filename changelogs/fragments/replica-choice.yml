# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - failover, drain - a move to a version that skips the master's writes, such as from Redis 7.0 to 6.0, needs ``accept_loss``. A move to any
    older series gets a warning.
bugfixes:
  - failover, drain - a replica whose clock is wrong is passed over. A move to one that expires keys too early warns, and is not ``lossless``.
  - replica - only Valkey 9 is attached to a Valkey 9.1 that has hash fields with a TTL. Other servers repeated their full sync without end.
  - The remedy for a server that accepts connections and does not answer names the causes of a stall, such as DNS, instead of a start.
  - failover, drain - ``reached_new_master`` counts new connections by host, user and library. It is false only while the old master refuses
    these clients, and null while it is not known. A note names a proxy only if its checks were seen.
minor_changes:
  - failover, drain - the plan warns of Spring's stream listener and Redisson's lock, which one refused write can stop, and names the five
    seconds of errors of Lettuce with ``read-from``.
