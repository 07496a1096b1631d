# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The options as the first task has read them.
__precheck_options: "{{ __precheck_guard.options }}"
