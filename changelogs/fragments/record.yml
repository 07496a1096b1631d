# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - Playbooks print their failback as a playbook command, with the inventory, files of variables and vault options of the run. It is the ``way_back``
    of every artifact, of the history and of ``failover_result``.
  - The history and the state file of a rolling maintenance keep the moves of a run that was killed. Rolling maintenance resumes at the unfinished host.
  - Task files of hooks are found in the project, and a missing one is named.
  - The Markdown report is exported as the artifact ``redis_ha_report``.
breaking_changes:
  - The tasks of the roles have plain names. Adapt callbacks that match them.
