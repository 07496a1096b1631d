# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: rolling_file
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] The file of tasks that maintains a host'
  description:
    - Serves the role P(redis_ha.sentinel.rolling#role). Leads from the name of a maintenance that comes with the role to its file, and from a relative name to
      the file below the folder in which Ansible was started.
  positional: _input
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - V(restart), V(reboot), V(upgrade), or a file.
      type: str
      required: true

EXAMPLES: |
  - name: Maintain
    ansible.builtin.include_tasks: "{{ rolling_maintenance_tasks | redis_ha.sentinel.rolling_file }}"

RETURN:
  _value:
    description: The file.
    type: str
