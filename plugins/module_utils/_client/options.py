# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How to reach a deployment and log in to it.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from .._model.address import Address, parse_address
from .tls import Tls


@dataclass(frozen=True)
class Access:
    """How to log in to one kind of server: to the Sentinels, or to the data nodes."""

    username: str | None = None
    password: str | None = field(default=None, repr=False)
    tls: Tls | None = None


@dataclass(frozen=True)
class ConnectionOptions:
    """Everything that is needed to reach a deployment.

    ``address_map`` maps a ``host:port`` or a ``host``, as Sentinel announces it, to the ``host:port`` or ``host`` that this host can reach.
    An IPv6 address has brackets, except for an announced one without a port.
    ``renamed_commands`` maps a command, in capitals, to its name on the nodes (``rename-command``).
    ``is_default`` says that nobody has named ``sentinels``.
    """

    sentinels: tuple[Address, ...]
    sentinel_access: Access = Access()
    node_access: Access = Access()
    connect_timeout_s: float = 3.0
    address_map: Mapping[str, str] = field(default_factory=dict)
    renamed_commands: Mapping[str, str] = field(default_factory=dict)
    is_default: bool = False

    def as_options(self) -> dict[str, str]:
        """The options, beside ``sentinels``, that another command needs to reach the same servers. The value of a secret is empty."""
        nodes, sentinels = self.node_access, self.sentinel_access
        tls = nodes.tls or sentinels.tls
        plain = {
            "redis_username": nodes.username,
            "sentinel_username": sentinels.username,
            "tls": nodes.tls and "true",
            "sentinel_tls": None if bool(sentinels.tls) == bool(nodes.tls) else str(bool(sentinels.tls)).lower(),
            "validate_certs": "false" if tls and not tls.validate_certs else None,
            "tls_check_hostname": "false" if tls and not tls.check_hostname else None,
            **{name: getattr(tls, name, None) for name in ("ca_certs", "client_cert_file", "client_key_file")},
            "address_map": ",".join(f"{announced}={reached}" for announced, reached in self.address_map.items()),
        }
        secrets = {
            "redis_password": nodes.password,
            "sentinel_password": sentinels.password,
            "renamed_commands": self.renamed_commands,
        }
        return {
            **{name: str(value) for name, value in plain.items() if value},
            **{name: "" for name, value in secrets.items() if value},
        }

    def reachable(self, address: Address) -> Address:
        """The address at which this host reaches the server that Sentinel announces as ``address``."""
        reached = self.address_map.get(str(address), self.address_map.get(address.host))
        return address if reached is None else parse_address(reached, address.port)

    def reachable_host(self, host: str) -> str:
        """The host at which this host reaches the servers that Sentinel announces on ``host``."""
        reached = self.address_map.get(host)
        return host if reached is None else parse_address(reached, 1).host
