# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
major_changes:
  - >-
    recover - when no node takes writes, two do, or the Sentinels report the wrong one, it makes the node with the newest data the only master,
    and leads the Sentinels and replicas to it. It overwrites no node that has writes of its own without ``accept_loss``.
minor_changes:
  - recover, move_back roles - with ``redis_ha_run_once`` set to false, each host of the play is a deployment of its own.
