# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover, drain - the write pause is six messages in sequence, sent from one thread. The step ``announce`` now comes before ``promote``.
  - >-
    failover, drain - with the optional permissions ``+client|id`` and ``+client|kill`` on the Sentinels, a ``SENTINEL FAILOVER`` that gets no answer
    is revoked before another Sentinel is told.
bugfixes:
  - >-
    failover, drain - a run that was killed right after the promotion could leave two masters, and clients behind a proxy lost writes. The replica is
    now promoted only after the leading Sentinel has ended its failover.
  - failover, drain - the old master saves its role in the transaction that demotes it, so it no longer comes back as a second master after a crash.
  - >-
    failover, drain - a demotion that was held up on its way could arrive after the result ``aborted`` and leave no master. It is now revoked first,
    or the result is ``unknown``.
  - failover, drain - a leading Sentinel that went into TILT held up writes for 30 seconds. The run now goes on in its place.
  - failover, drain - a replica that restarted right before the fence and caught up again is no longer taken for one without data.
