# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 6
tls:
  hosts:
    tls-1:
    tls-2:
    tls-3:
