# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
move_back_targets: {}
move_back_state_file: ""
move_back_max_parallel: 4
move_back_strategy: "auto"
move_back_promotion: "auto"
move_back_accept_loss: false
move_back_min_sentinels: "{{ redis_ha_min_sentinels | default(0) }}"
move_back_max_lag_bytes: "{{ redis_ha_max_lag_bytes | default(10485760) }}"
move_back_catch_up_timeout: 1.0
move_back_timeout: 120.0
move_back_waivers: []
move_back_rewrite_config: "{{ redis_ha_rewrite_config | default(true) }}"
move_back_disconnect_clients: "{{ redis_ha_disconnect_clients | default('auto') }}"
move_back_client_libraries: "{{ redis_ha_client_libraries | default([]) }}"
move_back_confirm: false
move_back_not_after: ""
move_back_history_file: ""
move_back_report: true
move_back_set_stats: true
move_back_delegate_to: "{{ redis_ha_delegate_to | default('localhost') }}"
move_back_run_once: "{{ redis_ha_run_once | default(true) }}"
move_back_python_interpreter: "{{ redis_ha_python_interpreter | default('') }}"
