# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup plugin: the address of the current master."""

from __future__ import annotations

DOCUMENTATION = r"""
name: master
short_description: Look up the address of the current master
version_added: 1.0.0
description:
  - Asks the given Sentinels, and the others that they know, which node is the master. Returns the address that a
    majority of them reports.
  - Fails if no majority reports the same master, and lists each Sentinel's reply. A Sentinel that cannot be queried
    counts as disagreeing.
  - Queries only Sentinels, each time it is evaluated. If several tasks need the same result, store it with
    M(ansible.builtin.set_fact).
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.plugin
options:
  _terms:
    description: Names of masters in Sentinel.
    type: list
    elements: str
    required: true
  result:
    description:
      - V(address) gives each as C(host:port), an IPv6 address as C([address]:port).
      - V(parts) gives each as a dictionary with C(host) and C(port).
    type: str
    choices: [address, parts]
    default: address
notes:
  - A connection option that is set neither in the call nor in the environment is taken from its role variable, such as
    C(redis_ha_sentinel_password). These variables are not used if you name Sentinels other than C(redis_ha_sentinels).
  - The address is the one that Sentinel announces, which applications use. O(address_map) only says how the Sentinels
    are reached from here.
seealso:
  - plugin: redis_ha.sentinel.sentinel
    plugin_type: inventory
  - module: redis_ha.sentinel.topology_info
"""

EXAMPLES = r"""
- name: Tell the application where its cache is
  ansible.builtin.template:
    src: application.conf.j2
    dest: /etc/application.conf
    mode: "0644"
  vars:
    cache: "{{ lookup('redis_ha.sentinel.master', 'mymaster', sentinels=['192.0.2.11:26379', '192.0.2.12:26379'],
      result='parts') }}"

- name: Show two masters; the Sentinels and their password come from REDIS_SENTINELS and REDIS_SENTINEL_PASSWORD
  ansible.builtin.debug:
    msg: "{{ query('redis_ha.sentinel.master', 'shop', 'search') }}"
"""

RETURN = r"""
_raw:
  description: The address of each master, in the order of the names.
  type: list
  elements: raw
  sample: ["192.0.2.21:6379"]
"""

import os
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..module_utils._ansible.connection_options import CONNECTION, OPTIONS
from ..module_utils._client.snapshots import ask_sentinels
from ..module_utils._input.inventory_names import entries_in
from ..plugin_utils._guard.delegates import candidates
from ..plugin_utils._guard.inventory import CONTROLLER, Inventory
from ..plugin_utils._guard.resolver import OptionError, resolver_of
from ..plugin_utils._guard.variables import Variables
from ..plugin_utils._inventory.connect import open_connection_pool
from ..plugin_utils._inventory.majority import agreement


class LookupModule(LookupBase):
    """Looks up the current address of a master, as a majority of its Sentinels reports it."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """Return the address that a majority of the Sentinels reports for each master name in ``terms``.

        Raises:
            AnsibleError: No majority of the Sentinels reports one master, or an option cannot be used.
        """
        self.set_options(var_options=variables, direct=options)
        names = [str(term) for term in terms]
        if not names or not all(name.strip() for name in names):
            raise AnsibleError("Give the name under which Sentinel monitors the master, such as mymaster.")
        # Ansible would read an empty environment variable as the path of the current directory.
        given = {name: self.get_option(name) for name in CONNECTION if name in options}
        of_variables = self._of_variables(variables or {}, given)
        hosts = {entry.host for entry in entries_in(of_variables.get("sentinels", ""))}
        inventory = Inventory(variables).names(hosts, self._templar, self._display.warning) if hosts else None
        with open_connection_pool({**of_variables, **given}, inventory) as pool:
            views = ask_sentinels(pool, names)
            found = [agreement(name, views[name], pool.endpoint) for name in names]
        missing = [voted.reason for voted in found if voted.master is None]
        if missing:
            raise AnsibleError(" ".join(missing))
        parts = self.get_option("result") == "parts"
        return [voted.master.as_result() if parts else str(voted.master) for voted in found if voted.master]

    def _of_variables(self, variables: Mapping[str, Any], given: Mapping[str, Any]) -> dict[str, Any]:
        """Return the connection options from ``redis_ha_*`` variables that are not in ``given`` or the environment.

        The result is empty if the caller names Sentinels, and the variables are meant for other Sentinels or for a
        delegate host.
        """
        if "hostvars" not in variables:
            return {}
        exported = {
            name: value for name, option in OPTIONS.items() if (value := os.environ.get(option.environment or ""))
        }
        spoken = {**exported, **given}
        try:
            resolver = resolver_of(Variables(self._templar, variables))
            found = resolver.connection(os.environ)
            is_delegated = candidates(resolver, "") != [CONTROLLER]
        except OptionError as error:
            if spoken.get("sentinels"):
                return {}
            raise AnsibleError(f"{error}.") from None
        # Do not send these passwords to other Sentinels. And a delegate's TLS files do not exist on the controller.
        named, of_roles = (
            set(entries_in(options.get("sentinels") or "")) for options in (spoken, {**exported, **found})
        )
        if named and (is_delegated or not named & of_roles):
            return {}
        return {name: value for name, value in found.items() if name not in spoken}
