# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - Every module accepts ``brief``.
  - An option that names a host or a server takes a host of the inventory, and a list also takes groups.
  - playbooks - a null counts as not given. A guard whose template yields null gets a warning, and so does a number where text belongs.
  - rolling_maintenance, move_back and replace_host playbooks - ignore ``master_name``, with a warning.
breaking_changes:
  - >-
    drain playbook - ``-e master_name=NAME`` limits the drain to that master. If a file that you pass with ``-e`` has ``master_name``, add
    ``-e master_name=`` after it to move every master. Masters that stay on the hosts get a warning, and are listed in ``not_asked_for``.
  - >-
    playbooks - follow a variable of the inventory that refers to ``hostvars``, and a role's variable among the ``vars`` of ``import_playbook``.
    If you have such a variable, run with ``--check`` first.
