# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    A switchover or recovery with read-only configuration files now succeeds with the usual warning if the nodes log
    to a pipe, as with ``logfile /dev/stdout``. They answer "Illegal seek" then, which made the run ``incomplete``.
  - >-
    drill - if Sentinel and the inventory have different names for the master's host, the refusal now also says to set
    ``drill_host``. Before, two refusals pointed at each other.
  - >-
    If Sentinel does not list a replica that announces a host name, the remedy now names ``resolve-hostnames``. It used
    to advise ``replica-announced yes``, which does not help there.
  - >-
    If the controller cannot resolve the master's name, a dry run on Valkey 9 no longer says that this "does not
    prevent a switchover". It names ``address_map``, and ``replica-announce-ip`` if the master seems to lack it.
  - >-
    A Sentinel that monitors a wrong address, such as 127.0.0.1, is now reported as misconfigured, with the line to
    correct. If it was the only one in ``sentinels``, the run used to say "No node takes writes", and to advise
    ``recover``.
