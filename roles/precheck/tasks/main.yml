# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables
  redis_ha.sentinel.guard:
    role: precheck
    playbook: "{{ redis_ha_playbook | default(false) }}"
  register: __precheck_guard
  run_once: "{{ precheck_run_once | redis_ha.sentinel.switch }}"

- name: Check the deployment
  module_defaults:
    group/redis_ha.sentinel.all:
      sentinels: "{{ redis_ha_sentinels | default(omit, true) }}"
      sentinel_username: "{{ redis_ha_sentinel_username | default(omit, true) }}"
      sentinel_password: "{{ redis_ha_sentinel_password | default(omit, true) }}"
      redis_username: "{{ redis_ha_redis_username | default(omit, true) }}"
      redis_password: "{{ redis_ha_redis_password | default(omit, true) }}"
      tls: "{{ redis_ha_tls | default(omit) }}"
      sentinel_tls: "{{ redis_ha_sentinel_tls | default(omit) }}"
      validate_certs: "{{ redis_ha_validate_certs | default(omit) }}"
      ca_certs: "{{ redis_ha_ca_certs | default(omit, true) }}"
      client_cert_file: "{{ redis_ha_client_cert_file | default(omit, true) }}"
      client_key_file: "{{ redis_ha_client_key_file | default(omit, true) }}"
      connect_timeout: "{{ redis_ha_connect_timeout | default(omit) }}"
      address_map: "{{ redis_ha_address_map | default(omit, true) }}"
      renamed_commands: "{{ redis_ha_renamed_commands | default(omit, true) }}"
  run_once: "{{ precheck_run_once | redis_ha.sentinel.switch }}"
  block:
    - name: Check
      ansible.builtin.import_tasks: check.yml
