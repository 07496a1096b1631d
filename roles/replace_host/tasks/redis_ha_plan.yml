# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Plan the replacement
  redis_ha.sentinel.replace_host_info:
    old_host: "{{ __replace_host_options.old }}"
    new_host: "{{ __replace_host_options.new }}"
    ports: "{{ __replace_host_options.ports }}"
    accept_loss: "{{ __replace_host_options.accept_loss }}"
    waivers: "{{ __replace_host_options.waivers }}"
    rewrite_config: "{{ __replace_host_options.rewrite_config }}"
    not_after: "{{ __replace_host_options.not_after | default(omit, true) }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  register: replace_host_plan
  # The next task stops the role without telling the cause, except after a prompt.
  failed_when: replace_host_plan is failed and (__window_confirmed | length > 0 or not replace_host_plan.error | default(none))
