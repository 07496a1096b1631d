# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# As in options.yml, for variables of the role move_back that the playbook takes by a shorter name.
move_back_confirm: >-
  {{ confirm | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].move_back_confirm | default(false)) }}
move_back_not_after: >-
  {{ not_after | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].move_back_not_after | default('')) }}
move_back_history_file: >-
  {{ history_file | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].move_back_history_file | default('')) }}
