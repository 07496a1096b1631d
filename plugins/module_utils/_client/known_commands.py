# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds out which commands a node has renamed or lacks, and which of them clients are calling.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import time
from collections.abc import Iterable
from contextlib import suppress

from .._model.address import Address
from .._model.errors import ServerError
from .._model.libraries import ACTIVE_S
from .._model.profile import Profile, count_calls
from .connection import Client

WATCH_S = 1.5
"""How long a master is watched for calls of a command that its replica lacks. Many clients poll once a second."""

OF_THE_SERVERS = frozenset(
    {"acl", "auth", "client", "command", "config", "discard", "exec", "hello", "info", "module", "multi", "pfcount"}
    | {"ping", "psync", "publish", "pubsub", "replconf", "replicaof", "role", "slaveof", "subscribe", "sync", "time"}
)
"""Commands that Sentinels, replicas and this collection send, so a call does not prove that an application needs one.

Other checks test these commands.
"""


def application_commands(profile: Profile) -> set[str]:
    """Return the commands that applications have run on a master, without subcommands and those of modules."""
    return {name.partition("|")[0] for name in profile.commands if "." not in name} - OF_THE_SERVERS


def unknown_commands(client: Client, names: Iterable[str]) -> frozenset[str]:
    """Return those of these commands that a node does not know by that name. If it does not tell, return none.

    Raises:
        LinkError: The node cannot be asked.
    """
    if not (asked := sorted(names)):
        return frozenset()
    (rows,) = client.query_many([("COMMAND", "INFO", *asked)], keep_errors=True)
    return frozenset(name for name, row in zip(asked, rows) if not row) if isinstance(rows, list) else frozenset()


def missing_on_replicas(
    replicas: Iterable[Client], master: Client, of_master: Profile
) -> dict[Address, dict[str, bool]]:
    """Return the commands in use that each replica lacks, each with whether a client is calling it now.

    The master is asked only if a replica lacks a command, and watched once for all, so that none seems better by
    chance. A node that does not answer shows no difference.
    """
    lacking = {}
    for replica in replicas:
        with suppress(ServerError):
            lacking[replica.address] = unknown_commands(replica, application_commands(of_master))
    with suppress(ServerError):
        anywhere = frozenset[str]().union(*lacking.values())
        # The statistics list a renamed command under its original name.
        if not (missing := anywhere - unknown_commands(master, anywhere)):
            return {}
        before = count_calls(master.query("INFO", "commandstats"))
        time.sleep(WATCH_S)
        now = count_calls(master.query("INFO", "commandstats"))
        rows = of_master.clients.rows if of_master.clients else ()
        last = {row.command.partition("|")[0] for row in rows if row.is_waiting or row.idle_s <= ACTIVE_S}
        is_called = {name: now[name] > before[name] or name in last for name in missing}
        return {address: {name: is_called[name] for name in lacked & missing} for address, lacked in lacking.items()}
    return {}
