# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - failover, drain - a target on a host to avoid or drain is refused with ``target_avoided`` even if it is already the
    master. Such a run used to end ``ok``, and the play went on to take the master down. Remove the target from it.
  - roles - since 1.6.0, if a hook sets a fact for all hosts and then overrides it with a templated ``delegate_to``, a
    host can get the default if the override is a boolean or a small number that it already had. Set the fact for each
    host in one loop, without the default.
minor_changes:
  - rolling, drill and move_back roles - an inventory of DNS names needs no ``ansible_host``. Names are resolved only if
    the run would otherwise be refused.
  - The refusal of a misspelt host names the nearest host of the inventory.
  - playbooks - a warning says that ``--limit`` only selects the deployment, if a node outside the limit changes roles.
bugfixes:
  - If the controller cannot reach a Sentinel at 127.0.0.1 and there is an inventory, the error names
    ``redis_ha_delegate_to`` again.
  - roles, playbooks - a number as a key in a file of variables no longer causes a Python error.
