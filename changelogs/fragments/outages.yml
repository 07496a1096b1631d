# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - recover - it holds the replicas of a master that has restarted empty, also if they notice the closed link only after
    the master has started. It used to report that no recovery was needed, and the replicas then lost their data.
