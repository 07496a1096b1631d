# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 5
fleet:
  children:
    drain:
      hosts:
        drain-1:
        drain-2:
        drain-3:
masters:
  hosts:
    cart: {node_port: 6381, begins_on: drain-1}
    jobs: {node_port: 6382, begins_on: drain-1}
    shop: {node_port: 6383, begins_on: drain-2}
    user: {node_port: 6384, begins_on: drain-3}
