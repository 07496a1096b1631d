---
breaking_changes:
  - >-
    rolling - ``rolling_services`` no longer has a default. If it is not set, the run asks each host for its units, as
    before. If your own tasks read that variable, set it, or write ``rolling_services | default(['redis-server', 'redis-sentinel'])``.
minor_changes:
  - rolling - your tasks can include files of your own that are called ``host.yml`` or ``end.yml``.
  - rolling - one module run checks all masters, so the plan and each host take much less time if there are many.
bugfixes:
  - rolling - your first tasks may replace a host's Python. The plan no longer stores the interpreter that it has found.
  - rolling - ``restart`` with an empty ``rolling_services`` no longer needs to log in to the host.
  - playbooks - every play sets the strategy ``linear``. With ``strategy = free`` in ansible.cfg, a rolling maintenance failed.
  - rolling, recover, move_back - the labels of Ansible's loops no longer print terminal escapes in the name of a master.
