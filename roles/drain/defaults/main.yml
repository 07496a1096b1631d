# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
drain_master_names: []
drain_targets: {}
drain_avoid: []
drain_max_parallel: 4
drain_stop_on_failure: false
drain_not_after: ""
drain_prefer: []
drain_strategy: "auto"
drain_promotion: "auto"
drain_accept_loss: false
drain_min_sentinels: "{{ redis_ha_min_sentinels | default(0) }}"
drain_max_lag_bytes: "{{ redis_ha_max_lag_bytes | default(10485760) }}"
drain_catch_up_timeout: 1.0
drain_timeout: 120.0
drain_waivers: []
drain_rewrite_config: "{{ redis_ha_rewrite_config | default(true) }}"
drain_disconnect_clients: "{{ redis_ha_disconnect_clients | default('auto') }}"
drain_client_libraries: "{{ redis_ha_client_libraries | default([]) }}"
drain_confirm: false
drain_history_file: ""
drain_report: true
drain_set_stats: true
drain_delegate_to: "{{ redis_ha_delegate_to | default('localhost') }}"
drain_run_once: "{{ redis_ha_run_once | default(true) }}"
drain_python_interpreter: "{{ redis_ha_python_interpreter | default('') }}"
