# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The text of the file that holds the history of moves."""

from __future__ import annotations

DOCUMENTATION = r"""
name: history_text
author:
  - The redis_ha.sentinel authors (@redis-ha)
version_added: 0.1.0
short_description: '[INTERNAL] The text of the file that holds a history of moves'
description:
  - Serves the playbook C(redis_ha.sentinel.history). Reads the file on the controller, or fails with the cause.
positional: _input
extends_documentation_fragment:
  - redis_ha.sentinel.internal
options:
  _input:
    description:
      - Path of the file. A relative one begins in the folder in which Ansible was started.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show what was moved
  ansible.builtin.debug:
    msg: "{{ '/var/log/redis-moves.jsonl' | redis_ha.sentinel.history_text | redis_ha.sentinel.history_lines }}"
"""

RETURN = r"""
_value:
  description: The text.
  type: str
"""

from typing import Callable

from ansible.errors import AnsibleFilterError

from ..plugin_utils._roles.history_file import read_text


def history_text(path: str) -> str:
    """The text of the file."""
    try:
        return read_text(str(path or ""))
    except ValueError as error:
        raise AnsibleFilterError(f"The history cannot be shown: {error}") from None


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by their names."""
        return {"history_text": history_text}
