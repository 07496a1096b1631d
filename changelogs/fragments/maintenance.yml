# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - playbooks - those that make switchovers take the options of a move, ``confirm``, ``not_after`` and ``history_file``. They end with a verdict,
    a report in HTML and Markdown, and the failback command.
  - playbooks - a confirmed plan binds its run, and so does a dry run in an AWX workflow.
  - playbooks - ``--limit`` selects the deployment. ``redis_ha_delegate_to`` takes a host, a group or a list, and skips hosts that are dead or
    lack redis-py.
  - playbooks - input that a run would not follow, such as a misspelt option, is refused before anything changes.
  - playbooks - the history keeps the moves of a killed run, and a rolling maintenance resumes at the unfinished host.
  - Options that name servers take hosts of the inventory, and lists also take groups. The terminal and the reports show these names.
  - Printed commands repeat the inventory, limit, delegate and vault options of their run. ``remedy_commands`` lists those of a remedy. A command
    that runs hooks is refused until it has the extra variables in its ``redis_ha_required_variables``.
  - modules - take ``brief`` for a short result, and run under Mitogen.
  - AWX - ``awx/setup.yml`` creates and updates job templates, surveys, credential types, and workflows with approvals. Results and the Markdown
    report are exported as artifacts.
security_fixes:
  - Printed commands leave out SSH arguments and foreign extra variables. Reports, histories and logs written by earlier commits may hold secrets
    that were given in this way; see the upgrade steps in ``docs/compatibility.md``.
