# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
major_changes:
  - failover, drain - demote the master before they promote a replica, and verify that no acknowledged write was lost. A rerun finishes or undoes
    an interrupted move.
  - failover, drain, health_check - compare each replica with the master in data, users, modules, settings, version and clock, and skip one on
    which applications would not work. A known loss needs ``accept_loss``.
minor_changes:
  - failover, drain - ``target``, ``avoid``, ``prefer``, cordons and the master's availability zone decide which replica is promoted.
  - failover, drain - release each client as its library needs. Idle workers of Celery and RQ keep running, and ioredis and Lettuce resend their
    writes. ``client_libraries`` names the libraries that a server does not show.
  - failover, drain - the plan predicts the write pause, and lists who is connected and what each library will see. The result says who has
    reached the new master.
  - failover, drain - disconnect clients that return to the old master through a proxy or a virtual address.
  - failover - a task that runs on several hosts of one deployment moves its master once.
  - replica, forget - attach, remove and forget servers. They refuse before any change if data or the quorum would be at risk.
