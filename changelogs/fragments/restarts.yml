# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - >-
    The check ``module_arguments`` warns if a node gets ``--loadmodule`` on its command line, as in the official Redis 8
    image. Such a node cannot start again once a switchover or a failover has rewritten its file. The warning does not
    trigger ``fail_on``.
