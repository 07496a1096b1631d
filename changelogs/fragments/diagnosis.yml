# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover - a run that moves nothing warns if a node cannot save its role, and does not fail.
