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
      - The Sentinels to connect to, each as C(host:port), or as C(host) for port 26379. Accepts a comma-separated
        string. One is enough, because the others are discovered, but list several in case one is down.
      - Write IPv6 as C([address]:port). Separate entries by commas, semicolons, spaces or newlines. C(host port),
        URLs such as C(redis+sentinel://one:26379,two:26379/mymaster), pairs, and mappings with C(host) and C(port)
        also work. A URL with a password is refused.
      - Modules, roles and playbooks also accept inventory hosts and groups. For example, C(redis:26379) means port
        26379 on every host of the group C(redis).
      - By default a switchover needs every Sentinel of the deployment to be reachable, not only those listed here.
      - If not set, the environment variable E(REDIS_SENTINELS) is used.
    type: list
    elements: raw
    default: ["127.0.0.1:26379"]
  sentinel_username:
    description:
      - User name for the Sentinels. Requires Redis 6.2 or later. Omit it to authenticate with a password only.
      - If not set, the environment variable E(REDIS_SENTINEL_USERNAME) is used.
    type: str
  sentinel_password:
    description:
      - Password for the Sentinels.
      - In an ad-hoc command, a password in the arguments is visible in the process list. Use the environment
        variable, or a variables file that is encrypted with Ansible Vault.
      - If not set, the environment variable E(REDIS_SENTINEL_PASSWORD) is used.
    type: str
  redis_username:
    description:
      - User name for the data nodes. Omit it to authenticate with a password only.
      - If not set, the environment variable E(REDIS_USERNAME) is used.
    type: str
  redis_password:
    description:
      - Password for the data nodes, that is, the master and its replicas.
      - In an ad-hoc command, a password in the arguments is visible in the process list. Use the environment
        variable, or a variables file that is encrypted with Ansible Vault.
      - If not set, the environment variable E(REDIS_PASSWORD) is used.
    type: str
  tls:
    description:
      - Whether to use TLS for the data nodes, and for the Sentinels unless O(sentinel_tls) is set.
      - If not set, the environment variable E(REDIS_TLS) is used.
    type: bool
    default: false
  sentinel_tls:
    description:
      - Whether to use TLS for the Sentinels, if that differs from O(tls).
      - If not set, the environment variable E(REDIS_SENTINEL_TLS) is used.
    type: bool
  validate_certs:
    description:
      - Whether a server's certificate must be signed by a trusted CA and match the host name.
      - If not set, the environment variable E(REDIS_VALIDATE_CERTS) is used.
    type: bool
    default: true
  tls_check_hostname:
    description:
      - Whether a server's certificate must match the host name. Set it to V(false) if the servers share a
        certificate that does not name them. The CA and the dates are still checked.
      - With V(false), any certificate from a trusted CA is accepted, so set O(ca_certs) to your own CA. Only that
        file is trusted then.
      - It has no effect if O(validate_certs=false).
      - If not set, the environment variable E(REDIS_TLS_CHECK_HOSTNAME) is used.
    type: bool
    default: true
    version_added: "1.3.0"
  ca_certs:
    description:
      - File with the CA certificates to trust, in PEM format. Defaults to the system's CA certificates.
      - If not set, the environment variable E(REDIS_CA_CERTS) is used.
    type: path
  client_cert_file:
    description:
      - File with the client certificate, in PEM format. Requires O(client_key_file).
      - If not set, the environment variable E(REDIS_CLIENT_CERT_FILE) is used.
    type: path
  client_key_file:
    description:
      - File with the key of the client certificate, in PEM format. Requires O(client_cert_file).
      - If not set, the environment variable E(REDIS_CLIENT_KEY_FILE) is used.
    type: path
  connect_timeout:
    description:
      - Timeout in seconds for connecting, and for each reply. From 0.1 to 60.
      - The timeout covers the whole reply. A reply is also rejected if it is malformed or too large. The limits are
        64 MiB for a string, 64 KiB for a line, and 8 MiB, 200,000 elements and 16 levels for a list.
    type: float
    default: 3.0
  address_map:
    description:
      - Addresses to connect to, if they differ from those that Sentinel announces (NAT, containers). Maps
        C(host:port) or C(host), as Sentinel announces it, to C(host:port) or C(host).
    type: dict
    default: {}
  renamed_commands:
    description:
      - Commands that are renamed with C(rename-command) on the data nodes. Maps, for example, C(CONFIG) to
        C(ADMINCONFIG).
      - Keys and values are single words. Subcommands, as in C(CONFIG SET), are not renamed.
      - Sentinel must be configured with the new names as well (C(sentinel rename-command)).
      - The new names are masked in all that a task prints, writes and returns. So a very short one, such as C(x),
        is masked wherever it occurs, even within other words.
    type: dict
    default: {}
  # END generated
requirements:
  - Python 3.9 or later
  - redis-py 3.5 or later; on Python 3.12 and later, redis-py 4.3.4 or later
notes:
  - Run a module on any host that can reach the Sentinels and nodes, usually the controller (C(delegate_to) localhost)
    or a Sentinel host. Other plugins run on the controller.
  - Environment variables are read on the host that runs the module. The controller's variables apply only to modules
    that run there.
"""

    ACTION_GROUP = r"""
attributes:
  action_group:
    description: Use C(group/redis_ha.sentinel.all) in C(module_defaults) to set defaults for this module and the others
      of the collection.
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
  tls_check_hostname:
    env:
      - name: REDIS_TLS_CHECK_HOSTNAME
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
