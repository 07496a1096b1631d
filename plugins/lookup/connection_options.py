# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup plugin: the options of the connection, from the variables of the roles."""

from __future__ import annotations

DOCUMENTATION = r"""
name: connection_options
short_description: '[INTERNAL] The options of the connection, from the variables of the roles'
version_added: 0.1.0
description:
  - Reads C(redis_ha_sentinels), C(redis_ha_tls) and the other variables of the connection, for C(module_defaults).
  - Leaves out a variable that is not set or is empty, so that the module reads the environment or takes its default.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
notes:
  - The result has the passwords. Do not show, register or export it.
"""

EXAMPLES = r"""
- name: Reach the servers as the roles do
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  block:
    - name: Ask every Sentinel and every node
      redis_ha.sentinel.topology_info:
"""

RETURN = r"""
_raw:
  description: One dictionary, with the options by the names that the modules use.
  type: list
  elements: dict
"""

from typing import Any

from ansible.errors import AnsibleUndefinedVariable
from ansible.plugins.lookup import LookupBase

from ..module_utils._ansible.connection_options import OPTIONS
from ..plugin_utils._guard.variables import evaluate


class LookupModule(LookupBase):
    """Collects the variables of the connection."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """The options that are set."""
        del terms, options
        found = {}
        for name, option in OPTIONS.items():
            value = self._value((variables or {}).get(f"redis_ha_{name}"))
            if value or not (value is None or option.can_be_empty):
                # YAML reads a password such as 4711 or 2024-01-31 as a number or a date.
                found[name] = str(value) if option.type in ("str", "path") else value
        return [found]

    def _value(self, raw: Any) -> Any:
        try:
            return evaluate(self._templar, raw)
        except AnsibleUndefinedVariable:
            # The action plugin guard refuses such a variable, with a message that shows no secret.
            return None
