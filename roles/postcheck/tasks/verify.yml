# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: See a write arrive on every replica of {{ __postcheck_options.master_name | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.replication_marker:
    master_name: "{{ __postcheck_options.master_name }}"
    key_prefix: "{{ __postcheck_options.marker_key_prefix }}"
    ttl: "{{ __postcheck_options.marker_ttl }}"
    excused: "{{ __postcheck_excused }}"
    timeout: "{{ __postcheck_options.marker_timeout }}"
  delegate_to: "{{ postcheck_delegate_to }}"
  become: false
  vars:
    ansible_python_interpreter: "{{ postcheck_python_interpreter }}"
  ignore_unreachable: true # The role that called this one reports on it.
  register: postcheck_marker_result
  failed_when: false
  when:
    - __postcheck_options.marker
    - __postcheck_settled

- name: Ask again every Sentinel and every node of {{ __postcheck_options.master_name | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.health_check:
    master_name: "{{ __postcheck_options.master_name }}"
    phase: after
    baseline: "{{ postcheck_baseline | default(omit, true) }}"
    min_sentinels: "{{ __postcheck_options.min_sentinels | default(omit, true) }}"
    max_lag_bytes: "{{ __postcheck_options.max_lag_bytes }}"
    max_link_silence: "{{ __postcheck_options.max_link_silence }}"
    # If a replica has not come during the long wait before, a few more seconds do not help.
    patience: "{{ __postcheck_options.patience if __postcheck_settled else 0.0 }}"
    check_config_writable: "{{ __postcheck_options.check_config_writable }}"
  delegate_to: "{{ postcheck_delegate_to }}"
  become: false
  vars:
    ansible_python_interpreter: "{{ postcheck_python_interpreter }}"
  ignore_unreachable: true # The role that called this one reports on it.
  register: postcheck_result

- name: Show what was found
  redis_ha.sentinel.say:
    lines: "{{ [] if __postcheck_left else __postcheck_checks | redis_ha.sentinel.check_lines(__postcheck_waivers) }}"
    failure: |-
      {% if __postcheck_left %}
      {{ __postcheck_options.master_name }} is not as it should be, {{ __postcheck_left | length }} of {{ __postcheck_checks | length }} checks failed.
      {% for line in __postcheck_left | redis_ha.sentinel.check_lines %}
      {{ line }}
      {% endfor %}
      {% endif %}
