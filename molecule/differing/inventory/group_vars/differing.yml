# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# This is long, so that no server counts as down because the machine is busy.
down_after_ms: 20000
password: of-the-application
application_rules: on >{{ password }} ~* +@all
load_access:
  redis_username: application
  redis_password: "{{ password }}"
load_writers: 2
report_directory: "{{ lookup('ansible.builtin.env', 'LAB_RESULTS') }}/report-differing"
able_replica: "{{ nodes[2] }}"
