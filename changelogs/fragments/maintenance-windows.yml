# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - failover - if nodes cannot rewrite ``redis.conf``, the headline says so. If none can, the printed failback has ``rewrite_config=false``, and succeeds.
  - failover - if the new master refuses writes because no replica can connect to it, the run says so within seconds, instead of after ``timeout``.
  - failover - the forecast says that a proxy adds its own delay, and the summary names the clients that were not seen on the new master.
  - one_address check - the remedy keeps the address at which the old master was monitored, so that the printed failback works afterwards.
  - takeover_replication check - a replica that announces a host name no longer causes a false warning of a second listing.
  - modules - the first refusal by servers that accept only TLS names ``tls``, the CA and the client certificate.
  - playbooks - ``status`` and the summary of ``failover`` no longer repeat warnings, and the refusal for protected mode has no advice on variables.
