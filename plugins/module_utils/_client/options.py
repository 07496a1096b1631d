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

    Attributes:
        address_map: Maps a ``host:port`` or ``host`` that Sentinel announces to one that this host can reach. IPv6
            addresses have brackets, except for an announced one without a port.
        renamed_commands: Maps a command, in upper case, to its name on the nodes (``rename-command``).
        is_default: Whether ``sentinels`` was not set, and has its default value.
    """

    sentinels: tuple[Address, ...]
    sentinel_access: Access = Access()
    node_access: Access = Access()
    connect_timeout_s: float = 3.0
    address_map: Mapping[str, str] = field(default_factory=dict)
    renamed_commands: Mapping[str, str] = field(default_factory=dict)
    is_default: bool = False

    def as_options(self) -> dict[str, str]:
        """Return the module options, other than ``sentinels``, that a suggested command needs to reach these servers.

        Secret options are included with an empty value.
        """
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
        """Translate an address that Sentinel announces to the one to connect to, using ``address_map``."""
        reached = self.address_map.get(str(address), self.address_map.get(address.host))
        return address if reached is None else parse_address(reached, address.port)

    def reachable_host(self, host: str) -> str:
        """Translate a host that Sentinel announces to the one to connect to, using ``address_map``."""
        reached = self.address_map.get(host)
        return host if reached is None else parse_address(reached, 1).host
