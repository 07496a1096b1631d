# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - >-
    If no node may write its ``redis.conf``, a switchover or recovery now succeeds with a warning, as it does for nodes
    without a file. It used to end as ``incomplete``. To stop on such files, set ``precheck_check_config_writable``.
bugfixes:
  - >-
    A dry run no longer says that ``redis.conf`` is untested. If every ``CONFIG REWRITE`` on the master has
    failed, it reports that, and the plan of a rolling maintenance names the files that the servers may not replace.
  - >-
    Rolling maintenance writes no ``replicaof`` into a file that the node itself may not replace. The node could not
    have changed that role again.
