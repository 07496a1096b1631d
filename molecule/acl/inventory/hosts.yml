# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 7
acl:
  hosts:
    acl-1:
    acl-2:
    acl-3:
