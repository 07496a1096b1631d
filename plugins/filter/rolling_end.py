# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the role rolling hands on when every host is done."""

from __future__ import annotations

DOCUMENTATION = r"""
name: rolling_end
author:
  - The redis_ha.sentinel authors (@redis-ha)
version_added: 0.1.0
short_description: '[INTERNAL] What the role rolling hands on when every host is done'
description:
  - Serves the role P(redis_ha.sentinel.rolling#role). Reads its state file.
positional: _input, now
extends_documentation_fragment:
  - redis_ha.sentinel.internal
options:
  now:
    description:
      - The time, in UTC.
    type: str
    required: true
  _input:
    description:
      - Text of the state file, or the dictionary that Ansible has made of it.
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Show which hosts are done
  ansible.builtin.debug:
    msg: "{{ (text | redis_ha.sentinel.rolling_end(now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ'))).done }}"
"""

RETURN = r"""
_value:
  description: What is in it.
  type: dict
"""

from typing import Any, Callable

from ..plugin_utils._roles.rolling.flow import end


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """The filters by their names."""
        return {"rolling_end": end}
