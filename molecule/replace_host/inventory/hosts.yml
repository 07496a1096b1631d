# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


---
all:
  vars:
    scenario_number: 15
fleet:
  children:
    worn:
      hosts:
        worn-1:
        worn-2:
        worn-3:
# Hosts of this group get a container, and no servers.
clients:
  children:
    fresh:
      hosts:
        fresh-1:
        fresh-2:
        fresh-3:
masters:
  hosts:
    cart: {node_port: 6381, begins_on: worn-1}
    jobs: {node_port: 6382, begins_on: worn-1}
    shop: {node_port: 6383, begins_on: worn-2}
    user: {node_port: 6384, begins_on: worn-3}
