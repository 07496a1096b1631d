# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
image: redis-7.0-ssh
container_networks:
  - name: "{{ network }}"
    ipv4_address: "{{ address }}"
  - name: "{{ inner_network }}"
    ipv4_address: "{{ inner_address }}"

password: "secret-of-{{ deployment }}"
node_host: "{{ inner_address }}"
node_settings:
  - bind {{ inner_address }} 127.0.0.1
  - requirepass {{ password }}
  - masterauth {{ password }}
sentinel_settings:
  - bind {{ inner_address }} 127.0.0.1
  - requirepass {{ password }}
sentinel_master_settings:
  - auth-pass {{ master_name }} {{ password }}
node_cli_options: [--no-auth-warning, -a, "{{ password }}"]
sentinel_cli_options: "{{ node_cli_options }}"
