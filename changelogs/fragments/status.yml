# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - status - shows one table of all masters, with details only for unhealthy ones or the named one. ``fail_on`` sets an exit status for monitoring.
  - All modules return a summary in ``msg``, also on success.
  - failover, drain, health_check - the option ``brief`` shortens the result.
  - A deployment beyond the documented size limits is refused with ``too_many_servers``.
bugfixes:
  - topology_info, failover, health_check - hundreds of replicas no longer take minutes.
  - report - counts checks as the terminal does, shows the names that waivers take, and no longer cuts off the last axis label.
