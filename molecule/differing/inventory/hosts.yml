# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 14
differing:
  hosts:
    differing-1:
      node_settings: [appendonly yes, "user application {{ application_rules }}"]
    differing-2:
    differing-3:
      node_settings: [appendonly yes]
