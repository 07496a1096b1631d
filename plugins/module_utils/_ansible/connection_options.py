# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the connection, which all modules, plugins, roles and playbooks share.

Add a new one here, and run ``make generate``: it writes the doc fragment, the specifications of the roles and the variables of the playbooks.
This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ansible.module_utils.basic import env_fallback


@dataclass(frozen=True)
class Option:
    """One option. Its texts are in the markup of ansible-doc.

    Attributes:
        type: Its type, as Ansible names it.
        summary: What it means; modules and roles show this.
        details: Further paragraphs, which only modules and plugins show.
        environment: The environment variable that stands in for it.
        follows: The option whose value it has if it is not set.
        limits: The smallest and the largest value of a number.
        is_secret: Whether its value must not be shown.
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

    @property
    def can_be_empty(self) -> bool:
        """Whether an empty value means "not set". ``false`` and ``0`` are answers."""
        return self.type not in ("bool", "int", "float")

    def spec(self) -> dict[str, Any]:
        """Its entry in an argument spec."""
        return {
            "type": self.type,
            **({"elements": self.elements} if self.elements else {}),
            **({} if self.default is None else {"default": self.default}),
            **({"no_log": True} if self.is_secret else {}),
            **({"fallback": (env_fallback, [self.environment])} if self.environment else {}),
        }


_KEEP_SECRET = (
    "In an ad-hoc command, a password among the arguments stands in the list of processes. Use the environment variable, or a file of variables "
    "that is encrypted with Ansible Vault."
)

OPTIONS = {
    "sentinels": Option(
        "list",
        "Sentinels to begin with, each as C(host:port) or C(host); a text separated by commas will do. One is enough, the others are discovered.",
        (
            "An IPv6 address is written C([address]:port). Commas, semicolons, blanks and line ends separate. C(host port), URLs such as "
            "C(redis+sentinel://one:26379,two:26379/mymaster), pairs, and mappings with C(host) and C(port) are read, too. A URL with a password is "
            "refused.",
            "Here and in every other option that names a host or a server, a module also takes hosts and groups of the inventory.",
            "All Sentinels that are known must answer, whichever are named here.",
        ),
        default=["127.0.0.1:26379"],
        elements="raw",
        environment="REDIS_SENTINELS",
    ),
    "sentinel_username": Option(
        "str",
        "User name for the Sentinels. Sentinel knows user names since Redis 6.2; leave it out for a password alone.",
        environment="REDIS_SENTINEL_USERNAME",
    ),
    "sentinel_password": Option(
        "str", "Password for the Sentinels.", (_KEEP_SECRET,), environment="REDIS_SENTINEL_PASSWORD", is_secret=True
    ),
    "redis_username": Option(
        "str", "User name for the data nodes; leave it out for a password alone.", environment="REDIS_USERNAME"
    ),
    "redis_password": Option(
        "str", "Password for the data nodes.", (_KEEP_SECRET,), environment="REDIS_PASSWORD", is_secret=True
    ),
    "tls": Option(
        "bool",
        "Whether to speak TLS to the data nodes, and to the Sentinels unless O(sentinel_tls) says otherwise.",
        default=False,
        environment="REDIS_TLS",
    ),
    "sentinel_tls": Option(
        "bool",
        "Whether to speak TLS to the Sentinels, where that differs from O(tls).",
        environment="REDIS_SENTINEL_TLS",
        follows="tls",
    ),
    "validate_certs": Option(
        "bool",
        "Whether a server's certificate must be signed by a trusted CA and name the host that is connected to.",
        default=True,
        environment="REDIS_VALIDATE_CERTS",
    ),
    "ca_certs": Option(
        "path",
        "File with the CA certificates to trust, in PEM form. Without it, those of the system are trusted.",
        environment="REDIS_CA_CERTS",
    ),
    "client_cert_file": Option(
        "path",
        "File with the client certificate, in PEM form. Needs O(client_key_file).",
        environment="REDIS_CLIENT_CERT_FILE",
    ),
    "client_key_file": Option(
        "path",
        "File with the key of the client certificate, in PEM form. Needs O(client_cert_file).",
        environment="REDIS_CLIENT_KEY_FILE",
    ),
    "connect_timeout": Option(
        "float",
        "How many seconds a connection, and a reply, may take.",
        (
            "The time holds for the whole reply. A reply is also refused if it is garbled, or beyond a limit. The limits are 64 MiB for a text, "
            "64 KiB for a line, and 8 MiB, 200,000 elements and 16 levels for a list.",
        ),
        default=3.0,
        limits=(0.1, 60),
    ),
    "address_map": Option(
        "dict",
        "Where servers are reached from here, if not at the address that Sentinel announces (NAT, containers). Maps C(host:port) or C(host), as "
        "Sentinel announces it, to C(host:port) or C(host).",
        default={},
    ),
    "renamed_commands": Option(
        "dict",
        "What the data nodes call commands that C(rename-command) renamed there. Maps, for example, C(CONFIG) to C(ADMINCONFIG).",
        (
            "Each side is one word; what follows a command, as in C(CONFIG SET), stays.",
            "Sentinel has to be told of the new names, too (C(sentinel rename-command)).",
            "The new names are masked in all that a task prints, writes and returns. So a very short one, such as C(x), is masked wherever it occurs, "
            "even within other words.",
        ),
        default={},
        # Who renames a command often does so to hide it.
        is_secret=True,
    ),
}

CONNECTION = {name: option.spec() for name, option in OPTIONS.items()}
"""The options as an argument spec."""

CONNECTION_CONSTRAINTS: dict[str, Any] = {"required_together": [("client_cert_file", "client_key_file")]}

CONNECTION_RANGES = {name: option.limits for name, option in OPTIONS.items() if option.limits}
