# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup plugin: the variables that a host takes from the one that has run a role for it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: handed_on
short_description: '[INTERNAL] The variables that a host takes from the one that has run a role for it'
version_added: 1.2.0
description:
  - These are the results of the role, and what its hooks have set or registered.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
options:
  _terms:
    description:
      - V(names) or V(values). Both come in the same order.
      - With the further term V(for_some), the variables that only some hosts take, because a hook has given the others
        values of their own. Each name then comes as a pair of host and name.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Show what this host takes
  ansible.builtin.debug:
    msg: "{{ query('redis_ha.sentinel.handed_on', 'names') }}"
"""

RETURN = r"""
_raw:
  description: The names or the values.
  type: list
  elements: raw
"""

import contextlib
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._guard.delegated_facts import fact_targets
from ..plugin_utils._guard.hook_variables import note_changes, set_by_hooks, set_for_some
from ..plugin_utils._guard.variables import evaluate
from ..plugin_utils._roles import task_files
from ..plugin_utils._roles.batch import result_source_host, results


class LookupModule(LookupBase):
    """Reads the results and hook variables of the host that ran a role on behalf of this one."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """Return the values of the variables to copy from the host that ran the role on behalf of this one.

        With the term ``names``, return their names in the same order.
        """
        del options
        batch = variables["__window_batch"]
        if batch["has_hooks"] and "for_some" in terms:
            note_changes(variables)
        leader = result_source_host(batch, variables["inventory_hostname"])
        if not leader:
            return []
        playbooks = context.CLIARGS.get("args") or ()
        hooks = task_files.find(batch["hooks"][leader], batch["role"], variables["ansible_search_path"], playbooks)
        targets = fact_targets(self._loader, hooks["files"].values())
        of_hooks = set_by_hooks(variables, leader, targets) if batch["has_hooks"] else {}
        found: dict[Any, Any] = {}
        if "for_some" in terms:
            rows = set_for_some(variables, leader, targets) if batch["has_hooks"] else []
            unevaluated: dict[Any, Any] = {(host, name): raw for host, name, raw in rows}
        else:
            found, unevaluated = results(batch, variables["hostvars"].raw_get(leader)), of_hooks
        templar = self._templar.copy_with_new_env(available_variables={**variables, **of_hooks})
        for key, raw in unevaluated.items():
            # A file of include_vars may have a template that no task uses.
            with contextlib.suppress(AnsibleError):
                found[key] = evaluate(templar, raw)
        if "names" in terms:
            return [list(key) if isinstance(key, tuple) else key for key in found]
        return list(found.values())
