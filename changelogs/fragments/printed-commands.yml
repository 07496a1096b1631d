# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
security_fixes:
  - The failback and the command that resumes a run no longer repeat SSH arguments, or extra variables that are not the collection's. Reports,
    histories and logs of earlier runs may hold secrets that were given in this way.
bugfixes:
  - The name and the title of a report can be made of ``report_master_name``, ``report_result`` and ``report_failure`` again. A fault in them, or in
    the failback, no longer costs the report or the history.
  - The failback names the Sentinels also if they came from ``REDIS_SENTINELS`` or from a file of variables.
minor_changes:
  - Commands in remedies, and the ``way_back`` of modules, run as the run did that printed them, with its inventory, limit, delegate and vault. A
    playbook prints a playbook command. ``remedy_commands`` lists the commands of a remedy. No value is written in base64.
  - A printed command that runs hooks is refused until it has the extra variables that it names in ``redis_ha_required_variables``.
  - A playbook that has lost its delegate prints the command that resumes it.
