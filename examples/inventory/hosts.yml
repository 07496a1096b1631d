# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# A host may be in one group or in both.
# If Sentinel knows a host by another address than SSH does, set that address as its redis_ha_address.
---
redis:
  children:
    redis_nodes:
      hosts:
        redis-1: {ansible_host: 192.0.2.21}
        redis-2: {ansible_host: 192.0.2.22}
        redis-3: {ansible_host: 192.0.2.23}
    redis_sentinels:
      hosts:
        redis-1:
        redis-2:
        redis-3:
