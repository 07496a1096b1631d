# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The options as the first task has read them.
__postcheck_options: "{{ __postcheck_guard.options }}"
__postcheck_waivers: "{{ __postcheck_options.waivers }}"
__postcheck_excused: "{{ __postcheck_options.excused + __postcheck_were_down | default([]) }}"

# If the wait was left out, it counts as successful.
__postcheck_settled: "{{ postcheck_wait.settled | default(true) }}"

# The wait and the marker are checks like the others, and can be waived like them.
__postcheck_checks: "{{ postcheck_wait.unsettled | default([]) + __postcheck_marker_checks + postcheck_result.checks }}"
__postcheck_marker_checks: >-
  {{ [] if postcheck_marker_result is skipped else
     [{'name': 'marker',
       'status': 'critical' if postcheck_marker_result.error | default('module_failed') else 'ok',
       'detail': postcheck_marker_result.msg | default('it is not known why') if postcheck_marker_result.error | default('module_failed')
                 else 'a write on the master has arrived on every replica',
       'remedy': ''}] }}
__postcheck_left: "{{ __postcheck_checks | selectattr('status', 'equalto', 'critical') | rejectattr('name', 'in', __postcheck_waivers) | list }}"
