# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Values that the plays derive from your settings and the inventory. There is nothing to fill in here.
---
redis_address: "{{ redis_ha_address | default(ansible_host) | default(inventory_hostname) }}"
sentinel_address: "{{ redis_address }}:{{ ports.sentinel }}"
redis_ha_sentinels: "{{ groups.redis_sentinels | map('extract', hostvars, 'sentinel_address') | list }}"

# The servers that run on this host.
has_node: "{{ 'redis_nodes' in group_names }}"
has_sentinel: "{{ 'redis_sentinels' in group_names }}"
servers: "{{ (['node'] if has_node else []) + (['sentinel'] if has_sentinel else []) }}"
rolling_services: "{{ servers | map('extract', service_names) }}"

# Each play saves its progress in its own file, for each deployment.
first_node_address: "{{ hostvars[groups.redis_nodes[0]].redis_address }}"
rolling_state_file: "~/.redis_ha_{{ chore | default('rolling') }}_{{ first_node_address }}.json"

# How tasks/ask.yml calls redis-cli. Passwords go to its standard input, so that no process list shows them.
cli: "{{ ['timeout', '30', redis_cli, '--csv'] + (cli_tls if redis_ha_tls | bool else []) }}"
cli_tls:
  - --tls
  - --cacert
  - "{{ tls_folder }}/ca.crt"
  - --cert
  - "{{ tls_folder }}/server.crt"
  - --key
  - "{{ tls_folder }}/server.key"
logins:
  # During a password change, a node may accept either password.
  node: |
    AUTH {{ old_redis_password | string | to_json(ensure_ascii=false) }}
    AUTH {{ redis_ha_redis_password | string | to_json(ensure_ascii=false) }}
  sentinel: |
    AUTH {{ redis_ha_sentinel_password | string | to_json(ensure_ascii=false) }}

# CONFIG GET and SENTINEL MASTER answer "name","value","name","value". `running` has the last answers as a dictionary.
answer_fields: "{{ answers | join(',') | regex_findall(quoted_field) }}"
quoted_field: '"((?:[^"\\]|\\.)*)"'
running: "{{ dict(answer_fields | batch(2)) }}"

# Before a line of redis.conf is shown, regex_replace(secret_pattern, secret_mask) hides its secret.
secret_pattern: |-
  (?ix)
    ^( \S* (?: pass | password | auth | secret ) \s ) .*  # requirepass, masterauth and the like
  | ^( rename-command \s+ \S+ \s ) .*                     # the new name of a command
  | [<>] .*                                               # a user's password, which may contain blanks
  | [0-9a-f]{64}                                          # the hash of a password
secret_mask: '\1\2(hidden)'
