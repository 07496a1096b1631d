# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__postcheck_options: "{{ __postcheck_guard.options }}"
__postcheck_excused: "{{ __postcheck_options.excused + __postcheck_were_down | default([]) }}"

# If the wait was left out, it counts as successful.
__postcheck_settled: "{{ postcheck_wait.settled | default(true) }}"

# Fallback values for a play that skipped the role which calls this check. A real result takes precedence.
__postcheck_caller: "{{ __failover_guard }}"
# Before ansible-core 2.19, "is skipped" fails on an undefined value, even if the play reads this result with a default.
postcheck_result: "{{ __postcheck_caller if __postcheck_caller is defined and __postcheck_caller is skipped else undef() }}"
