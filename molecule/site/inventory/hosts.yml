# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 4
site:
  children:
    prod:
      hosts:
        prod-[1:3]:
    stg:
      hosts:
        stg-[1:3]:
    # It gets its servers when it replaces a host.
    clients:
      hosts:
        stg-4:
