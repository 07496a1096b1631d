# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# What the plays derive from redis.yml and the inventory. There is nothing to fill in here.
---
redis_address: "{{ redis_ha_address | default(ansible_host) | default(inventory_hostname) }}"
# By address, which is what their certificates name.
redis_ha_sentinels: "{{ groups.redis_sentinels | map('extract', hostvars, 'redis_address') | map('regex_replace', '$', ':' ~ ports.sentinel) | list }}"
servers: "{{ (['node'] if 'redis_nodes' in group_names else []) + (['sentinel'] if 'redis_sentinels' in group_names else []) }}"
rolling_services: "{{ servers | map('extract', service_names) }}"

# For tasks/ask.yml. Passwords go to redis-cli on standard input, where no process list shows them.
cli: "{{ ['timeout', '30', redis_cli, '--csv'] + (cli_tls if redis_ha_tls | bool else []) }}"
cli_tls: [--tls, --cacert, "{{ tls_folder }}/ca.crt", --cert, "{{ tls_folder }}/server.crt", --key, "{{ tls_folder }}/server.key"]
logins:
  node: |
    AUTH {{ old_redis_password | string | to_json(ensure_ascii=false) }}
    AUTH {{ redis_ha_redis_password | string | to_json(ensure_ascii=false) }}
  sentinel: |
    AUTH {{ redis_ha_sentinel_password | string | to_json(ensure_ascii=false) }}
# The answers of CONFIG GET or SENTINEL MASTER, by name.
running: "{{ dict((answers | select | join(','))[1:-1].split('\",\"') | batch(2)) }}"

# Each play of each deployment keeps its own progress.
rolling_state_file: "~/.redis_ha_{{ chore | default('rolling') }}_{{ hostvars[groups.redis_nodes[0]].redis_address }}.json"
