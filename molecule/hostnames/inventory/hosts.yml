# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 9
    load_pause_ms: 25
    load_for_s: 600
names:
  hosts:
    names-1:
    names-2:
    names-3:
mixed:
  hosts:
    mixed-1:
    mixed-2:
    mixed-3:
resolved:
  hosts:
    resolved-1:
    resolved-2:
    resolved-3:
