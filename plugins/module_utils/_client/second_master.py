# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a node that has started as a second master follow the real one, as Sentinel would some seconds later.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress

from .._model.address import Address
from .._model.errors import ServerError
from .._model.profile import parse_commands
from .._state.saving import is_broken_by_rewrite
from .clients import point_to
from .config_file import rewrite_config
from .connection import KILL_CLIENTS, Client
from .views import ask_node_and_settings


def possible_writes(client: Client, commands: Sequence[str]) -> set[str]:
    """Return those ``commands`` that the node flags as writes, or whose flags it does not tell.

    Raises:
        LinkError: The node cannot be asked.
    """
    (reply,) = client.query_many([("COMMAND", "INFO", *commands)], keep_errors=True) if commands else [None]
    rows = reply if isinstance(reply, list) else []
    return set(commands) - {name for name, row in zip(commands, rows) if row and "write" not in row[2]}


def demote(
    client: Client,
    master: Address,
    unless_it_ran: Collection[str],
    rewrite: bool,
    unfence: Sequence[tuple[object, ...]] = (),
) -> bool:
    """End a split brain: make the node of ``client`` a replica of ``master``, and disconnect its clients.

    Return whether the node was demoted. If not, Sentinel demotes it later.

    Args:
        client: The node's client.
        master: The master to follow, as Sentinel reports it.
        unless_it_ran: Leave the node alone if it has run one of these commands (in lower case). They show that somebody
            made it a master on purpose.
        rewrite: Whether the node saves its role, provided that it could still start afterwards.
        unfence: The commands that lift the node's fence, once its clients are gone and before it saves its settings.
    """
    try:
        if parse_commands(str(client.query("INFO", "commandstats"))).intersection(unless_it_ran):
            return False
        rewrite = rewrite and not is_broken_by_rewrite(ask_node_and_settings(client))
        point_to(client, master, is_master=True)
    except ServerError:
        return False
    with suppress(ServerError):
        if rewrite:
            rewrite_config(client, *KILL_CLIENTS, *unfence)
        else:
            client.query_many([*KILL_CLIENTS, *unfence], keep_errors=True)
    return True
