# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
major_changes:
  - >-
    failover, drain, health_check - each replica is compared with the master in data, users, modules and settings, and is skipped if applications
    would not work on it.
minor_changes:
  - failover, drain - ``target``, ``avoid``, ``prefer`` and the master's availability zone decide which replica is promoted.
  - failover, drain - clients that return to the old master through a proxy or a virtual address are disconnected.
  - status - shows one table of all masters. ``fail_on`` sets an exit status for monitoring.
  - Playbooks that make switchovers take ``confirm``, ``not_after`` and ``history_file``, and end with a verdict, a report and the failback command.
  - Lists and addresses may be separated by commas, spaces, semicolons or newlines, and given as URLs, pairs or mappings.
