# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - modules, roles and playbooks - an option that names a host or a server takes a host of the inventory, and a list also takes groups.
  - drain playbook - ``-e master_name=NAME`` limits the drain to that master. If a file of variables that you pass with ``-e`` has ``master_name``, add
    ``-e master_name=`` after it to move every master. Masters that stay on the hosts get a warning, and are listed in ``not_asked_for``.
  - rolling_maintenance, move_back and replace_host playbooks - ignore ``master_name``, with a warning.
  - playbooks - follow a variable of the inventory that refers to ``hostvars``, and a role's variable among the ``vars`` of ``import_playbook``. Check that such
    a guard says what you mean. A null counts as not given. A guard whose template yields null, and a number where text belongs, get a warning.
