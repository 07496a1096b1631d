# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - Lists and addresses may be separated by spaces, semicolons or newlines, and given as URLs, pairs or mappings.
  - failover, drain - a target may be a host with one replica, and ``not_after`` takes durations such as ``10m``.
  - drain - the option ``avoid`` names hosts that get no master.
  - >-
    ``drain``, ``move_back``, ``rolling_maintenance`` and ``drill`` take ``confirm``, ``not_after`` and ``history_file``. They write a report, by
    default to ``./reports``, and end with a verdict and the failback command.
  - Resuming a rolling maintenance after more than seven days needs ``rolling_resume``.
bugfixes:
  - A playbook that changes something refuses extra variables that it would ignore, such as ``dry_run``, and a ``--limit`` without ``localhost``.
  - Entries of ``avoid`` and ``drain_hosts`` with a leading space or a port are no longer dropped, and ``confirm=y`` asks.
  - A variable that refers to an undefined one is refused, and an empty extra variable no longer overrides the inventory.
  - The option ``not_after`` refuses numbers that look like a date or a time, counts from the start of the role, and applies in check mode.
  - Passwords in URLs and renamed commands no longer appear in output or reports.
  - fleet - fails on an empty inventory, and deployments with similar names no longer share a report.
  - Your own variables with one of the collection's prefixes get a warning instead of an error, unless they look like a misspelt option.
