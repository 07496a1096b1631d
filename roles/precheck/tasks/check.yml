# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Ask every Sentinel and every node of {{ __precheck_options.master_name | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.health_check:
    master_name: "{{ __precheck_options.master_name }}"
    phase: before
    min_sentinels: "{{ __precheck_options.min_sentinels | default(omit, true) }}"
    min_fit_replicas: "{{ __precheck_options.min_fit_replicas }}"
    max_lag_bytes: "{{ __precheck_options.max_lag_bytes }}"
    max_info_age: "{{ __precheck_options.max_info_age }}"
    max_link_silence: "{{ __precheck_options.max_link_silence }}"
    patience: "{{ __precheck_options.patience }}"
    check_config_writable: "{{ __precheck_options.check_config_writable }}"
  delegate_to: "{{ precheck_delegate_to }}"
  become: false
  vars:
    ansible_python_interpreter: "{{ precheck_python_interpreter }}"
  register: precheck_result

- name: Show what was found
  redis_ha.sentinel.say:
    lines: "{{ [] if __precheck_failed else precheck_result.checks | redis_ha.sentinel.check_lines(__precheck_waivers) }}"
    failure: |-
      {% if __precheck_failed %}
      {{ __precheck_options.master_name }} is not fit to be moved: {{ __precheck_failed | length }} of {{ precheck_result.checks | length }} checks failed.
      {% for line in __precheck_failed | redis_ha.sentinel.check_lines %}
      {{ line }}
      {% endfor %}
      {% endif %}
