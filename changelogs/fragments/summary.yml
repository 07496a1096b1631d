# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
release_summary: >-
  A mistake gets one short error, and a drain with a distant Sentinel is fast again. The advice on a dead master no
  longer delays Sentinel's failover.
