# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# This is long, so that no server counts as down because the machine is busy.
down_after_ms: 20000
# The users are read from the page, in its order: the collection's user on the nodes, its user on the Sentinels, the user of Sentinel on the nodes,
# the user of the replicas, and the user of Sentinel on the other Sentinels. The first two lines of the page are
# skipped, because this scenario tests the minimal ones.
page: "{{ lookup('ansible.builtin.file', lookup('ansible.builtin.env', 'LAB_ROOT') ~ '/docs/reference/permissions.md') }}"
documented: "{{ (page | regex_findall('(?m)^```text\\n(user .+)\\n```$'))[2:] | map('replace', 'PASSWORD', password) }}"
password: not-a-secret
application: user application on >{{ password }} -@all +@connection +info +role
administrator: user administrator on >{{ password }} ~* allchannels +@all

node_settings:
  - user default off
  - "{{ documented[0] }}"
  - "{{ documented[2] }}"
  - "{{ documented[3] }}"
  - "{{ application }} +set +get +mget +unlink ~recorder:*"
  - "{{ administrator }}"
  - masteruser replica
  - masterauth {{ password }}
sentinel_settings:
  - user default off
  - "{{ documented[1] }}"
  - "{{ documented[4] }}"
  - "{{ application }} +sentinel|masters +sentinel|get-master-addr-by-name"
  - "{{ administrator }}"
  - sentinel sentinel-user peer
  - sentinel sentinel-pass {{ password }}
sentinel_master_settings:
  - auth-user {{ master_name }} sentinel
  - auth-pass {{ master_name }} {{ password }}
node_cli_options: [--user, administrator, --pass, "{{ password }}", --no-auth-warning]
sentinel_cli_options: "{{ node_cli_options }}"

access:
  redis_username: failover
  redis_password: "{{ password }}"
  sentinel_username: failover
  sentinel_password: "{{ password }}"
load_access:
  redis_username: application
  redis_password: "{{ password }}"
  sentinel_username: application
  sentinel_password: "{{ password }}"
# Other scenarios measure the speed of a move.
load_pause_ms: 20

redis_ha_redis_username: failover
redis_ha_redis_password: "{{ password }}"
redis_ha_sentinel_username: failover
redis_ha_sentinel_password: "{{ password }}"
