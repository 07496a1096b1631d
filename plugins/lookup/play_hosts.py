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
  - Names C(localhost), or with C(--limit) the hosts that the first play of the playbook has chosen.
  - Fails if the limit matches no host. Ansible would skip the play, and report success.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
options:
  _terms:
    description:
      - With V(all), the hosts of the first play are named. V(found), V(hosts) and V(serial) give those of a rolling
        maintenance. V(ungrouped) gives the hosts that get variables from that group.
    type: list
    elements: str
  among:
    description:
      - The deployments of a fleet. Only whether the limit selects one of them is checked.
    type: list
    elements: str
"""

EXAMPLES = r"""
- name: Check the variables of the selected deployment
  hosts: "{{ query('redis_ha.sentinel.play_hosts') }}"
  tasks:
    - name: Check the variables
      redis_ha.sentinel.guard:
        playbook: status
"""

RETURN = r"""
_raw:
  description: Patterns for the hosts.
  type: list
  elements: str
"""

import importlib
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._common.bytecode import keep_bytecode
from ..plugin_utils._guard.limit import chosen_hosts, play_hosts, rolling_plan, tied_to_ungrouped

_PLUGINS = "ansible_collections.redis_ha.sentinel.plugins"


class LookupModule(LookupBase):
    """Chooses the hosts of a play according to ``--limit``."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """Return the host patterns for a play of our playbooks, according to ``--limit``.

        By default these are the hosts that the playbook's first play chose to represent the deployments. The term
        ``all`` gives every host from which that play may choose. The terms ``found``, ``hosts`` and ``serial`` give
        the play keywords for a rolling maintenance.
        """
        # This is the first code that a playbook runs in Ansible's own process, from which each task and module is forked.
        keep_bytecode(_PLUGINS)
        importlib.import_module(f"{_PLUGINS}.modules.health_check")
        if "ungrouped" in terms:
            return tied_to_ungrouped(variables)
        if terms and terms[0] in ("found", "hosts", "serial"):
            return rolling_plan(variables)[terms[0]]
        if (
            hosts := play_hosts(variables, options.get("among"))
            if "all" in terms
            else chosen_hosts(variables, self._templar)
        ):
            return hosts
        raise AnsibleLookupError(
            "No server was contacted: --limit selects no deployment. Name the inventory with -i, "
            "and one of its groups with --limit."
        )
