# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - >-
    manual - a role and its playbook share a page, special cases stand with their subject, and the new page
    ``docs/guides/redis-conf.md`` says what a switchover and a restart do to ``redis.conf``. Some pages have moved, so
    look up your bookmarks in ``docs/README.md``.
