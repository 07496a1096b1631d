# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
failover_master_name: "{{ redis_ha_master_name | default('') }}"
failover_target: ""
failover_avoid: []
failover_expected_master: ""
failover_not_after: ""
failover_save_roles: false
failover_precheck: true
failover_postcheck: true
failover_report: true
failover_set_stats: true
failover_prefer: []
failover_strategy: "auto"
failover_promotion: "auto"
failover_accept_loss: false
failover_min_sentinels: "{{ redis_ha_min_sentinels | default(0) }}"
failover_max_lag_bytes: "{{ redis_ha_max_lag_bytes | default(10485760) }}"
failover_catch_up_timeout: 1.0
failover_timeout: 120.0
failover_waivers: []
failover_rewrite_config: "{{ redis_ha_rewrite_config | default(true) }}"
failover_disconnect_clients: "{{ redis_ha_disconnect_clients | default('auto') }}"
failover_client_libraries: "{{ redis_ha_client_libraries | default([]) }}"
failover_confirm: false
failover_before_tasks: ""
failover_after_tasks: ""
failover_failure_tasks: ""
failover_history_file: ""
failover_delegate_to: "{{ redis_ha_delegate_to | default('localhost') }}"
failover_run_once: "{{ redis_ha_run_once | default(true) }}"
failover_python_interpreter: "{{ redis_ha_python_interpreter | default('') }}"
