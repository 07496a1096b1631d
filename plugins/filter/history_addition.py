# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a run adds to the history of moves."""

from __future__ import annotations

DOCUMENTATION = r"""
name: history_addition
author:
  - The redis_ha.sentinel authors (@redis-ha)
version_added: 0.1.0
short_description: '[INTERNAL] What a run adds to the history of moves'
description:
  - Serves the role P(redis_ha.sentinel.failover#role). Makes the record of a run, as one line. If the file ends in a torn line, a line end comes first.
positional: master_name, path, run
extends_documentation_fragment:
  - redis_ha.sentinel.internal
options:
  _input:
    description:
      - What M(redis_ha.sentinel.failover) returned.
    type: dict
    required: true
  master_name:
    description:
      - Name of the master.
    type: str
    required: true
  path:
    description:
      - The file of the history, on the controller.
    type: str
    required: true
  run:
    description:
      - What the result does not tell, in C(report_files), C(by), C(job) and C(now).
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the record
  ansible.builtin.debug:
    msg: "{{ moved | redis_ha.sentinel.history_addition('mymaster', '/var/log/redis-moves.jsonl', {'by': 'ann'}) }}"
"""

RETURN = r"""
_value:
  description: The text to append, without its line end.
  type: str
"""

from collections.abc import Mapping
from typing import Any, Callable

from ..plugin_utils._roles.history import addition, record
from ..plugin_utils._roles.history_file import last_byte


def history_addition(result: Mapping[str, Any], master_name: str, path: str, run: Mapping[str, Any]) -> str:
    """The text to append to the file."""
    return addition(record(result, master_name, run), last_byte(path))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by their names."""
        return {"history_addition": history_addition}
