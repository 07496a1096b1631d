# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Returns when this host of a fleet is ready: its replicas are in sync, and its Sentinel knows and reaches all servers, and reports the same masters as
# the other Sentinels.
---
- name: Wait until everybody is in sync and known
  ansible.builtin.raw: |
    sentinel() { redis-cli -h "$1" -p {{ sentinel_port }} SENTINEL "$2" "$3" 2>&1; }
    ready() {
      for master in {{ ports | map('join', ':') | join(' ') }}; do
        name=${master%%:*}
        said=$(redis-cli -p ${master#*:} INFO replication 2>&1)
        case $said in *role:master*connected_slaves:{{ others }}* | *master_link_status:up*) ;; *) return 1 ;; esac
        said=$(redis-cli -p {{ sentinel_port }} INFO sentinel 2>&1)
        case $said in *name=$name,status=ok,*slaves={{ others }},sentinels={{ others + 1 }}*) ;; *) return 1 ;; esac
        said=$(for kind in MASTER REPLICAS SENTINELS; do sentinel 127.0.0.1 $kind $name; done)
        ! echo "$said" | grep -Eq '[so]_down|disconnected|^err$' || return 1
        said=$(for host in {{ addresses | join(' ') }}; do sentinel $host GET-MASTER-ADDR-BY-NAME $name | paste -sd:; done)
        [ "$(echo "$said" | uniq | wc -l)" = 1 ] || return 1
      done
    }
    for try in $(seq 200); do ! ready || exit 0; sleep 0.3; done
    echo "$said" >&2
    exit 1
  changed_when: false
  vars:
    others: "{{ groups[deployment] | length - 1 }}"
    addresses: "{{ deployment_hosts | map('extract', hostvars, 'address') }}"
    ports: "{{ groups['masters'] | zip(groups['masters'] | map('extract', hostvars, 'node_port')) }}"
