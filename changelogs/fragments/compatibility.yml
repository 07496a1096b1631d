# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - ansible-core 2.22 is supported.
  - The history, the state file and the ``snapshot`` of ``health_check`` have a ``format`` number. Older ones are read, and newer ones refused.
bugfixes:
  - health_info - works again, as an alias of ``health_check``.
  - AWX - ``awx/setup.yml`` no longer fails on the surveys of the failover.
  - AWX - an unanswered question no longer overrides the inventory. Rerun ``awx/setup.yml`` to update the surveys.
  - history - a damaged line no longer hides other lines, and a missing file gives a clear error.
  - history, rolling - files with a byte order mark are read, and an invalid state file gives a clear error.
  - sentinel inventory plugin - unknown keys are refused, and the cache is ignored when a template or the environment changes an option.
