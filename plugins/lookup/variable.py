# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup plugin: a variable of a role, by whichever name it was given."""

from __future__ import annotations

DOCUMENTATION = r"""
name: variable
short_description: '[INTERNAL] A variable of a role, by whichever name it was given'
version_added: 1.0.0
description:
  - The playbooks define the variables of the roles with it, so that hooks and templates can read an option that was
    given by its short name.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
options:
  _terms:
    description:
      - The names of the variables.
    type: list
    elements: str
    required: true
  borrowed:
    description:
      - With this, the term is a variable of C(localhost) that the host lacks. It is evaluated with the variables of the
        task.
      - The numbers are the positions that lead to the part of it that is wanted. Nothing is returned if that is
        undefined.
    type: list
    elements: int
"""

EXAMPLES = r"""
- name: Show the hosts to leave
  ansible.builtin.debug:
    msg: "{{ lookup('redis_ha.sentinel.variable', 'failover_avoid') }}"
"""

RETURN = r"""
_raw:
  description: The value of each variable as it was given, or its default.
  type: list
  elements: raw
"""

import os
from typing import Any

from ansible.errors import AnsibleLookupError, AnsibleUndefinedVariable
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._guard.play_vars import part_at
from ..plugin_utils._guard.resolver import OptionError, resolver_of
from ..plugin_utils._guard.variables import Variables, evaluate


class LookupModule(LookupBase):
    """Looks up a role's variable under its full name (``failover_target``) or its short name (``target``)."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """Return the value or the default of each variable in ``terms``, whether set by its full or its short name.

        With ``borrowed``, a list of indexes, return that nested element of a variable inherited from localhost; the
        result is empty if it is undefined.
        """
        found = Variables(self._templar, variables)
        if "borrowed" in options:
            try:
                return [evaluate(self._templar, part_at(found.in_inventory(str(terms[0])), options["borrowed"]))]
            except AnsibleUndefinedVariable:
                return []
        try:
            resolver = resolver_of(found)
            return [resolver.or_default(str(name), os.environ) for name in terms]
        except OptionError as error:
            raise AnsibleLookupError(str(error)) from None
