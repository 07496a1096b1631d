# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
ansible_connection: local
ansible_python_interpreter: "{{ ansible_playbook_python }}"
# The masters are those of the fleet.
deployment: "{{ groups['fleet'] | first | regex_replace('-[0-9]+$') }}"
master_name: "{{ inventory_hostname }}"
# A scenario says for each master on which host it begins (begins_on), and which port it has (node_port).
first_host: "{{ begins_on }}"
# Applications write to several masters at once. So there are fewer of them for each master, and they write more slowly.
load_writers: 2
load_pause_ms: 40
load_for_s: 1200
