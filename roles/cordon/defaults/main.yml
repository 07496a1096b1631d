# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
cordon_state: "present"
cordon_master_name: "{{ redis_ha_master_name | default('') }}"
cordon_rewrite_config: "{{ redis_ha_rewrite_config | default(true) }}"
cordon_timeout: 60.0
cordon_not_after: ""
cordon_confirm: false
cordon_history_file: ""
cordon_report: true
cordon_set_stats: true
cordon_delegate_to: "{{ redis_ha_delegate_to | default('localhost') }}"
cordon_run_once: "{{ redis_ha_run_once | default(true) }}"
cordon_python_interpreter: "{{ redis_ha_python_interpreter | default('') }}"
