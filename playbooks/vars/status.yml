# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# As in options.yml, for the option that only status has.
redis_ha_fail_on: >-
  {{ fail_on | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_fail_on | default('never')) }}
