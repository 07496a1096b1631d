# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: check_lines
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: Format the result of health_check as lines of text
  description:
    - Formats the checks that M(redis_ha.sentinel.health_check) returns as lines of text. Failed checks come first, each
      with its remedy.
  positional: _input
  options:
    _input:
      description:
        - RV(redis_ha.sentinel.health_check#module:checks) of M(redis_ha.sentinel.health_check).
      type: list
      elements: dict
      required: true
    waivers:
      description:
        - Names of checks whose failure is accepted. They are shown as waived.
      type: list
      elements: str
      default: []

EXAMPLES: |
  - name: Show the checks
    ansible.builtin.debug:
      msg: "{{ before.checks | redis_ha.sentinel.check_lines }}"

RETURN:
  _value:
    description: The lines.
    type: list
    elements: str
