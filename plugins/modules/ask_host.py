#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: ask a host what runs its servers, or why they are not back."""

DOCUMENTATION = r"""
module: ask_host
short_description: '[INTERNAL] Ask a host what runs its servers, or why they are not back'
version_added: 3.0.0
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.internal
  - redis_ha.sentinel.attributes
description:
  - Serves the roles P(redis_ha.sentinel.rolling#role) and P(redis_ha.sentinel.drill#role). It changes nothing without
    O(keep), and needs only Python 3.6.
options:
  look:
    description:
      - Asks for the units and containers of the servers that report these C(pids), and for further C(services).
      - Also asks for the packages of the servers whose PIDs are in C(programs), for those of the same source as the
        C(owners), and for further C(packages). Each of these keys has a list of strings.
      - With a true C(edits), also asks which of those units have changed since they started.
    type: dict
  why:
    description:
      - Asks how the C(servers) stand, and what they have logged in the last C(age_s) seconds.
    type: dict
  keep:
    description:
      - Copies the dump C(file) of the node with this C(pid), or in this C(container), into the home folder, as C(name).
    type: dict
"""

EXAMPLES = r"""
- name: Find the unit of a server
  redis_ha.sentinel.ask_host:
    look: {pids: ["812"], services: [redis-server]}
"""

RETURN = r"""
facts:
  description: What the host has.
  returned: without O(why) and O(keep)
  type: dict
seen:
  description: What the host shows about each server, without secrets.
  returned: with O(why)
  type: list
  elements: dict
kept:
  description: The path of the C(copy), or the C(fault).
  returned: with O(keep)
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._host.machine import Machine


def main() -> None:
    """Entry point."""
    module = AnsibleModule({name: {"type": "dict"} for name in ("look", "why", "keep")}, supports_check_mode=True)
    machine = Machine(module.run_command)
    # Python compiles these files at each start, so it loads only those of the question.
    if module.params["why"]:
        from ..module_utils._host.why import why

        module.exit_json(changed=False, seen=why(machine, **module.params["why"]))
    elif module.params["keep"]:
        from ..module_utils._host.dumps import keep_dump

        kept = {} if module.check_mode else keep_dump(machine, **module.params["keep"])
        module.exit_json(changed="copy" in kept, kept=kept)
    else:
        from ..module_utils._host.look import look

        module.exit_json(changed=False, facts=look(machine, **(module.params["look"] or {})))


if __name__ == "__main__":
    main()
