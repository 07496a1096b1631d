# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
replace_host_ports: {}
replace_host_stop_sentinel_tasks: ""
replace_host_accept_loss: false
replace_host_not_after: ""
replace_host_timeout: 3600.0
replace_host_stall_timeout: 300.0
replace_host_move_strategy: "auto"
replace_host_promotion: "auto"
replace_host_move_accept_loss: false
replace_host_min_sentinels: "{{ redis_ha_min_sentinels | default(0) }}"
replace_host_max_lag_bytes: "{{ redis_ha_max_lag_bytes | default(10485760) }}"
replace_host_catch_up_timeout: 1.0
replace_host_move_timeout: 120.0
replace_host_waivers: []
replace_host_rewrite_config: "{{ redis_ha_rewrite_config | default(true) }}"
replace_host_disconnect_clients: "{{ redis_ha_disconnect_clients | default('auto') }}"
replace_host_client_libraries: "{{ redis_ha_client_libraries | default([]) }}"
replace_host_confirm: false
replace_host_history_file: ""
replace_host_report: true
replace_host_set_stats: true
replace_host_delegate_to: "{{ redis_ha_delegate_to | default('localhost') }}"
replace_host_run_once: "{{ redis_ha_run_once | default(true) }}"
replace_host_python_interpreter: "{{ redis_ha_python_interpreter | default('') }}"
