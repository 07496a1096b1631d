# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# A master, two replicas and three Sentinels that find each other by service name. README.md shows what to try.
#
# Each server writes its configuration file into its volume at the first start, and keeps it from then on. Redis and
# Sentinel record every change of roles there, so a restart does not undo a switchover.
---
x-server: &server
  image: ${REDIS_IMAGE:-redis:8}
  user: redis

x-node: &node
  <<: *server
  command:
    - sh
    - -c
    - |
      test -e /data/redis.conf || cat >/data/redis.conf <<END
      dir /data
      appendonly yes
      protected-mode no
      $${FIRST_MASTER:+replicaof $$FIRST_MASTER 6379}
      END
      exec redis-server /data/redis.conf

x-sentinel: &sentinel
  <<: *server
  depends_on: [redis-1, redis-2, redis-3]
  command:
    - sh
    - -c
    - |
      test -e /data/sentinel.conf || cat >/data/sentinel.conf <<END
      sentinel resolve-hostnames yes
      sentinel monitor mymaster redis-1 6379 2
      sentinel down-after-milliseconds mymaster 10000
      sentinel failover-timeout mymaster 60000
      END
      exec redis-server /data/sentinel.conf --sentinel

services:
  redis-1:
    <<: *node
    volumes: ["redis-1:/data"]
    networks: {default: {ipv4_address: 192.0.2.21}}
  redis-2:
    <<: *node
    depends_on: [redis-1]
    environment: {FIRST_MASTER: redis-1}
    volumes: ["redis-2:/data"]
    networks: {default: {ipv4_address: 192.0.2.22}}
  redis-3:
    <<: *node
    depends_on: [redis-1]
    environment: {FIRST_MASTER: redis-1}
    volumes: ["redis-3:/data"]
    networks: {default: {ipv4_address: 192.0.2.23}}
  sentinel-1:
    <<: *sentinel
    volumes: ["sentinel-1:/data"]
    networks: {default: {ipv4_address: 192.0.2.11}}
  sentinel-2:
    <<: *sentinel
    volumes: ["sentinel-2:/data"]
    networks: {default: {ipv4_address: 192.0.2.12}}
  sentinel-3:
    <<: *sentinel
    volumes: ["sentinel-3:/data"]
    networks: {default: {ipv4_address: 192.0.2.13}}

# Sentinel remembers servers by address, so the addresses must survive a restart. These are the ones in the manual.
networks:
  default:
    ipam:
      config:
        - subnet: 192.0.2.0/24

volumes:
  redis-1: {}
  redis-2: {}
  redis-3: {}
  sentinel-1: {}
  sentinel-2: {}
  sentinel-3: {}
