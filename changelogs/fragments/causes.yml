---
major_changes:
  - >-
    rolling - if a server does not come back, the run asks its host, and shows the state of its unit and its last errors.
    It stops as soon as systemd has given up.
minor_changes:
  - >-
    wait_for_servers - the progress lines say only what has changed.
  - >-
    topology_info - return ``config_file`` for each Sentinel.
  - >-
    rolling - a stop names the cordon and the role in ``redis.conf`` that it has left. The plan warns of more servers that
    nothing starts at boot, and of a state file that AWX deletes with the job.
breaking_changes:
  - >-
    A rolling ``restart`` now reloads systemd first if a server's unit has been edited. If that edit must not take effect
    yet, move it away, or use your own tasks.
  - >-
    The summary of a rolling maintenance now has a line for each fact. ``report_headline`` and the artifacts still have
    all of it in one line.
  - >-
    If you use rolling maintenance or drills in AWX, run ``awx/setup.yml`` again. Their failback now names the new workflow
    ``Sentinel failback window``, which has their inventory.
bugfixes:
  - >-
    A node that answers ``BUSY`` gets advice on its script, instead of on firewalls.
  - >-
    AWX - ``failed`` and ``changed`` are true to the run in the artifacts ``redis_ha_rolling`` and ``redis_ha_recover``.
  - >-
    rolling - with ``rolling_give_back``, the run no longer prints a failback that would undo its own.
