# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup plugin: the host on which the next module of a role runs."""

from __future__ import annotations

DOCUMENTATION = r"""
name: delegate
short_description: '[INTERNAL] The host on which the next module of a role runs'
version_added: 1.0.0
description:
  - Chooses among the hosts of C(redis_ha_delegate_to), or of the role's own variable. Hosts that are maintained, or
    have failed in this run, come last.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
options:
  _terms:
    description:
      - With V(python), the host's Python interpreter is returned. Only the modules of other collections need to be
        told.
    type: list
    elements: str
"""

EXAMPLES = r"""
- name: Query the Sentinels and the nodes
  redis_ha.sentinel.topology_info:
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
"""

RETURN = r"""
_raw:
  description: The name of one host, or its Python.
  type: list
  elements: str
"""

from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._action.delegation import delegates_of, interpreter_of
from ..plugin_utils._guard.resolver import OptionError


class LookupModule(LookupBase):
    """Chooses the host for a task's ``delegate_to``."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """Return the preferred delegate host, or its Python interpreter with the term ``python``."""
        del options
        try:
            host = delegates_of(self._templar, variables)[0]
            return [(interpreter_of(host, self._templar, variables) or "auto") if "python" in terms else host]
        except OptionError as error:
            raise AnsibleLookupError(str(error)) from None
