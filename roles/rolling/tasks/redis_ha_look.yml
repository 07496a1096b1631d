# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Runs on each host before the first one goes down, and so has the variables and the login of the real run.
# The plan evaluates the result, also if the task has failed.
- name: Read the host's variables, and look at its services
  redis_ha.sentinel.rolling_steps:
    steps: [look]
  become: true
  check_mode: false # It only looks.
  register: __rolling_host
  ignore_errors: true
  ignore_unreachable: true
