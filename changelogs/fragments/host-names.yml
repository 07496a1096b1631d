# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - The new connection option ``tls_check_hostname=false`` checks a certificate's CA but not its host name.
  - The new check ``announced_name`` warns if Sentinel reports the master by a host name that the master does not
    announce. It does not trigger ``fail_on``.
  - If Sentinel reaches the nodes and the controller does not, one finding says so, and offers a delegate or an
    ``address_map`` to complete.
bugfixes:
  - Replicas that name their master by a host name that the controller cannot resolve, as under Docker Compose, are no
    longer reported as chained or as part of another deployment.
  - forget - no longer fails, or advises removing a healthy replica, after it has removed that replica's second address.
  - The remedy for a server that Sentinel lists twice now includes the reconnect that the new address needs.
