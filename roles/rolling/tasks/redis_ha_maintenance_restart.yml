# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Restart the services
  redis_ha.sentinel.rolling_steps:
    steps: [restart]
  become: true
  register: __rolling_restart
