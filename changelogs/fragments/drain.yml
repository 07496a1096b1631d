# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - drain - with a Sentinel 25 ms away or more, up to 16 masters now share one wait for their raised priorities, instead
    of waiting up to 10 s each, unless ``max_parallel`` is 1. The roles ``move_back``, ``replace_host`` and ``rolling``
    gain the same.
  - drain - a distant server no longer counts as overloaded, which made the drain move one master at a time.
  - failover - a run that chooses another replica because the first is stuck now heeds a near ``not_after`` like the
    first plan, and keeps the true ``promotion_reason``.
