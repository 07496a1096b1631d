minor_changes:
  - >-
    rolling - ``rolling_maintenance_tasks: restart_if_needed`` restarts only the hosts that have a pending edit, a
    replaced program or a changed unit. It takes the place of a restart handler in your own ``site.yml``.
  - >-
    rolling - The plan says if a line ``user default`` or an ``aclfile`` keeps an edit of ``requirepass`` from taking effect.
  - >-
    The example ``configure.yml`` now uses ``restart_if_needed``, and no longer writes ``redis.conf.applied``. It
    starts a stopped node only if another host is due. Your copy of the earlier example keeps working; use it to finish a
    run that it has begun.
