# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - Lists and addresses may be pasted with blanks, semicolons or line ends, as URLs, or as the pairs and mappings of an application's configuration.
  - failover, drain - a host is enough as a target if one replica is there, and ``not_after`` takes durations such as ``10m``.
  - drain - the option ``avoid`` names hosts that get no master.
  - >-
    The playbooks and roles ``drain``, ``move_back``, ``rolling_maintenance`` and ``drill`` take ``confirm``, ``not_after`` and ``history_file``. They write
    a report, to ``./reports`` by default, and end with a verdict and the way back.
  - A rolling maintenance that was last worked on more than seven days ago goes on only with ``rolling_resume``.
bugfixes:
  - A playbook that changes something refuses an extra variable that it would ignore, also ``dry_run``, and a ``--limit`` that leaves out the controller.
  - An entry of ``avoid`` or ``drain_hosts`` behind a blank or with a port is no longer dropped, and ``confirm=y`` asks.
  - A variable that is set but undefined is refused. A blank extra variable no longer cancels the value of the inventory.
  - The option ``not_after`` refuses numbers that look like a date or a time of day, counts from the start of the role, and holds in check mode.
  - Passwords in URLs and renamed commands appear in no output and no report, also with ansible-core 2.22.
  - The playbook ``fleet`` fails if the inventory has no deployment, and deployments with similar names keep their own reports.
  - A variable of yours that begins like those of the collection gets a warning, unless it is a near miss of an option.
