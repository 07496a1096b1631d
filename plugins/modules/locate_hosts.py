#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: find out which hosts of the inventory belong to a deployment."""

from __future__ import annotations

DOCUMENTATION = r"""
module: locate_hosts
short_description: '[INTERNAL] Find out which hosts of the inventory belong to a deployment'
version_added: 1.0.0
description:
  - The playbooks use it if the inventory does not show that a host of C(--limit) is a node or a Sentinel. It asks only
    Sentinels.
  - Without O(addresses) it contacts no server, and shows only that its host can run the modules.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.attributes
options:
  addresses:
    description:
      - The names and addresses of the hosts.
    type: list
    elements: str
    default: []
  master_name:
    description:
      - The master whose servers count. By default, all do.
    type: str
"""

EXAMPLES = r"""
- name: Find out whether a host has a server
  redis_ha.sentinel.locate_hosts:
    sentinels: ["192.0.2.11:26379"]
    addresses: [redis-a, 192.0.2.21]
"""

RETURN = r"""
found:
  description: Whether one of the addresses has a node or a Sentinel.
  returned: success
  type: bool
servers:
  description: The servers on these hosts, each with its C(role), C(host) and C(port), and the addresses by which it was
    C(asked) for.
  returned: success
  type: list
  elements: dict
server_hosts:
  description: The hosts of all servers that the Sentinels list.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_names import locate_hosts
from ..module_utils._client.pool import ConnectionPool


def run(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Ask the Sentinels which of the given hosts run a server of their deployment, and return the module's result."""
    servers, server_hosts = locate_hosts(pool, module.params["addresses"], module.params["master_name"] or "")
    return {"changed": False, "found": bool(servers), "servers": servers, "server_hosts": server_hosts}


def main() -> None:
    """Entry point."""
    run_module({"addresses": {"type": "list", "elements": "str", "default": []}, "master_name": {"type": "str"}}, run)


if __name__ == "__main__":
    main()
