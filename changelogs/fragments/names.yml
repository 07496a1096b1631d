# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    A hook or maintenance file that includes a file such as ``steps.yml``, ``stop.yml`` or ``plan.yml`` now gets yours.
    Before, Ansible ran the collection's file of that name. Those files now begin with ``redis_ha_``.
  - A task file that imports a role, and then uses a lookup of that role in ``with_``, is no longer refused.
