# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lookup plugin: the address of the current master."""

from __future__ import annotations

DOCUMENTATION = r"""
name: master
short_description: The address of the current master, as a majority of the Sentinels reports it
version_added: 1.0.0
description:
  - Queries the named Sentinels, and the other Sentinels that they know, which node is the master. Returns the address that a majority of all of them names.
  - Fails if no majority reports the same master, and lists each Sentinel's reply. A Sentinel that cannot be queried counts as disagreeing.
  - Queries only Sentinels, each time it is evaluated. If several tasks need the same result, store it with M(ansible.builtin.set_fact).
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
  - The address is the one that Sentinel announces, which applications use. O(address_map) only says how the Sentinels are reached from here.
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
    cache: "{{ lookup('redis_ha.sentinel.master', 'mymaster', sentinels=['192.0.2.11:26379', '192.0.2.12:26379'], result='parts') }}"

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

from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..module_utils._ansible.connection_options import CONNECTION
from ..module_utils._client.snapshots import ask_sentinels
from ..plugin_utils._inventory.connect import opened_fleet
from ..plugin_utils._inventory.majority import agreement


class LookupModule(LookupBase):
    """Asks the Sentinels, and returns what a majority of them says."""

    def run(self, terms: list[Any], variables: Any = None, **options: Any) -> list[Any]:
        """The address of each master.

        Raises:
            AnsibleError: No majority of the Sentinels reports one master, or an option cannot be used.
        """
        self.set_options(var_options=variables, direct=options)
        names = [str(term) for term in terms]
        if not names or not all(name.strip() for name in names):
            raise AnsibleError("Name a master, as Sentinel does.")
        # Ansible would read an empty environment variable as the path of the current directory.
        with opened_fleet({name: self.get_option(name) for name in CONNECTION if name in options}) as pool:
            views = ask_sentinels(pool, names)
            found = [agreement(name, views[name], pool.endpoint) for name in names]
        missing = [voted.reason for voted in found if voted.master is None]
        if missing:
            raise AnsibleError(" ".join(missing))
        parts = self.get_option("result") == "parts"
        return [voted.master.as_result() if parts else str(voted.master) for voted in found if voted.master]
