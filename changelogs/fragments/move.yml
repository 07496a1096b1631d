# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    failover - ``lossless`` is now false if the run saw a second master that Sentinel or somebody else then demoted.
    Before, a run that finished an interrupted switchover could report ``true`` although that node's writes were lost.
  - >-
    failover - With TLS, the old master no longer freezes for seconds when the target crashes during a switchover.
    That could make the rollback fail with ``roll_back_failed``.
