# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The options as the first task has read them.
__drain_options: "{{ __drain_guard.options }}"
# The filter decides what follows from the results of the module.
__drain_course: "{{ drain_plan | redis_ha.sentinel.drain_course(drain_result, __drain_after, __drain_options.stop_on_failure) }}"
