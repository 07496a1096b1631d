# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: fleet_entry
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] What one deployment of a fleet exports'
  description:
    - Serves the role P(redis_ha.sentinel.fleet#role). Takes what a role left on one deployment, and makes of it a row for each master.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - What was done, and what the roles left.
      type: dict
      required: true

EXAMPLES: |
  - name: Show what is exported, and by which variable
    ansible.builtin.debug:
      msg: "{{ seen | redis_ha.sentinel.fleet_entry }}"

RETURN:
  _value:
    description: The C(entry), and in C(handed_on_as) the name of the variable by which it is exported to a later job.
    type: dict
