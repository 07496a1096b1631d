# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - playbooks - ``--limit`` selects the deployment. Hosts that only inherit the Sentinels of another one are refused.
  - roles - ``redis_ha_delegate_to`` takes a group or a list. A host that is dead or lacks redis-py is replaced by the next.
  - modules - if Sentinels or a password are missing, the message names the groups that have them, or says why they did not arrive.
bugfixes:
  - status playbook - follows ``--limit`` and ``redis_ha_delegate_to``. With a limit it used to succeed without looking.
  - playbooks - a hook that is delegated to another host no longer uses the path of the controller's Python.
  - roles - ``vault_sentinel_password``, and names that resemble a variable of a role that does not run, are no longer refused.
  - drill role - works with a delegate, and names the error of a stop command that fails.
  - rolling role - no longer waits in vain for a Sentinel whose name leads to another address than it announces.
  - history - an interrupted run is not credited with a move that followed a later, recorded one.
