# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: rolling_connection
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] The connection options for the plan of a rolling maintenance'
  description:
    - A run that resumes asks every Sentinel in the state file, because the named one may be stopped.
  positional: _input, state
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - The connection options.
      type: dict
      required: true
    state:
      description:
        - The text of the state file.
      type: raw
      required: true

EXAMPLES: |
  - name: Show the value
    ansible.builtin.debug:
      msg: "{{ ({} | redis_ha.sentinel.rolling_connection(text)).sentinels }}"

RETURN:
  _value:
    description: The connection options.
    type: dict
