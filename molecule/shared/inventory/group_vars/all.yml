# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# A host of a scenario is a container. Its name is that of its deployment and a number: `tls-1` belongs to the group `tls`.
---
# .config/molecule/config.yml sets run, network_prefix and third_octet.
run_label: redis-ha-sentinel.run
network: "{{ run }}"
# This machine has the first address of the network. There the hosts see the controller.
controller_address: "{{ network_prefix }}.{{ third_octet }}.1"

deployment: "{{ inventory_hostname | regex_replace('-[0-9]+$') }}"
container: "{{ run }}-{{ inventory_hostname }}"
image: redis-7.0
# Each scenario has a number of its own, from 0 to 31, and with it addresses of its own.
address: "{{ network_prefix }}.{{ third_octet | int + scenario_number | int }}.{{ (groups['all'] | sort).index(inventory_hostname) + 11 }}"
container_networks:
  - name: "{{ network }}"
    ipv4_address: "{{ address }}"
    aliases: ["{{ inventory_hostname }}"]
# A host that is 198.18.x.y outside is 198.19.x.y inside, and the other way round. The inner network cannot be in the block of the run, because the
# network that the scenarios share fills it. Runs take the blocks of 198.18.0.0/16 first. If so many run at once that the block of one holds the inner
# network of another, the engine refuses to make the second of the two networks. So two runs never share one.
inner_network: "{{ run }}-inner-{{ scenario_number }}"
inner_address: "{{ address | regex_replace('^198[.]1[89][.]', inner_prefix) }}"
inner_prefix: 198.{{ 37 - network_prefix.split('.')[1] | int }}.
# File systems in memory, as docker run --tmpfs takes them.
container_tmpfs: []

ansible_connection: community.docker.docker
# Ansible fills this in for the host that a task belongs to, also if the task is delegated. So a host that gets delegated tasks needs its own value.
ansible_host: "{{ container }}"
ansible_python_interpreter: /usr/bin/python3

load_program: "{{ ansible_playbook_python }} {{ lookup('ansible.builtin.env', 'LAB_ROOT') | quote }}/tests/lab/clients/write_load.py"

# Servers: one node and one Sentinel on each host. The first host of a deployment begins as the master.
master_name: mymaster
node_name: node
node_port: 6379
sentinel_port: 26379
first_host: "{{ groups[deployment] | sort | first }}"
# How the nodes and the Sentinels of a deployment know each other: by address, unless a scenario says otherwise.
node_host: "{{ address }}"
first_node_host: "{{ hostvars[first_host].node_host }}"
down_after_ms: 5000
sentinel_failover_timeout_ms: 60000
# The masters that the Sentinels watch, each with name, host and port.
monitored: [["{{ master_name }}", "{{ first_node_host }}", "{{ node_port }}"]]
quorum: "{{ groups[deployment] | length // 2 + 1 }}"
# Further lines of the configuration files.
node_settings: []
sentinel_settings: []
# Options that redis-cli needs to get access.
node_cli_options: []
sentinel_cli_options: []
node_cli: "{{ ['redis-cli', '-p', node_port | string] + node_cli_options }}"
sentinel_cli: "{{ ['redis-cli', '-p', sentinel_port | string] + sentinel_cli_options }}"

# On a busy host the leading Sentinel may have promoted another replica beside that of the run. Then `lossless_reason` of the result has these words.
of_a_second_master: was a (master too|second master)

# Options for the modules: the Sentinels of a deployment, at the addresses where the controller reaches them.
deployment_hosts: "{{ groups[deployment] | sort }}"
sentinels: "{{ deployment_hosts | map('extract', hostvars, 'address') | map('regex_replace', '$', ':' ~ sentinel_port) }}"
nodes: "{{ deployment_hosts | map('extract', hostvars, 'address') | map('regex_replace', '$', ':' ~ node_port) }}"
# The master that the collection's module has named in tasks/one_master.yml.
seen_master: "{{ hostvars[first_host].topology.masters[master_name].master }}"
# Options of the module beside sentinels and master_name: passwords, certificates, address_map.
access: {}

# The same for the roles.
redis_ha_sentinels: "{{ sentinels }}"
redis_ha_master_name: "{{ master_name }}"

# Without it, reports would be written into the checkout.
report_directory: "{{ lookup('ansible.builtin.env', 'LAB_RESULTS') }}/reports"
