# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__precheck_options: "{{ __precheck_guard.options }}"
