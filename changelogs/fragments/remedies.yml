# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    A switchover or recovery with read-only configuration files now succeeds with the usual warning if the nodes log
    to a pipe, as with ``logfile /dev/stdout``. They answer "Illegal seek" then, which made the run ``incomplete``.
