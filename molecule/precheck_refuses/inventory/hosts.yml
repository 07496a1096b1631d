# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Four deployments, so that four states are tested in parallel. group_vars has the states of each deployment.
---
all:
  vars:
    scenario_number: 12
far:
  hosts:
    far-1:
    far-2:
    far-3:
disk:
  hosts:
    disk-1:
    disk-2:
    disk-3:
unresolved:
  hosts:
    unresolved-1:
    unresolved-2:
    unresolved-3:
lost:
  hosts:
    lost-1:
    lost-2:
    lost-3:
