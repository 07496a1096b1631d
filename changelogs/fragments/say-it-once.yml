# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - playbooks - the first error of a refused run names the cause, and the summary has the outcome and the error code.
  - >-
    precheck, postcheck, status - the terminal shows a root cause once, merges findings that are the same for several
    nodes, and counts the checks that passed. Use ``-v`` to see every check. Results still contain all checks.
  - health_check, status_info - each check has the new keys ``servers`` and ``caused_by``.
  - status_info - ``details`` has the new keys ``candidates`` and ``refusal_cause``.
  - >-
    The ACL lines in the manual now enable the safety checks. If you pasted the earlier line for the nodes, add
    ``+acl|list +acl|dryrun +module|list``, or a switchover cannot notice that a replica lacks an application's user.
bugfixes:
  - failover - configuration files that cannot be written are reported in one message, and no longer as a timeout.
  - failover - if all nodes are on the host in ``avoid``, the refusal suggests a ``target``.
  - Remedies no longer advise ``CONFIG REWRITE`` for a node without a configuration file, where that command fails.
