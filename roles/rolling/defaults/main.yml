# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
rolling_hosts: []
rolling_serial: 1
rolling_min_replicas: 1
rolling_maintenance_tasks: ""
rolling_before_tasks: ""
rolling_after_tasks: ""
rolling_failure_tasks: ""
rolling_give_back: false
rolling_state_file: "~/.redis_ha_rolling.json"
rolling_reboot_timeout: 600
rolling_max_parallel: 4
rolling_timeout: 3600.0
rolling_stall_timeout: 300.0
rolling_poll_interval: 2.0
rolling_postcheck: true
rolling_cordon: false
rolling_move_strategy: "auto"
rolling_promotion: "auto"
rolling_move_accept_loss: false
rolling_min_sentinels: "{{ redis_ha_min_sentinels | default(0) }}"
rolling_max_lag_bytes: "{{ redis_ha_max_lag_bytes | default(10485760) }}"
rolling_catch_up_timeout: 1.0
rolling_move_timeout: 120.0
rolling_waivers: []
rolling_rewrite_config: "{{ redis_ha_rewrite_config | default(true) }}"
rolling_disconnect_clients: "{{ redis_ha_disconnect_clients | default('auto') }}"
rolling_client_libraries: "{{ redis_ha_client_libraries | default([]) }}"
rolling_confirm: false
rolling_not_after: ""
rolling_history_file: ""
rolling_report: true
rolling_resume: false
rolling_resume_with_new_hosts: false
rolling_set_stats: true
rolling_delegate_to: "{{ redis_ha_delegate_to | default('localhost') }}"
rolling_python_interpreter: "{{ redis_ha_python_interpreter | default('') }}"
