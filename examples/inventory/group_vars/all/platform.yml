# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The names and paths of the distributions' packages. Change them if you have installed the servers in another way.
---
redis_server: "{{ redis_flavor }}-server"
redis_cli: "{{ redis_flavor }}-cli"
redis_user: "{{ redis_flavor }}"
redis_group: "{{ redis_user }}"

node_service_by_family:
  Debian: "{{ redis_flavor }}-server"
  RedHat: "{{ redis_flavor }}"
service_names:
  node: "{{ node_service_by_family[redis_os_family] }}"
  sentinel: "{{ redis_flavor }}-sentinel"

redis_conf: /etc/{{ redis_flavor }}/{{ redis_flavor }}.conf
redis_dir: /var/lib/{{ redis_flavor }}
redis_logfile: /var/log/{{ redis_flavor }}/{{ service_names.node }}.log
redis_pidfile: /run/{{ redis_flavor }}/{{ service_names.node }}.pid
