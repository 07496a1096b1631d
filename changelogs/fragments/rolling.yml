---
minor_changes:
  - rolling - one module run checks all masters, so the plan and each host take much less time if there are many.
bugfixes:
  - rolling - your first tasks may replace a host's Python. The plan no longer stores the interpreter that it has found.
  - rolling - ``restart`` with an empty ``rolling_services`` no longer needs to log in to the host.
  - playbooks - every play sets the strategy ``linear``. With ``strategy = free`` in ansible.cfg, a rolling maintenance failed.
  - rolling, recover, move_back - the labels of Ansible's loops no longer print terminal escapes in the name of a master.
