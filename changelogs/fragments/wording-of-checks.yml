# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - Remedies name the module ``forget`` instead of a ``SENTINEL RESET`` by hand, wherever that module can do the job.
  - health_check, status_info - details call a replica "eligible" instead of "fit". Names of checks, statuses and error codes are unchanged.
