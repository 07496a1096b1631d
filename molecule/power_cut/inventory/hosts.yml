# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 3
power:
  hosts:
    # Each host saves for the last time when it has so many keys.
    power-1: {saved_keys: 100}
    power-2: {saved_keys: 200}
    power-3: {saved_keys: 300}
