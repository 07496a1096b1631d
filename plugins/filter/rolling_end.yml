# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: rolling_end
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 0.1.0
  short_description: '[INTERNAL] What the role rolling exports when every host is done'
  description:
    - Serves the role P(redis_ha.sentinel.rolling#role). Reads its state file.
  positional: _input, now, has_failed
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    now:
      description:
        - The time, in UTC.
      type: str
      required: true
    has_failed:
      description:
        - Whether the failback has failed.
      type: bool
      default: false
    _input:
      description:
        - Text of the state file, or the dictionary that Ansible has made of it.
      type: raw
      required: true

EXAMPLES: |
  - name: Show which hosts are done
    ansible.builtin.debug:
      msg: "{{ (text | redis_ha.sentinel.rolling_end(now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ'))).done }}"

RETURN:
  _value:
    description: What is in it.
    type: dict
