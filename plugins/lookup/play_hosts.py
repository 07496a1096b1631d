# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup plugin: the hosts whose variables a playbook uses."""

from __future__ import annotations

DOCUMENTATION = r"""
name: play_hosts
short_description: '[INTERNAL] The hosts whose variables a playbook uses'
version_added: 1.0.0
description:
  - Names C(localhost), or with C(--limit) one host of the selected deployment. That host gets the variables of C(localhost) that it lacks.
  - Fails if the limit matches no host. Ansible would skip the play, and report success.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
options:
  _terms:
    description:
      - The name of the playbook. For C(fleet), the pattern of its hosts follows.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Check the variables of the selected deployment
  hosts: "{{ query('redis_ha.sentinel.play_hosts', 'status') }}"
  tasks:
    - name: Check the variables
      redis_ha.sentinel.guard:
        playbook: status
"""

RETURN = r"""
_raw:
  description: The names of the hosts.
  type: list
  elements: str
"""

from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._guard.limit import play_hosts


class LookupModule(LookupBase):
    """Chooses the hosts of a play according to ``--limit``."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """The hosts of the play."""
        del options
        if hosts := play_hosts(self._templar, variables, *map(str, terms)):
            return hosts
        raise AnsibleLookupError(
            "No server was contacted: --limit selects no deployment. Name the inventory with -i, and one of its groups with --limit."
        )
