# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - ansible-core 2.22 is supported.
  - The history, the state file of a rolling maintenance and the ``snapshot`` of ``health_check`` name their ``format``. One without it is read as its
    release wrote it, and a newer one is refused.
bugfixes:
  - health_info - the name works again, as another name of ``health_check``. It reports a change if ``check_config_writable`` has written files.
  - AWX - the surveys of the failover and of its workflow had a limit that AWX rejects, so ``awx/setup.yml`` failed.
  - AWX - a question that is left empty no longer overrides the inventory. Run ``awx/setup.yml`` again to get the new surveys.
  - history - a torn line no longer hides the other lines or swallows the next record. A byte order mark and a number as text are read. A missing file is
    refused with the cause.
  - rolling - a state file with a byte order mark is read. One with a value of the wrong type is refused with the cause.
  - sentinel inventory plugin - an unknown key is refused. The cache is not used if a template or the environment now gives an option another value.
