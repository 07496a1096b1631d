# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# A calling role passes values here that a blank survey answer would otherwise override.
__report_instead: {}
__report_user: "{{ awx_user_name | default(query('ansible.builtin.env', 'USER', 'LOGNAME') | select | first | default(''), true) }}"
__report_awx_job: >-
  {{ [awx_job_id | default(''), awx_job_template_name | default('')]
     | select | join(' ') }}
