# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - recover - it holds the replicas of a master that has restarted empty, also if they notice the closed link only after
    the master has started. It used to report that no recovery was needed, and the replicas then lost their data.
  - recover - a function library counts as data. A node without keys is no longer said to have nothing to lose.
  - recover - with ``target`` or ``accept_loss``, it replaces a dead master behind a forwarded TLS port, instead of
    blaming the client certificate.
  - recover - without a quorum, its wait for a dead master fits into a short ``timeout``, so that it still promotes.
  - recover - if the ``target`` lacks writes that another node has, the first printed command names that node.
  - recover - it answers within seconds if a firewall rejects its connections to a master that other servers reach.
  - status - it advises starting an unreachable master if the replicas have missed writes, and adding ``replicaof``
    before a replaced master is started. It says "No node takes writes" only if the master's port is closed, and does not
    call a Sentinel dead that the others still hear.
minor_changes:
  - recover - while it waits, it says why and for how long, at growing intervals. It states an error that all nodes share
    only once. With ``brief``, ``notes`` repeats the cause of a refusal, so that it is on the last screen.
breaking_changes:
  - recover - it replaces an unreachable master only if a replica is shown to be current and the master is shown to be
    gone. It used to promote a replica that had lost its link earlier, and to replace a master whose name did not resolve
    or whose firewall rejected connections, which lost acknowledged writes. It now refuses with ``loss_not_accepted`` or
    ``master_heard``, and prints the command that gives consent. Runs with ``target`` or ``accept_loss`` are not affected.
