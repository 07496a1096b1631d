# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup plugin: the options of the connection, from the variables of the roles."""

from __future__ import annotations

DOCUMENTATION = r"""
name: connection_options
short_description: '[INTERNAL] The options of the connection, from the variables of the roles'
version_added: 1.0.0
description:
  - Reads C(redis_ha_sentinels), C(redis_ha_tls) and the other variables of the connection, for C(module_defaults).
  - Leaves out a variable that is not set or is empty, so that the module reads the environment or takes its default.
  - Fails on a variable that is set but cannot be evaluated.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
options:
  _terms:
    description:
      - With V(secrets), the list of the passwords and renamed commands is returned.
    type: list
    elements: str
notes:
  - The result has the passwords. Do not show, register or export it.
"""

EXAMPLES = r"""
- name: Reach the servers as the roles do
  module_defaults:
    group/redis_ha.sentinel.all: "{{ lookup('redis_ha.sentinel.connection_options') }}"
  block:
    - name: Query the Sentinels and the nodes
      redis_ha.sentinel.topology_info:
"""

RETURN = r"""
_raw:
  description: One dictionary, with the options by the names that the modules use.
  type: list
  elements: dict
"""

import os
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._guard.resolver import OptionError, resolver_of, secrets_of
from ..plugin_utils._guard.variables import Variables


class LookupModule(LookupBase):
    """Builds the modules' options for connecting to Sentinel and Redis from the user's variables."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """Return the connection options as one dictionary, or with the term ``secrets`` the strings to mask."""
        del options
        try:
            resolver = resolver_of(Variables(self._templar, variables))
            connection = resolver.connection(os.environ)
            return secrets_of(connection, os.environ) if "secrets" in terms else [connection]
        except OptionError as error:
            raise AnsibleLookupError(str(error)) from None
