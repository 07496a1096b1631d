---
major_changes:
  - >-
    rolling - ``upgrade`` asks each host which packages its servers come from, with apt and with dnf. The plan shows their
    versions, and each host and the summary say what was installed.
minor_changes:
  - >-
    rolling - the plan, the headline of a dry run and the report name the maintenance and the failback.
breaking_changes:
  - >-
    ``rolling_packages`` has no default. Without it, ``upgrade`` upgrades the packages that each host's servers come from,
    and installs no other. If no package owns a server's program, the plan is refused: set ``rolling_packages``.
  - >-
    If you have run ``upgrade`` on Debian hosts with Valkey, without ``rolling_packages``, that has installed and enabled
    Redis, which takes Valkey's ports at the next boot. If ``dpkg -l redis-server`` shows it, run
    ``apt purge redis-server redis-sentinel redis-tools`` there. Then upgrade again.
  - >-
    If you edit your task file or ``rolling_packages`` before you resume a rolling maintenance, the finished hosts are now
    maintained again. To leave them out, set ``rolling_hosts`` and ``rolling_resume_with_new_hosts=true``.
  - >-
    If dnf cannot read a repository and ``upgrade`` installs nothing new, the run now stops, because that repository may
    have the fix. Repair or disable it.
bugfixes:
  - >-
    rolling - ``upgrade`` refreshes the lists of dnf, which could hide a fix for two days.
  - >-
    rolling - ``upgrade`` and ``examples/patch.yml`` no longer restart a server that a package or needrestart has just
    restarted. The second restart could hang.
