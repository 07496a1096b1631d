# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__forget_options: "{{ __forget_guard.options }}"
__forget_error: "{{ forget_result if forget_result.error | default(none) else __forget_failure }}"
# The servers that the module has changed, or would change.
__forget_servers: "{{ forget_result.forgotten | default([]) | map(attribute='address') | unique }}"

# The option "window" of the action close_window.
__forget_window:
  role: forget
  plan: "{{ forget_result }}"
  title: Forget servers
  guard: "{{ __forget_guard }}"
  failure: "{{ __forget_error }}"
  summary: "{{ '' if __forget_error else forget_result.msg }}"
  notes: "{{ forget_result.notes | default([]) }}"
  changed: "{{ forget_result.changed | default(false) and not __forget_guard.check_mode }}"
  has_plan: "{{ __forget_servers | length > 0 }}"
  # Up to ansible-core 2.18, a null value is only preserved inside a larger expression.
  artifact: >-
    {{ {'changed': forget_result.changed | default(false), 'error': __forget_error.error | default(none),
        'forgotten': forget_result.forgotten | default([])} }}
