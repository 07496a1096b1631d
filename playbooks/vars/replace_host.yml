# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# As in options.yml, for variables of the role replace_host that the playbook takes by a shorter name.
replace_host_confirm: >-
  {{ confirm | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].replace_host_confirm | default(false)) }}
replace_host_not_after: >-
  {{ not_after | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].replace_host_not_after | default('')) }}
replace_host_history_file: >-
  {{ history_file | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].replace_host_history_file | default('')) }}
