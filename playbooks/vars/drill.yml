# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# As in options.yml, for variables of the role drill that the playbook takes by a shorter name.
drill_allowed: >-
  {{ drill | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drill_allowed | default(false)) }}
drill_expected_master: >-
  {{ expected_master | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drill_expected_master | default('')) }}
drill_history_file: >-
  {{ history_file | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drill_history_file | default('')) }}
drill_confirm: >-
  {{ confirm | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drill_confirm | default(false)) }}
drill_not_after: >-
  {{ not_after | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drill_not_after | default('')) }}
