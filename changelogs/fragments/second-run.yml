---
breaking_changes:
  - >-
    rolling - ``upgrade`` first refreshes the lists of packages on all hosts, and leaves alone a host that is up to
    date. Such a host is in ``rolling_result.skipped`` instead of ``done``, and runs no ``rolling_after_tasks``. If your
    play counts on the restart, use ``restart``.
  - >-
    rolling - a task file with a ``notify`` is refused unless a task includes a role, because no other handler can
    answer it. Put the task and its handler into a role.
minor_changes:
  - rolling - if a container has got another image, the summary names both.
  - rolling - with the waiver ``quorum``, a host may go down although too few Sentinels are left to fail over.
  - >-
    rolling - a resumed run repeats a finished host if the variables, templates or roles of your tasks have changed. A
    resumed ``restart`` or ``reboot`` does so if a server's unit has changed.
  - >-
    history - the line of a run that has failed also has ``stopped_at``, ``stage``, ``cause`` and ``resume``. A rolling
    maintenance that Ansible cuts short now gets such a line too.
  - examples - ``patch.yml`` uses the rolling ``upgrade``, and then reboots the hosts that need it.
bugfixes:
  - move_back - with nothing to move, it draws no deprecation warning from ansible-core 2.22.
  - rolling - from Redis 7.0 on, a changed setting draws no warning about ``CONFIG SET`` if no node has run that.
  - rolling - an ``upgrade`` that the package manager rejects is refused before any master moves.
  - rolling - ``upgrade`` notices a repository that dnf5 cannot read.
  - rolling - an ``upgrade`` that 1.8 has left with all servers of a host down is resumed.
  - rolling - the failback no longer asks for the extra variables of your maintenance tasks.
