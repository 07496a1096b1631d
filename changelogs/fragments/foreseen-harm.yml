---
major_changes:
  - >-
    A switchover no longer warns of certain harm and goes on. It takes another replica, waits, or is refused before any
    change, and the message names the remedy and the consent.
minor_changes:
  - >-
    health_check - add ``strategy``, and the role precheck ``precheck_strategy``, so that the pre-check judges the
    switchover that will run.
  - >-
    health_check - return ``failback_waivers``.
  - >-
    A failback carries the waiver for a difference that the old master already had.
  - >-
    AWX - every survey of a switchover asks for waivers, ``accept_loss`` and the strategy. In the surveys of a drain and
    of many deployments, ``accept_loss`` defaults to false, whatever the inventory says.
breaking_changes:
  - >-
    If you have an enabled ACL user that is missing on the replica, or may do less there, the switchover is now refused
    even if that user is not connected. Create the user on every node, or add ``takeover_users`` to ``waivers``.
  - >-
    If you have persistence, or ``appendonly yes``, only on the master, or clients on a ``port`` or ``tls-port`` that the
    replica lacks, the switchover is now refused. Give the replica the same setting, or add
    ``takeover_settings`` to ``waivers``.
  - >-
    If you run the official Redis 8 image with a configuration file, pass ``--loadmodule`` in another way, or have
    ``user`` or ``loadmodule`` lines in an included file, a switchover, drill or rolling maintenance is now refused,
    because the nodes could not start again. Follow the printed remedy. If the files are read-only, add
    ``module_arguments`` or ``included_users`` to ``waivers``, also with ``rewrite_config: false``. No module sends such
    a node ``CONFIG REWRITE`` any more.
  - >-
    If you switch over on Valkey 9 without a login to the nodes, ``auto`` no longer falls back to ``coordinated``. Set
    ``redis_password``, or choose ``coordinated`` with ``strategy``, ``failover_strategy`` or your role's variable. A
    pre-check on its own takes ``precheck_strategy``.
  - >-
    If you promote a replica whose ``unexpected_error_replies`` is above 0, or whose clock is more than 5 s ahead while
    keys have a TTL, that now needs ``accept_loss``. Follow the printed remedy instead. No failback to such a node is
    printed.
  - >-
    If you run a rolling maintenance while a replica has skipped commands of its master, the plan now refuses it, because
    the restart would hide the missing writes. Follow the printed remedy, or set ``rolling_move_accept_loss``.
  - >-
    If you promote a replica that is still writing its first append-only file, the run now waits for the file, and is
    refused after ``timeout``. Raise ``timeout``, or set ``accept_loss``.
  - >-
    If you change dictionaries or aliases of RediSearch 2 all the time, the switchover now needs ``accept_loss``. Stop
    that client for the switchover instead.
  - >-
    If you run a drill where the priorities make Sentinel promote a replica that a switchover would refuse, the drill is
    now refused. Follow the printed remedy, which also names the consent.
  - >-
    If you attach a server that lacks a module whose commands the master has run, ``replica`` and ``replace_host`` now
    refuse it. Load the module, or set ``accept_loss`` or ``replace_host_accept_loss``.
  - >-
    If you run ``status`` with ``fail_on=critical`` where every replica differs from the master in one of these ways, it
    now fails, because no switchover is possible. Remove the difference.
bugfixes:
  - >-
    A replica's ``maxmemory`` is now checked even if the collection's user may not send ``CONFIG GET``, and the clocks
    of Redis 6.0 are compared.
  - >-
    drill, replace_host - ``drill_move_accept_loss`` and ``replace_host_move_accept_loss`` now also pass the comparison
    with the master.
