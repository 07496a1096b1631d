# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# As in failover.yml, for the options of a move that drain has, too.
drain_promotion: >-
  {{ promotion | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drain_promotion | default('auto')) }}
drain_accept_loss: >-
  {{ accept_loss | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drain_accept_loss | default(false)) }}
drain_not_after: >-
  {{ not_after | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drain_not_after | default('')) }}
drain_catch_up_timeout: >-
  {{ catch_up_timeout | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drain_catch_up_timeout | default(1.0)) }}
drain_confirm: >-
  {{ confirm | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drain_confirm | default(false)) }}
drain_history_file: >-
  {{ history_file | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drain_history_file | default('')) }}
drain_avoid: >-
  {{ avoid | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drain_avoid | default([])) }}
drain_prefer: >-
  {{ prefer | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].drain_prefer | default([])) }}
