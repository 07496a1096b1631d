# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__precheck_options: "{{ __precheck_guard.options }}"

# Fallback values for a play that skipped the role which calls this check. A real result takes precedence.
__precheck_caller: "{{ __failover_guard | default(__drill_guard) }}"
# Before ansible-core 2.19, "is skipped" fails on an undefined value, even if the play reads this result with a default.
precheck_result: "{{ __precheck_caller if __precheck_caller is defined and __precheck_caller is skipped else undef() }}"
