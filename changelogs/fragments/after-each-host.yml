---
breaking_changes:
  - >-
    rolling - a run stops at the first host whose servers have lost a command that Sentinel or the clients use, a user
    that is logged in, a Unix socket in use, a writable ``redis.conf``, or their ``replica-priority``. So it does if a
    node's new ``min-replicas-to-write`` could not be met after a failover, or if a
    Sentinel has lost a user or a user's password, a script, or a quorum and timeouts with which it can fail over. If you
    mean such a change, add the waiver that the message names. ``sentinel_acl`` is a new one.
  - >-
    rolling - a replica that can no longer take over also stops a run in which the master does not move, unless another
    replica stays eligible. If you mean that, add ``fit_replicas`` to ``waivers``.
  - >-
    rolling - a run fails if a master has restarted during the turn of another host. If your task file for a new image
    runs ``docker compose up`` for containers on one machine, name the host's services, and add ``--no-deps``.
  - >-
    rolling, status - if the collection's user has an ACL, add ``+command`` on the nodes, and ``+acl|list`` on the
    Sentinels. Without them, a lost command or a Sentinel's lost user goes unnoticed.
  - >-
    health_check, status - the new check ``sentinel_commands`` warns of a node that has disabled ``SLAVEOF``, because
    Sentinel cannot promote it. With ``fail_on=warning``, enable that command first.
bugfixes:
  - rolling - a unit that systemd has stopped together with a server is started again, also by a resumed run.
  - rolling - lifting a cordon also removes its flag in ``cluster-migration-barrier`` from a rewritten ``redis.conf``.
  - rolling - the summary names every server that has restarted during the turn of another host.
  - rolling - a resumed run takes its two lines out of a read-only ``redis.conf`` also if the node was down at its start.
  - >-
    failover, drain - if a client that connects for each write keeps reaching the old master, the run warns that writes
    are still refused. It used to report an end of those refusals that it had not seen.
