breaking_changes:
  - A switchover is refused if Sentinel knows the master by a host name that the master does not announce. Send the printed
    ``CONFIG SET replica-announce-ip``, or waive ``announced_name``.
  - Promoting a replica needs ``accept_loss`` if its own copy of the data exceeds its ``maxmemory``, or with ``noeviction``
    the waiver ``takeover_settings``. Raise its limit instead. A full cache still moves.
  - A switchover is refused if a client has subscribed to keyspace events that the replica would not send, or is calling a
    command that the replica has renamed or lacks. Give the replica the same setting, or waive ``takeover_settings``. To see
    this, the collection's ACL user on the nodes needs ``+command|info +pubsub|channels``.
  - replace_host - it is refused if the old host has the only node that saves the data. Let the new node save, or waive
    ``persistence``.
bugfixes:
  - A user who may touch no key or channel, and is connected from no other host, may have another login on the replica, as
    monitoring agents do. That is now only a warning.
  - The waiver ``persistence`` also allows a switchover if only the master saves its data.
  - If only the master has ``maxmemory``, the remedy gives the replicas that limit, and no longer removes the master's.
  - The start command that the remedy gives for the official Redis 8 image keeps umask 077. If you have followed the earlier
    remedy, add the umask, because a rewrite has made ``redis.conf`` readable by all.
  - Advice that follows an ``address_map`` to fill in begins a new line.
  - The post-check no longer calls a waiver unused that only the pre-check needs.
