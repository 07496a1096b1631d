# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 11
# Each case mostly waits. So four of them run in parallel, on four deployments.
east:
  hosts:
    east-1:
    east-2:
    east-3:
south:
  hosts:
    south-1:
    south-2:
    south-3:
west:
  hosts:
    west-1:
    west-2:
    west-3:
north:
  hosts:
    north-1:
    north-2:
    north-3:
clients:
  hosts:
    client-1:
