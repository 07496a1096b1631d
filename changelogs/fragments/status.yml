# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - >-
    status - shows one table with a row for each master, and details only for masters that are not well or for the one that is named. One run of the
    new module ``status_info`` checks all masters. ``fail_on=critical`` or ``fail_on=warning`` gives an exit status for monitoring.
  - every module returns a sentence in ``msg``, also on success.
  - failover, drain, health_check - the option ``brief`` leaves timelines, plans, snapshots and passed checks out of the result.
  - a run with more than 2,000 masters, or with more than 500 replicas or 200 Sentinels of one master, is refused with ``too_many_servers``.
bugfixes:
  - topology_info, failover, health_check - many listed replicas no longer take minutes of processor time.
  - report - counts the checks as the terminal does, shows each by the name that a waiver takes, and no longer cuts the last label of the axis.
