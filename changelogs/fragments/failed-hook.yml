# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - failover role - a failure of ``failover_after_tasks`` now fails the run with ``after_tasks_failed``. The run used to end as a success.
