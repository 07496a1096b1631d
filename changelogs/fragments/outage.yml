# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - failover, drain - If the replica to promote crashes during ``SENTINEL FAILOVER`` and comes back empty, a distant run no longer lets Sentinel promote it,
    which could cost all data. The run promotes another replica that has every write, or makes the old master the master again.
  - recover - If the master dies in its third start and no replica is current, the run ends at once, names the restarts, and says to keep it stopped.
    It used to wait, and then advise another start.
  - status, recover - A Sentinel in TILT no longer counts for the quorum that replaces a dead master. The advice names TILT, and ``recover`` steps in.
  - status, recover - The warning that Sentinel may promote a stale replica now also considers priorities that a killed run has left raised.
  - health_check, status - If all Sentinels answer but do not reach each other, the check ``quorum`` says so once, and no longer advises starting one.
