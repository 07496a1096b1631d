# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
recover_master_name: "{{ redis_ha_master_name | default('') }}"
recover_nodes: []
recover_target: ""
recover_keep_diverged: false
recover_plan_only: false
recover_accept_loss: false
recover_min_sentinels: "{{ redis_ha_min_sentinels | default(0) }}"
recover_timeout: 120.0
recover_rewrite_config: "{{ redis_ha_rewrite_config | default(true) }}"
recover_confirm: false
recover_history_file: ""
recover_report: true
recover_set_stats: true
recover_delegate_to: "{{ redis_ha_delegate_to | default('localhost') }}"
recover_run_once: "{{ redis_ha_run_once | default(true) }}"
recover_python_interpreter: "{{ redis_ha_python_interpreter | default('') }}"
