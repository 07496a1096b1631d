# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 10
    load_pause_ms: 25
    load_for_s: 600
nat:
  hosts:
    nat-1:
    nat-2:
    nat-3:
