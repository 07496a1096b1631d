# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Starts a node and a Sentinel on this host. Returns when every Sentinel of the deployment knows all servers.
# One shell on the host does all the work. Starting Python there for each step would take longer than the work itself.
---
- name: Start the node, and when all replicas are in sync the Sentinel; wait until it knows everybody
  ansible.builtin.raw: |
    set -eu
    node() { {{ node_cli | map('quote') | join(' ') }} "$@" 2>&1; }
    put() { install -o redis -g redis -m 600 /dev/stdin /etc/redis/$1.conf; }
    start() { test -e /run/redis/$1.pid || runuser -u redis -- redis-server /etc/redis/$1.conf $2; }
    wait_until() { for try in $(seq 240); do ! $1 || return 0; sleep 0.25; done; echo "$said" >&2; exit 1; }
    # A Sentinel asks the master when it starts, and then every ten seconds: by then all are to be there.
    in_sync() {
      said=$(node INFO replication; node -h {{ first_node_host }} INFO replication)
      case $said in *{{ as_this_one }}*role:master*connected_slaves:{{ others }}*) ;; *) return 1 ;; esac
    }
    knows_everybody() {
      said=$({{ sentinel_cli | map('quote') | join(' ') }} --csv SENTINEL MASTER {{ master_name }} 2>&1)
      case $said in *'"flags","master",'*'"num-slaves","{{ others }}","num-other-sentinels","{{ others }}"'*) ;; *) return 1 ;; esac
    }
    printf '%s' {{ lookup('ansible.builtin.template', templates ~ 'node.conf.j2') | quote }} | put node
    printf '%s' {{ lookup('ansible.builtin.template', templates ~ 'sentinel.conf.j2') | quote }} | put sentinel
    start node ''
    wait_until in_sync
    start sentinel --sentinel
    wait_until knows_everybody
    {% if image is not match('redis-6') %}
    # By default a Sentinel takes no part in a move for 30 seconds after it stood still for two. On a busy machine that happens to all at once.
    {{ sentinel_cli | map('quote') | join(' ') }} SENTINEL DEBUG tilt-trigger {{ down_after_ms }} | grep -qx OK
    {% endif %}
  changed_when: true
  vars:
    templates: "{{ lookup('ansible.builtin.env', 'LAB_ROOT') }}/molecule/shared/templates/"
    others: "{{ groups[deployment] | length - 1 }}"
    as_this_one: "{{ 'role:master' if inventory_hostname == first_host else 'master_link_status:up' }}"
