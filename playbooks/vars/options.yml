# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The playbooks take the options of the modules by the modules' own names, from a survey or from -e. An option that is not given
# there may stand in the inventory, by the name that the roles use. hostvars has the inventory but not this file, so no variable
# here refers to itself. A blank answer counts as not given. The first task of each role refuses a variable that is set but undefined.
redis_ha_master_name: >-
  {{ master_name | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_master_name | default('')) }}
redis_ha_min_sentinels: >-
  {{ min_sentinels | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_min_sentinels | default(0, true)) }}
redis_ha_max_lag_bytes: >-
  {{ max_lag_bytes | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_max_lag_bytes | default(10485760)) }}
redis_ha_waivers: >-
  {{ waivers | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_waivers | default([])) }}
redis_ha_rewrite_config: >-
  {{ rewrite_config | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_rewrite_config | default(true)) }}
# BEGIN generated: playbook variables. Edit plugins/module_utils/_ansible/connection_options.py, and run make generate.
redis_ha_sentinels: >-
  {{ sentinels | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_sentinels
     | default([])) }}
redis_ha_sentinel_username: >-
  {{ sentinel_username | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_sentinel_username
     | default('')) }}
redis_ha_sentinel_password: >-
  {{ sentinel_password | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_sentinel_password
     | default('')) }}
redis_ha_redis_username: >-
  {{ redis_username | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_redis_username
     | default('')) }}
redis_ha_redis_password: >-
  {{ redis_password | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_redis_password
     | default('')) }}
redis_ha_tls: >-
  {{ tls | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_tls
     | default(lookup('ansible.builtin.env', 'REDIS_TLS', default='false'))) }}
redis_ha_sentinel_tls: >-
  {{ sentinel_tls | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_sentinel_tls
     | default(lookup('ansible.builtin.env', 'REDIS_SENTINEL_TLS', default=redis_ha_tls))) }}
redis_ha_validate_certs: >-
  {{ validate_certs | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_validate_certs
     | default(lookup('ansible.builtin.env', 'REDIS_VALIDATE_CERTS', default='true'))) }}
redis_ha_ca_certs: >-
  {{ ca_certs | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_ca_certs
     | default('')) }}
redis_ha_client_cert_file: >-
  {{ client_cert_file | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_client_cert_file
     | default('')) }}
redis_ha_client_key_file: >-
  {{ client_key_file | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_client_key_file
     | default('')) }}
redis_ha_connect_timeout: >-
  {{ connect_timeout | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_connect_timeout
     | default(3.0)) }}
redis_ha_address_map: >-
  {{ address_map | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_address_map
     | default({})) }}
redis_ha_renamed_commands: >-
  {{ renamed_commands | default('')
     | redis_ha.sentinel.unless_blank(hostvars[inventory_hostname].redis_ha_renamed_commands
     | default({})) }}
# END generated
