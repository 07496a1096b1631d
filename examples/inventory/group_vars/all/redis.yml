# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Your settings. Keep them in group_vars/all beside the inventory, where the collection's playbooks find them.
---
# These two select the paths and service names in platform.yml.
redis_flavor: redis # or valkey
redis_os_family: Debian # or RedHat, which is untested

# Settings that configure.yml adds to templates/redis.conf.j2.
redis_settings:
#  maxmemory: 1gb
#  maxmemory-policy: noeviction
#  appendonly: true

# Settings that configure.yml applies with SENTINEL SET.
sentinel_settings:
#  quorum: 2
#  down-after-milliseconds: 30000
#  failover-timeout: 180000

ports:
  node: 6379
  sentinel: 26379

redis_ha_master_name: mymaster
redis_ha_redis_password: "{{ vault_redis_password | default('') }}"
redis_ha_sentinel_password: "{{ vault_sentinel_password | default('') }}"
old_redis_password: "{{ vault_old_redis_password | default('') }}"

# Set this if the controller cannot reach the servers' ports. These hosts then need python3-redis.
# redis_ha_delegate_to: redis_sentinels

# Whether the servers already use TLS.
redis_ha_tls: false
# The folder on each host that holds ca.crt, server.crt and server.key.
tls_folder: /etc/{{ redis_flavor }}/tls
# These files are on the controller, or on the delegate if you have set one.
# redis_ha_ca_certs: /etc/redis/tls/ca.crt
# redis_ha_client_cert_file: /etc/pki/redis/ansible.crt
# redis_ha_client_key_file: /etc/pki/redis/ansible.key
