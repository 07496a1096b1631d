# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__postcheck_options: "{{ __postcheck_guard.options }}"
__postcheck_excused: "{{ __postcheck_options.excused + __postcheck_were_down | default([]) }}"

# If the wait was left out, it counts as successful.
__postcheck_settled: "{{ postcheck_wait.settled | default(true) }}"
