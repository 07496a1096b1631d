# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__cordon_options: "{{ __cordon_guard.options }}"
__cordon_error: "{{ cordon_result if cordon_result.error | default(none) else __cordon_failure }}"
# The servers that the module has changed, or would change.
__cordon_servers: "{{ cordon_result.nodes | default([]) | selectattr('changed') | map(attribute='address') }}"

# The option "window" of the action close_window.
__cordon_window:
  role: cordon
  plan: "{{ cordon_result }}"
  title: Cordon
  guard: "{{ __cordon_guard }}"
  failure: "{{ __cordon_error }}"
  summary: "{{ '' if __cordon_error else cordon_result.msg }}"
  notes: "{{ cordon_result.notes | default([]) }}"
  changed: "{{ cordon_result.changed | default(false) and not __cordon_guard.check_mode }}"
  has_plan: "{{ __cordon_servers | length > 0 }}"
  # Up to ansible-core 2.18, a null value is only preserved inside a larger expression.
  artifact: >-
    {{ {'changed': cordon_result.changed | default(false), 'error': __cordon_error.error | default(none),
        'nodes': cordon_result.nodes | default([])} }}
