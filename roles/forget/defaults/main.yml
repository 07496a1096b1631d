# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Generated. Edit meta/argument_specs.yml, and run make generate.
forget_servers: []
forget_dead_for: null
forget_master_name: "{{ redis_ha_master_name | default('') }}"
forget_timeout: 300.0
forget_not_after: ""
forget_confirm: false
forget_history_file: ""
forget_report: true
forget_set_stats: true
forget_delegate_to: "{{ redis_ha_delegate_to | default('localhost') }}"
forget_run_once: "{{ redis_ha_run_once | default(true) }}"
forget_python_interpreter: "{{ redis_ha_python_interpreter | default('') }}"
