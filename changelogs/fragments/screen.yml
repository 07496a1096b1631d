# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - rolling role - The tasks are named after what they do, and a run prints about a fifth fewer lines. A task reports
    ``changed`` only for a change on a server or host, no longer for progress in the state file.
  - rolling role - A host without a master needs three module processes fewer.
  - cordon, failover and forget roles - A task that only plans says so, and the task of the last hook names its variable.
bugfixes:
  - playbooks - A refused run no longer prints the private key ``defer_remedy``.
  - rolling role - If a host becomes unreachable, Ansible rejects a task file, or the operator presses Ctrl-C, the run
    still ends with its summary, the failback and the command to resume.
  - failover and replace_host roles - The summary is also shown if Ansible ends the run in ``failover_after_tasks``,
    ``failover_failure_tasks`` or ``replace_host_stop_sentinel_tasks``.
