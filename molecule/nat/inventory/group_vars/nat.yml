# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Servers listen in a network of their own. From outside they are reached at two other ports of their host, which passes these on to them.
---
outer_node_port: 16379
outer_sentinel_port: 36379

container_networks:
  - name: "{{ network }}"
    ipv4_address: "{{ address }}"
  - name: "{{ inner_network }}"
    ipv4_address: "{{ inner_address }}"

node_host: "{{ inner_address }}"
node_settings:
  - bind {{ inner_address }} 127.0.0.1
  - replica-announce-ip {{ inner_address }}
  - replica-announce-port {{ node_port }}
sentinel_settings:
  - bind {{ inner_address }} 127.0.0.1
  - sentinel announce-ip {{ inner_address }}
  - sentinel announce-port {{ sentinel_port }}

# First the addresses at which the controller reaches the servers, then those that the servers announce.
sentinels: "{{ deployment_hosts | map('extract', hostvars, 'address') | map('regex_replace', '$', ':' ~ outer_sentinel_port) }}"
nodes: "{{ deployment_hosts | map('extract', hostvars, 'address') | map('regex_replace', '$', ':' ~ outer_node_port) }}"
inner_sentinels: "{{ deployment_hosts | map('extract', hostvars, 'inner_address') | map('regex_replace', '$', ':' ~ sentinel_port) }}"
inner_nodes: "{{ deployment_hosts | map('extract', hostvars, 'inner_address') | map('regex_replace', '$', ':' ~ node_port) }}"
access:
  address_map: "{{ dict((inner_sentinels + inner_nodes) | zip(sentinels + nodes)) }}"
redis_ha_address_map: "{{ access.address_map }}"
