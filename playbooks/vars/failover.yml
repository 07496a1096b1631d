# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# As in options.yml, for options that only failover has. Ansible reserves the names "strategy" and "timeout". For these two options
# the playbook takes the names of the role, failover_strategy and failover_timeout.
failover_target: >-
  {{ target | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_target | default('')) }}
failover_avoid: >-
  {{ avoid | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_avoid | default([])) }}
failover_prefer: >-
  {{ prefer | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_prefer | default([])) }}
failover_expected_master: >-
  {{ expected_master | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_expected_master | default('')) }}
failover_promotion: >-
  {{ promotion | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_promotion | default('auto')) }}
failover_accept_loss: >-
  {{ accept_loss | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_accept_loss | default(false)) }}
failover_not_after: >-
  {{ not_after | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_not_after | default('')) }}
failover_catch_up_timeout: >-
  {{ catch_up_timeout | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_catch_up_timeout | default(1.0)) }}
failover_confirm: >-
  {{ confirm | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_confirm | default(false)) }}
failover_history_file: >-
  {{ history_file | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_history_file | default('')) }}
failover_align: >-
  {{ align | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].failover_align | default(true)) }}
