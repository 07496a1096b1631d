# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: task_files
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: '[INTERNAL] Find the task files of hooks'
  description:
    - Looks beside the play, in the current directory, and beside the playbook on the command line, but never in the
      collection.
  positional: _input, role, search_path
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - The options of a role.
      type: dict
      required: true
    role:
      description:
        - The name of the role.
      type: str
      required: true
    search_path:
      description:
        - The variable C(ansible_search_path).
      type: list
      elements: str
      required: true

EXAMPLES: |
  - name: Show the value
    ansible.builtin.debug:
      msg: "{{ options | redis_ha.sentinel.task_files('failover', ansible_search_path) }}"

RETURN:
  _value:
    description:
      - For each option, the path in C(files), in C(missing) a sentence if the file does not exist, and in C(rejected)
        one if Ansible cannot load it. C(warnings) lists the faults that may do no harm.
    type: dict
