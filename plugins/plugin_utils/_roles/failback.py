# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands that a playbook prints at its end: the failback, and the command that resumes it.

They reach the deployment as the run did, with its inventory, files of variables and vault options. They hold no secret. Pure. This module is
private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Callable

from ...module_utils._model.command_line import COLLECTION, playbook_command
from ...module_utils._model.no_log import is_masked
from .._records.move import Move

OF_ONE_REQUEST = (
    *("target", "targets", "avoid", "prefer", "expected_master", "not_after", "accept_loss", "strategy"),
    *("state_file", "report_name", "report_title"),
)
"""Options that say what one run is to do. A failback does something else, so it takes none of them over."""


@dataclass(frozen=True)
class Names:
    """The variables of one playbook.

    Attributes:
        spellings: Option -> the variables that set it, the preferred one first. It has every option that the playbook follows.
        of_the_collection: The variables of all playbooks.
    """

    spellings: Mapping[str, tuple[str, ...]]
    of_the_collection: Collection[str]

    def option_of(self, variable: str) -> str:
        """The option that a variable sets; empty if the playbook does not follow it."""
        return next((option for option, names in self.spellings.items() if variable in names), "")


@dataclass(frozen=True)
class Invocation:
    """How a run was started.

    Attributes:
        playbooks: The playbooks on the command line. Empty in AWX, whose jobs cannot be repeated from a shell.
        arguments: The words for the inventory, the files of variables, the vault and the connection to hosts.
        in_files: The names of the variables in those files.
        inline: The other extra variables, if they belong to this collection and are not secret.
        needed: Option -> value, for the options that a failback needs as this run did.
        withheld: The names of the remaining extra variables, and the options of Ansible, whose values may be secret.
    """

    playbooks: tuple[str, ...] = ()
    arguments: tuple[str, ...] = ()
    in_files: frozenset[str] = frozenset()
    inline: Mapping[str, Any] = field(default_factory=dict)
    needed: Mapping[str, Any] = field(default_factory=dict)
    withheld: tuple[str, ...] = ()


def origins(moves: Sequence[Move]) -> dict[str, tuple[str, str]]:
    """Where each master was before its first move and where it is now, for those that are elsewhere and can go back."""
    made = [move for move in moves if move.moved]
    was = {move.name: move.old_master for move in reversed(made)}
    now = {move.name: move.new_master for move in made}
    one_way = {move.name for move in made if not move.is_reversible}
    return {name: (was[name], now[name]) for name in now if was[name] != now[name] and name not in one_way}


def failback(moves: Sequence[Move], run: Invocation, names: Callable[[str], Names], has_one_master: bool) -> str:
    """The command that moves each master to where it was before its first move; empty if none is elsewhere.

    Args:
        moves: The moves, in the order of time.
        run: How the run was started.
        names: Gives the variables of a playbook.
        has_one_master: Whether the run was about one master. Then the playbook ``failover`` moves it back, with its checks and hooks.
    """
    places = origins(moves)
    # Nobody could run a command in which Ansible has masked a part.
    if not places or is_masked(json.dumps(places)):
        return ""
    playbook = "failover" if has_one_master else "move_back"
    request: dict[str, Any] = {"targets": {name: was for name, (was, _now) in places.items()}}
    if has_one_master:
        ((name, (was, now)),) = places.items()
        request = {"master_name": name, "target": was, "expected_master": now}
    variables = _variables(run, names(playbook), {**run.needed, **request})
    return playbook_command(f"{COLLECTION}.{playbook}", variables, run.arguments)


def _variables(run: Invocation, names: Names, wanted: Mapping[str, Any]) -> dict[str, Any]:
    """The extra variables that give a playbook these options, whatever the files of the run set."""

    def applies(variable: str) -> bool:
        option = names.option_of(variable)
        is_ours = variable in names.of_the_collection
        return not is_ours or (option != "" and option not in OF_ONE_REQUEST and option not in wanted)

    # A blank extra variable counts as not given.
    variables: dict[str, Any] = {name: "" for name in sorted(run.in_files) if not applies(name)}
    variables.update({name: value for name, value in run.inline.items() if applies(name)})
    for option, value in wanted.items():
        spellings = names.spellings.get(option, ())
        in_files = [name for name in spellings if name in run.in_files]
        is_pinned = option in (*OF_ONE_REQUEST, "sentinels", "master_name")
        if in_files and not is_pinned and not set(spellings) & set(run.inline) and _is_shared(spellings):
            # The file has the value that the run has used, and may be encrypted.
            variables = {name: it for name, it in variables.items() if name not in in_files}
        else:
            variables.update(dict.fromkeys(in_files or spellings[:1], value))
    return variables


def _is_shared(spellings: Sequence[str]) -> bool:
    """Whether an option is one of the connection. All roles read those alike, so no role's own variable can have beaten the file."""
    return tuple(spellings) == (spellings[0], f"redis_ha_{spellings[0]}")


def resume(run: Invocation, deadlines: Collection[str] = ()) -> str:
    """The command that repeats a run; empty if it was not started from a shell. ``deadlines`` are the variables to clear, because they have passed."""
    if not run.playbooks:
        return ""
    variables = {name: value for name, value in run.inline.items() if name not in deadlines}
    variables.update({name: "" for name in deadlines if name in run.in_files})
    first, *further = run.playbooks
    return playbook_command(first, variables, [*further, *run.arguments])
