# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - >-
    The plan warns if a task file names a role, template, script or file of variables that is not where Ansible looks, and
    says where that is. It now shows every warning about a file, not only the first.
bugfixes:
  - >-
    A hook or maintenance file that includes a file such as ``steps.yml``, ``stop.yml`` or ``plan.yml`` now gets yours.
    Before, Ansible ran the collection's file of that name. Those files now begin with ``redis_ha_``.
    The plan warns of the names that must stay, such as ``main.yml`` and those of the playbooks and roles.
  - A task file that imports a role, and then uses a lookup of that role in ``with_``, is no longer refused.
  - >-
    failover and replace_host roles - A hook may include any role of the collection. That role used to overwrite the
    results of the outer one, which then lost its summary or its pre-check, or named the wrong report.
  - >-
    drill - The plan now warns if a ``systemctl`` stop or start command would miss the master, also if it would hit
    another server. If the master has a unit of its own, the warning has the values to set.
  - drill - A master that kept answering is no longer reported as possibly stopped.
