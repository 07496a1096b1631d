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
  - >-
    recover - If a Sentinel refuses ``PUBLISH`` for another reason than its ACL, the run now promotes the node, and
    prints the steps that tell the Sentinels by hand. Before, it was refused with advice that could not help.
known_issues:
  - >-
    Valkey 7.2.17, 8.0.14, 8.1.13, 9.0.9, 9.1.5 and 9.2.2 change how Sentinel treats hello messages, and are untested.
    The page Compatibility says what you may see.
