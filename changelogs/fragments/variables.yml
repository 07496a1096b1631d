# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - drain playbook - ``-e master_name=NAME`` limits the drain to that master. If a file of variables that you pass with ``-e`` has ``master_name``, add
    ``-e master_name=`` after it to move every master. Masters that stay on the hosts get a warning, and are listed in ``not_asked_for``.
  - rolling_maintenance, move_back and replace_host playbooks - ignore ``master_name``, with a warning.
