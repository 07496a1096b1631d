# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of the connection options, which all modules that ask a server share."""

from __future__ import annotations


class ModuleDocFragment:
    """The options that say how a deployment is reached."""

    DOCUMENTATION = r"""
options:
  # BEGIN generated: module options. Edit plugins/module_utils/_ansible/connection_options.py, and run make generate.
  sentinels:
    description:
      - Sentinels to begin with, each as C(host:port) or C(host); a text separated by commas will do. One is enough, the others are discovered.
      - An IPv6 address is written C([address]:port). Commas, semicolons, blanks and line ends separate. C(host port), URLs such as
        C(redis+sentinel://one:26379,two:26379/mymaster), pairs, and mappings with C(host) and C(port) are read, too. A URL with a password is refused.
      - Here and in every other option that names a host or a server, a module also takes hosts and groups of the inventory.
      - All Sentinels that are known must answer, whichever are named here.
      - If not set, the environment variable E(REDIS_SENTINELS) is used.
    type: list
    elements: raw
    default: ["127.0.0.1:26379"]
  sentinel_username:
    description:
      - User name for the Sentinels. Sentinel knows user names since Redis 6.2; leave it out for a password alone.
      - If not set, the environment variable E(REDIS_SENTINEL_USERNAME) is used.
    type: str
  sentinel_password:
    description:
      - Password for the Sentinels.
      - In an ad-hoc command, a password among the arguments stands in the list of processes. Use the environment variable, or a file of variables that
        is encrypted with Ansible Vault.
      - If not set, the environment variable E(REDIS_SENTINEL_PASSWORD) is used.
    type: str
  redis_username:
    description:
      - User name for the data nodes; leave it out for a password alone.
      - If not set, the environment variable E(REDIS_USERNAME) is used.
    type: str
  redis_password:
    description:
      - Password for the data nodes.
      - In an ad-hoc command, a password among the arguments stands in the list of processes. Use the environment variable, or a file of variables that
        is encrypted with Ansible Vault.
      - If not set, the environment variable E(REDIS_PASSWORD) is used.
    type: str
  tls:
    description:
      - Whether to speak TLS to the data nodes, and to the Sentinels unless O(sentinel_tls) says otherwise.
      - If not set, the environment variable E(REDIS_TLS) is used.
    type: bool
    default: false
  sentinel_tls:
    description:
      - Whether to speak TLS to the Sentinels, where that differs from O(tls).
      - If not set, the environment variable E(REDIS_SENTINEL_TLS) is used.
    type: bool
  validate_certs:
    description:
      - Whether a server's certificate must be signed by a trusted CA and name the host that is connected to.
      - If not set, the environment variable E(REDIS_VALIDATE_CERTS) is used.
    type: bool
    default: true
  ca_certs:
    description:
      - File with the CA certificates to trust, in PEM form. Without it, those of the system are trusted.
      - If not set, the environment variable E(REDIS_CA_CERTS) is used.
    type: path
  client_cert_file:
    description:
      - File with the client certificate, in PEM form. Needs O(client_key_file).
      - If not set, the environment variable E(REDIS_CLIENT_CERT_FILE) is used.
    type: path
  client_key_file:
    description:
      - File with the key of the client certificate, in PEM form. Needs O(client_cert_file).
      - If not set, the environment variable E(REDIS_CLIENT_KEY_FILE) is used.
    type: path
  connect_timeout:
    description:
      - How many seconds a connection, and a reply, may take. From 0.1 to 60.
      - The time holds for the whole reply. A reply is also refused if it is garbled, or beyond a limit. The limits are 64 MiB for a text, 64 KiB for a
        line, and 8 MiB, 200,000 elements and 16 levels for a list.
    type: float
    default: 3.0
  address_map:
    description:
      - Where servers are reached from here, if not at the address that Sentinel announces (NAT, containers). Maps C(host:port) or C(host), as Sentinel
        announces it, to C(host:port) or C(host).
    type: dict
    default: {}
  renamed_commands:
    description:
      - What the data nodes call commands that C(rename-command) renamed there. Maps, for example, C(CONFIG) to C(ADMINCONFIG).
      - Each side is one word; what follows a command, as in C(CONFIG SET), stays.
      - Sentinel has to be told of the new names, too (C(sentinel rename-command)).
      - The new names are masked in all that a task prints, writes and returns. So a very short one, such as C(x), is masked wherever it occurs, even
        within other words.
    type: dict
    default: {}
  # END generated
requirements:
  - Python 3.9 or later
  - redis-py 3.5 or later; on Python 3.12 and later, redis-py 4.3.4 or later
notes:
  - A module runs wherever the Sentinels and nodes can be reached. Most often that is the controller (C(delegate_to) localhost), or a Sentinel's own host.
    Plugins of other kinds run on the controller.
  - Environment variables are those of the host that runs the module, so they reach only modules that run on the controller.
"""

    ACTION_GROUP = r"""
attributes:
  action_group:
    description: C(module_defaults) of a play can set the options of this module, together with those of the other modules, by C(group/redis_ha.sentinel.all).
    support: full
    membership: [redis_ha.sentinel.all]
"""

    # Ansible itself reads the environment for a plugin that is not a module.
    PLUGIN = r"""
options:
  # BEGIN generated: plugin environment. Edit plugins/module_utils/_ansible/connection_options.py, and run make generate.
  sentinels:
    env:
      - name: REDIS_SENTINELS
  sentinel_username:
    env:
      - name: REDIS_SENTINEL_USERNAME
  sentinel_password:
    env:
      - name: REDIS_SENTINEL_PASSWORD
  redis_username:
    env:
      - name: REDIS_USERNAME
  redis_password:
    env:
      - name: REDIS_PASSWORD
  tls:
    env:
      - name: REDIS_TLS
  sentinel_tls:
    env:
      - name: REDIS_SENTINEL_TLS
  validate_certs:
    env:
      - name: REDIS_VALIDATE_CERTS
  ca_certs:
    env:
      - name: REDIS_CA_CERTS
  client_cert_file:
    env:
      - name: REDIS_CLIENT_CERT_FILE
  client_key_file:
    env:
      - name: REDIS_CLIENT_KEY_FILE
  # END generated
"""
