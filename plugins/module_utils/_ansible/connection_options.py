# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the connection, which all modules, plugins, roles and playbooks share.

Add a new one here, and run ``make generate``: it writes the doc fragment, the specifications of the roles and the
variables of the playbooks. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ansible.module_utils.basic import env_fallback


@dataclass(frozen=True)
class Option:
    """The definition of one connection option that the modules share. Its texts are in the markup of ansible-doc.

    Attributes:
        type: Its type, as Ansible names it.
        summary: What it means; modules and roles show this.
        details: Further paragraphs, which only modules and plugins show.
        environment: The environment variable that stands in for it.
        follows: The option whose value it has if it is not set.
        limits: The smallest and the largest value of a number.
        is_secret: Whether its value must not be shown.
        version_added: The release that added it, if that is later than 1.0.0.
    """

    type: str
    summary: str
    details: tuple[str, ...] = ()
    default: Any = None
    elements: str = ""
    environment: str = ""
    follows: str = ""
    limits: tuple[float, float] | None = None
    is_secret: bool = False
    version_added: str = ""

    @property
    def can_be_empty(self) -> bool:
        """Return whether an empty value means "not set". For booleans and numbers, ``false`` and ``0`` are values."""
        return self.type not in ("bool", "int", "float")

    def spec(self) -> dict[str, Any]:
        """Return the option's entry for an Ansible argument spec."""
        return {
            "type": self.type,
            **({"elements": self.elements} if self.elements else {}),
            **({} if self.default is None else {"default": self.default}),
            **({"no_log": True} if self.is_secret else {}),
            **({"fallback": (env_fallback, [self.environment])} if self.environment else {}),
        }


_KEEP_SECRET = (
    "In an ad-hoc command, a password in the arguments is visible in the process list. Use the environment variable, "
    "or a variables file that is encrypted with Ansible Vault."
)

OPTIONS = {
    "sentinels": Option(
        "list",
        "The Sentinels to connect to, each as C(host:port), or as C(host) for port 26379. Accepts a comma-separated "
        "string. One is enough, because the others are discovered, but list several in case one is down.",
        (
            "Write IPv6 as C([address]:port). Separate entries by commas, semicolons, spaces or newlines. C(host "
            "port), URLs such as C(redis+sentinel://one:26379,two:26379/mymaster), pairs, and mappings with C(host) "
            "and C(port) also work. A URL with a password is refused.",
            "Modules, roles and playbooks also accept inventory hosts and groups. For example, C(redis:26379) means "
            "port 26379 on every host of the group C(redis).",
            "By default a switchover needs every Sentinel of the deployment to be reachable, not only those listed "
            "here.",
        ),
        default=["127.0.0.1:26379"],
        elements="raw",
        environment="REDIS_SENTINELS",
    ),
    "sentinel_username": Option(
        "str",
        "User name for the Sentinels. Requires Redis 6.2 or later. Omit it to authenticate with a password only.",
        environment="REDIS_SENTINEL_USERNAME",
    ),
    "sentinel_password": Option(
        "str", "Password for the Sentinels.", (_KEEP_SECRET,), environment="REDIS_SENTINEL_PASSWORD", is_secret=True
    ),
    "redis_username": Option(
        "str",
        "User name for the data nodes. Omit it to authenticate with a password only.",
        environment="REDIS_USERNAME",
    ),
    "redis_password": Option(
        "str",
        "Password for the data nodes, that is, the master and its replicas.",
        (_KEEP_SECRET,),
        environment="REDIS_PASSWORD",
        is_secret=True,
    ),
    "tls": Option(
        "bool",
        "Whether to use TLS for the data nodes, and for the Sentinels unless O(sentinel_tls) is set.",
        default=False,
        environment="REDIS_TLS",
    ),
    "sentinel_tls": Option(
        "bool",
        "Whether to use TLS for the Sentinels, if that differs from O(tls).",
        environment="REDIS_SENTINEL_TLS",
        follows="tls",
    ),
    "validate_certs": Option(
        "bool",
        "Whether a server's certificate must be signed by a trusted CA and match the host name.",
        default=True,
        environment="REDIS_VALIDATE_CERTS",
    ),
    "tls_check_hostname": Option(
        "bool",
        "Whether a server's certificate must match the host name. Set it to V(false) if the servers share a "
        "certificate that does not name them. The CA and the dates are still checked.",
        (
            "With V(false), any certificate from a trusted CA is accepted, so set O(ca_certs) to your own CA. "
            "Only that file is trusted then.",
            "It has no effect if O(validate_certs=false).",
        ),
        default=True,
        environment="REDIS_TLS_CHECK_HOSTNAME",
        version_added="1.3.0",
    ),
    "ca_certs": Option(
        "path",
        "File with the CA certificates to trust, in PEM format. Defaults to the system's CA certificates.",
        environment="REDIS_CA_CERTS",
    ),
    "client_cert_file": Option(
        "path",
        "File with the client certificate, in PEM format. Requires O(client_key_file).",
        environment="REDIS_CLIENT_CERT_FILE",
    ),
    "client_key_file": Option(
        "path",
        "File with the key of the client certificate, in PEM format. Requires O(client_cert_file).",
        environment="REDIS_CLIENT_KEY_FILE",
    ),
    "connect_timeout": Option(
        "float",
        "Timeout in seconds for connecting, and for each reply.",
        (
            "The timeout covers the whole reply. A reply is also rejected if it is malformed or too large. The limits "
            "are 64 MiB for a string, 64 KiB for a line, and 8 MiB, 200,000 elements and 16 levels for a list.",
        ),
        default=3.0,
        limits=(0.1, 60),
    ),
    "address_map": Option(
        "dict",
        "Addresses to connect to, if they differ from those that Sentinel announces (NAT, containers). Maps "
        "C(host:port) or C(host), as Sentinel announces it, to C(host:port) or C(host).",
        default={},
    ),
    "renamed_commands": Option(
        "dict",
        "Commands that are renamed with C(rename-command) on the data nodes. Maps, for example, C(CONFIG) to "
        "C(ADMINCONFIG).",
        (
            "Keys and values are single words. Subcommands, as in C(CONFIG SET), are not renamed.",
            "Sentinel must be configured with the new names as well (C(sentinel rename-command)).",
            "The new names are masked in all that a task prints, writes and returns. So a very short one, such as "
            "C(x), is masked wherever it occurs, even within other words.",
        ),
        default={},
        # Commands are often renamed in order to hide them.
        is_secret=True,
    ),
}

CONNECTION = {name: option.spec() for name, option in OPTIONS.items()}
"""The options as an argument spec."""

CONNECTION_CONSTRAINTS: dict[str, Any] = {"required_together": [("client_cert_file", "client_key_file")]}

CONNECTION_RANGES = {name: option.limits for name, option in OPTIONS.items() if option.limits}
