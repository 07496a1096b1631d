# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an operator understands of a printed text. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, NamedTuple

from lab.runners.remedies import printed_commands, warns_of_data_loss

_START = re.compile(
    r"(?P<veto>[Dd]o not start)|[Ss]tart \S+:\d+ as it is|Start it[.,]"
    r"|[Ss]tart \S+:\d+ with (?P<hold>`.*?) in the configuration"
    r"|[Aa]dd (?P<role>`replicaof \S+ \d+`) to its configuration"
)


class Orders(NamedTuple):
    """What a text asks for first.

    Attributes:
        start_with: The lines to add to the old master's file before starting it. `None` if it is not to be started.
        repairs_network: Whether the network is to be repaired.
        command: The module and the options of the command to paste.
        is_loss_named: Whether that command consents to a loss, and its label has said so.
        append_only_needs_no_role: Whether a master with an append-only file is to be started without `replicaof`.
    """

    start_with: tuple[str, ...] | None = None
    repairs_network: bool = False
    command: tuple[str, dict[str, str]] | None = None
    is_loss_named: bool = False
    append_only_needs_no_role: bool = False


def gives_consent(options: Mapping[str, Any]) -> bool:
    return any(options.get(name) for name in ("target", "accept_loss", "min_sentinels", "strategy"))


def first_command(text: str) -> Orders:
    """The orders for an operator who can only paste."""
    command = next(iter(printed_commands(text)), None)
    label = text.partition("ansible localhost")[0]
    is_named = warns_of_data_loss(text) or bool(re.search(r"Only if .*\b(lost|loses?)\b", label))
    return Orders(command=command, is_loss_named=bool(command and gives_consent(command[1]) and is_named))


def orders_in(text: str) -> Orders:
    """Read a text up to its first command. Nobody consents to a loss who has just been told how to avoid it."""
    before, pasting = text.partition("ansible localhost")[0], first_command(text)
    start_with, repairs_network = _start_with(before), bool(re.search(r"([Rr]epair|Fix) the network", before))
    if (start_with is not None or repairs_network) and pasting.command and gives_consent(pasting.command[1]):
        pasting = Orders()
    needs_no_role = bool(re.search("needs no replicaof|omit replicaof", before))
    return pasting._replace(
        start_with=start_with, repairs_network=repairs_network, append_only_needs_no_role=needs_no_role
    )


def _start_with(text: str) -> tuple[str, ...] | None:
    """The first instruction counts. "Do not start it yet" forbids only a start without new lines."""
    is_forbidden = False
    for found in _START.finditer(text):
        if lines := found["hold"] or found["role"]:
            return tuple(re.findall(r"`([^`]+)`", lines))
        is_forbidden = is_forbidden or bool(found["veto"])
        if not is_forbidden:
            return ()
    return None


def message_of(result: Mapping[str, Any]) -> str:
    """The message of `recover`, with the notes in the place where it refers to them."""
    return str(result["msg"]).replace("(see notes)", " ".join(result.get("notes", ())))


def remedies_of(row: Mapping[str, Any]) -> list[str]:
    """The remedies in a master's row of `status_info`: that of the root cause, or else those of the findings."""
    if row["state"]["remedy"]:
        return [row["state"]["remedy"]]
    return [finding["remedy"] for finding in row["findings"] if finding["remedy"]]
