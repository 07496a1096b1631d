---
minor_changes:
  - >-
    rolling - ``restart_if_needed`` applies a harmless edit, such as a higher ``maxmemory``, with ``CONFIG SET`` instead
    of a restart.
  - rolling - The summary, the history and ``rolling_result.settings`` say which settings have changed.
  - rolling - The server parses a changed redis.conf before the first restart. The waiver ``broken_config`` overrides a refusal.
bugfixes:
  - >-
    rolling - A restart that would drop a memory limit, persistence or a login, bring back a revoked user, or cut off a
    replica is refused before any change. A harmless ``CONFIG SET`` no longer stops the run.
  - rolling - The plan knows every default, so it names each unsaved value and each deleted line.
  - >-
    rolling - ``restart_if_needed`` no longer restarts for a rewrite, for the same template, for another unit that was
    enabled without a reload, or because the master cannot move. It no longer misses an edited ``rename-command``.
  - rolling - A node with an ``include`` keeps all its ``save`` points at a restart.
  - rolling - The summary warns of a ``requirepass`` that has no effect.
