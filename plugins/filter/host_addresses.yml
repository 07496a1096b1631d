# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
DOCUMENTATION:
  name: host_addresses
  author:
    - The redis_ha.sentinel authors (@redis-ha)
  version_added: 1.0.0
  short_description: '[INTERNAL] The addresses of each host of the inventory'
  description:
    - Serves the roles that have to know on which host of the inventory a server stands. Takes the variables of all
      hosts.
  positional: _input, servers
  extends_documentation_fragment:
    - redis_ha.sentinel.internal
  options:
    _input:
      description:
        - The variables of each host, by its name.
      type: dict
      required: true
    servers:
      description: If given, only the hosts that these C(host:port) name are returned.
      type: list
      elements: str
    shared:
      description:
        - A host that has a C(redis_ha_address) does not get an C(ansible_host) that is the address of another host.
          If V(true), only the C(ansible_host) of each such host is returned, if another host has it as any of its
          addresses, and its C(ansible_port) does not show a port forward.
      type: bool
      default: false

EXAMPLES: |
  - name: Show by which addresses each host is known
    ansible.builtin.debug:
      msg: "{{ hostvars | redis_ha.sentinel.host_addresses }}"

RETURN:
  _value:
    description: Names and addresses of each host, C(redis_ha_address) first, then C(ansible_host), then its name.
    type: dict
