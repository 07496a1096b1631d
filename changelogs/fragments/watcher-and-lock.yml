---
breaking_changes:
  - >-
    rolling - if the collection's user has an ACL, add ``+command|info`` on the nodes. Without it, a node that returns as
    a second master with an append-only file is held even if its clients have only read from it.
  - >-
    rolling - a run whose lock no node accepts is refused with ``lock_failed``. Allow ``CLIENT SETNAME`` on the nodes.
bugfixes:
  - >-
    rolling - a second master that took a write no longer stays held, which kept Sentinel's next failover from finishing.
    The run copies its data to a file on its host, and lets it resync. With an ACL, this needs ``+save`` on the nodes.
  - rolling - the watcher no longer crashes a Redis 6.2 that loads a stream from its append-only file.
  - >-
    rolling - on a delegate, the lock holds without pipelining, over a slow SSH, and with relative paths for TLS. A run
    whose lock has lapsed takes it again, and checks the host again, before it takes the host down.
  - rolling - the lock of a killed run ends even if nobody reaps its process, as in a container.
  - rolling - a run fails if Sentinel has promoted a node that then restarts, also if the old master has died.
  - >-
    rolling - a second master is no longer held for commands that only read, and own tasks may promote and flush a
    replica to force a full resync.
  - >-
    rolling - the watcher tries a node that refuses its login only once a second, and lifts its pause from a master that
    has not restarted.
