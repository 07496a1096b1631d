# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    Remedies no longer tell you to announce, follow or monitor a loopback address if the deployment also has other
    addresses. Following the remedy of the check ``one_address`` could make the master a replica of itself.
  - >-
    If one Sentinel does not know or reach servers that go by host names, the remedy now begins with name resolution
    and ``resolve-hostnames``.
  - >-
    The remedies of the check ``sentinels_agree`` now change the master's address in the Sentinel's file. They used to
    advise ``SENTINEL REMOVE``, which drops ``auth-pass`` and the timeouts.
