# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - >-
    drill, move_back, replace_host and rolling roles - take the options of a move. Their playbooks take ``catch_up_timeout`` and ``promotion``.
    ``strategy``, ``timeout`` and ``accept_loss`` need a prefix, as in ``move_back_timeout`` and ``rolling_move_timeout``.
