# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# These variables belong to the group all, and beside the inventory: that is where the collection's playbooks find them.
---
# configure.yml applies these, and compares them with what runs. Write a value as CONFIG GET shows it, or as a size such as 2gb.
redis_settings:
  maxmemory: 1gb
  maxmemory-policy: noeviction
  appendonly: true
# Names and values of SENTINEL SET.
sentinel_settings:
  quorum: 2
  down-after-milliseconds: 30000
  failover-timeout: 180000

redis_ha_master_name: mymaster
redis_ha_redis_password: "{{ vault_redis_password | default('') }}"
redis_ha_sentinel_password: "{{ vault_sentinel_password | default('') }}"
old_redis_password: "{{ vault_old_redis_password | default('') }}"
# If the controller cannot reach the servers. These hosts then need python3-redis.
# redis_ha_delegate_to: redis_sentinels

# Whether the servers speak TLS already. The files below are on the controller, or on the delegate.
redis_ha_tls: false
# redis_ha_ca_certs: /etc/redis/tls/ca.crt
# redis_ha_client_cert_file: /etc/pki/redis/ansible.crt
# redis_ha_client_key_file: /etc/pki/redis/ansible.key

# As in Debian's packages.
ports: {node: 6379, sentinel: 26379}
service_names: {node: redis-server, sentinel: redis-sentinel}
redis_cli: redis-cli
redis_user: redis
redis_conf: /etc/redis/redis.conf
# It holds ca.crt, server.crt and server.key.
tls_folder: /etc/redis/tls
