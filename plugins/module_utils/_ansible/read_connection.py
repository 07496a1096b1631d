# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the options of the connection.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._client.options import Access, ConnectionOptions
from .._client.tls import Tls, unusable_file
from .._input import addresses as read_addresses
from .._input.lists import trimmed
from .._input.secrets import Mask, shown
from .ranges import check_ranges
from .read_options import invalid, read


def mask_of(params: Mapping[str, Any]) -> Mask:
    """Return a ``Mask`` that hides the passwords and renamed commands given in the module's options."""
    passwords = [str(params.get(name) or "") for name in ("sentinel_password", "redis_password")]
    return Mask(passwords, [trimmed(called) for called in (params.get("renamed_commands") or {}).values()])


def connection_options(params: Mapping[str, Any]) -> ConnectionOptions:
    """Validate the module's connection parameters, and return them as ``ConnectionOptions``.

    Raises:
        RefusedError: A value cannot be used.
    """
    check_ranges(params)
    sentinel_tls = params["tls"] if params["sentinel_tls"] is None else params["sentinel_tls"]
    about = trimmed(params.get("master_name"))
    sentinels = read("sentinels", read_addresses.sentinels, params["sentinels"], sentinel_tls, about)
    if not sentinels:
        raise invalid("sentinels is empty: name at least one Sentinel as host:port")
    tls = Tls(
        validate_certs=params["validate_certs"],
        check_hostname=params["tls_check_hostname"],
        ca_certs=params["ca_certs"],
        client_cert_file=params["client_cert_file"],
        client_key_file=params["client_key_file"],
    )
    return ConnectionOptions(
        sentinels=sentinels,
        sentinel_access=Access(
            params["sentinel_username"] or None, params["sentinel_password"] or None, tls if sentinel_tls else None
        ),
        node_access=Access(
            params["redis_username"] or None, params["redis_password"] or None, tls if params["tls"] else None
        ),
        connect_timeout_s=params["connect_timeout"],
        address_map=_address_map(params["address_map"]),
        renamed_commands=_renamed_commands(params["renamed_commands"]),
    )


def _address_map(pairs: Mapping[Any, Any]) -> dict[str, str]:
    """Convert the option ``address_map``. Both sides may be a host without a port.

    Raises:
        RefusedError: A side is no address.
    """
    found = {}
    for pair in pairs.items():
        announced, reached = (read("address_map", read_addresses.one, side) for side in pair)
        if announced is None or reached is None:
            raise invalid(f"address_map has a blank side in {shown(pair)}: each side is host or host:port")
        is_bare_ipv6 = reached.port is None and ":" in reached.host
        found[str(announced)] = f"[{reached}]" if is_bare_ipv6 else str(reached)
    return found


def _renamed_commands(names: Mapping[str, Any]) -> dict[str, str]:
    """Validate the option ``renamed_commands``, and return it with the original command names in upper case.

    Raises:
        RefusedError: A command, or its new name, is not one word.
    """
    for name, called in names.items():
        for word in (name, called):
            if len(str(word).split()) != 1:
                raise invalid(
                    f"renamed_commands: {name!r}: a command and its new name are one word each, as in CONFIG: "
                    "ADMINCONFIG"
                )
    return {str(name).strip().upper(): str(called).strip() for name, called in names.items()}


def check_tls_files(options: ConnectionOptions) -> None:
    """Check that the certificate files for TLS can be used.

    Raises:
        RefusedError: One of them cannot be used.
    """
    tls = options.sentinel_access.tls or options.node_access.tls
    wrong = unusable_file(tls.ca_certs, tls.client_cert_file, tls.client_key_file) if tls else ""
    if wrong:
        raise invalid(wrong, "Check that each option names the right file, on the host that runs the module.")
