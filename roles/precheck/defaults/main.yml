# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
precheck_master_name: "{{ redis_ha_master_name | default('') }}"
precheck_min_fit_replicas: 1
precheck_max_lag_bytes: "{{ redis_ha_max_lag_bytes | default(10485760) }}"
precheck_min_sentinels: "{{ redis_ha_min_sentinels | default(0) }}"
precheck_max_info_age: 30.0
precheck_max_link_silence: 30.0
precheck_strategy: "auto"
precheck_patience: 3.0
precheck_check_config_writable: false
precheck_waivers: []
precheck_delegate_to: "{{ redis_ha_delegate_to | default('localhost') }}"
precheck_run_once: "{{ redis_ha_run_once | default(true) }}"
precheck_python_interpreter: "{{ redis_ha_python_interpreter | default('') }}"
