# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover, drain - connections that wait in a blocking read are closed before the demotion, so idle workers of Celery and RQ keep running.
    From Redis 7.2 on, ioredis and Lettuce are closed then too, and resend their writes; while they are in use, writes pause for 50 ms longer.
    ``disconnect_clients=late`` closes no connection before the Sentinels report the new master.
  - failover, drain, health_check - ``clients`` lists who is connected to the master, and what each library will see.
  - failover - a note names a slow disk and corrects the expected write pause. Another names each replica that needed a full sync.
