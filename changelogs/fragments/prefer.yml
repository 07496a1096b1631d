# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover, drain - the new option ``prefer`` names hosts to go to first. Among otherwise equal replicas, one in the master's availability zone is promoted.
