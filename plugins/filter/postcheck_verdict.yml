# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: postcheck_verdict
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] Whether the post-check has passed'
  description:
    - Serves the role P(redis_ha.sentinel.postcheck#role).
  positional: _input, options, wait, marker
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - The result of M(redis_ha.sentinel.health_check).
      type: dict
      required: true
    options:
      description:
        - The options of the role.
      type: dict
      required: true
    wait:
      description:
        - The result of M(redis_ha.sentinel.wait_for_replicas).
      type: dict
      required: true
    marker:
      description:
        - The result of M(redis_ha.sentinel.replication_marker).
      type: dict
      required: true

EXAMPLES: |
  - name: Show the value
    ansible.builtin.debug:
      msg: "{{ health | redis_ha.sentinel.postcheck_verdict(options, wait, marker) }}"

RETURN:
  _value:
    description: The C(lines) to show, and the message of the C(failure), which is empty if there is none.
    type: dict
