# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - failover, drain - on Redis 8, writes pause again, instead of being refused, on a master that has changed a search
    alias or dictionary. The ACL user does not need ``+command|info`` for that.
  - roles - a fact that a hook sets for all hosts replaces an earlier small number or boolean again, even if the hook
    delegates another value to one host.
  - roles - every host gets a fact from a role that a hook includes, even if the hook also copies it to ``localhost``.
