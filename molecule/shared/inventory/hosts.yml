# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  hosts: {}
# Hosts of applications: without servers.
clients:
  hosts: {}
# Hosts that carry a node of each of several masters, and a Sentinel that watches all of them.
fleet:
  hosts: {}
# The masters of the fleet. They are no hosts, but stand in the inventory so that a play can work on all of them in parallel.
masters:
  hosts: {}
