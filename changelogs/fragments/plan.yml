# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - >-
    rolling - the plan refuses ``restart``, ``reboot`` and ``upgrade`` if it cannot log in to a host, and ``restart`` if a
    host lacks a service that it needs. Such a run used to fail at that host. Restore the access, or set
    ``rolling_hosts`` or ``rolling_services``.
  - >-
    rolling, failover, replace_host - the plan and the dry run refuse a task file that a good run includes, and that
    Ansible is sure to reject. Correct the file.
  - drill - a dry run logs in to the master's host, and fails if it cannot. Restore the access, or set ``drill_host``.
minor_changes:
  - >-
    rolling - the plan and the report warn of what may fail on a host, such as ``become``, a missing Python or package,
    a service that does not start at boot, or a login that ends on another host's machine.
bugfixes:
  - rolling - a run that stops says only of its switchovers that they lost no write.
  - rolling - a default service that a host neither has nor needs is left out, so Sentinels may run on hosts of their own.
  - rolling, move_back - errors about the state file show its path.
