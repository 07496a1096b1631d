---
major_changes:
  - >-
    rolling - ``restart`` finds each server's container in Docker or Podman, or the unit that owns it, and restarts that.
breaking_changes:
  - >-
    If a unit ``redis-server`` or ``redis-sentinel`` only starts a container, as with ``docker compose up -d``, a rolling
    ``restart`` now restarts that container. To restart the unit, list it in ``rolling_services``.
bugfixes:
  - >-
    rolling - a switchover no longer erases the edits of a ``redis.conf`` that is mounted into a container.
  - >-
    rolling - a Sentinel that returns with a new id before Redis 7.0, or with the first master's address in its file, stops
    the run with the remedy.
