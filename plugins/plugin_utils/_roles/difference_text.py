# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a run names the differences between what a server runs and what its files say.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ...module_utils._host.pending_or_unsaved import OVERRIDDEN, PENDING, UNKNOWN, UNSAVED, is_of_user
from ...module_utils._input.secrets import printable
from ...module_utils._model.abridged import abridged, grouped
from .file_answers import Answer, FileComparison, FileDifference

HOW_TO_SAVE_A_USER = "A user's line from ACL LIST must replace its old line, and belongs in the aclfile if there is one"
"""A node does not start with two lines for one user, or with users in both files."""
_PROVISO = ", except for what a command line sets"
"""Only a unit or a container shows a node's command line."""
_MOST_NAMED = 20
_KINDS = {UNSAVED: " (unsaved)", UNKNOWN: " (pending or unsaved)"}
_SIZES = re.compile(r"maxmemory(-clients)?|.*-(size|limit|len|bytes)( \w+)?")


def as_typed(name: str, value: str) -> str:
    """Return a value with the units in which people write it."""

    def with_unit(word: str) -> str:
        size = int(word) if word.isdecimal() and _SIZES.fullmatch(name) else 0
        units = (f"{size >> bits}{unit}" for bits, unit in ((30, "gb"), (20, "mb")) if size and not size % 2**bits)
        return next(units, word)

    return " ".join(map(with_unit, value.split()))


def described(difference: FileDifference) -> str:
    """Return a difference as in ``maxmemory 1gb -> 2gb (unsaved)``. Of a secret, it has only the name."""
    name = difference.name
    runs, saved = as_typed(name, difference.runs), as_typed(name, difference.saved) or "its default"
    change = f"{name} {runs} -> {saved}" if runs and runs != saved else name
    return printable(change) + _KINDS.get(difference.kind, "")


def listed(differences: Iterable[FileDifference]) -> str:
    return abridged(dict.fromkeys(map(described, differences)), _MOST_NAMED)


def _of_users(differences: Iterable[FileDifference]) -> str:
    return f". {HOW_TO_SAVE_A_USER}" if any(is_of_user(difference.name) for difference in differences) else ""


def restart_lines(answers: Iterable[Answer], applied: Mapping[str, Collection[FileDifference]]) -> list[str]:
    """Return the lines of a plan that say what a restart will change. Hosts that are alike share a line.

    ``applied`` has the edits of each node that need no restart.
    """
    said = []
    for answer in answers:
        comparisons = [
            replace(seen, differences=tuple(row for row in seen.differences if row not in applied.get(node, ())))
            for node, seen in answer.comparisons.items()
        ]
        said += [(answer.item.host, line) for line in _of_host(comparisons)]
    return [f"{abridged(hosts)}: {line}" for line, hosts in grouped(said).items()]


def _of_host(comparisons: Sequence[FileComparison]) -> Iterator[str]:
    found = [difference for comparison in comparisons for difference in comparison.differences]
    if changed := [difference for difference in found if difference.kind != OVERRIDDEN]:
        is_sure = all(
            comparison.has_command_line
            for comparison in comparisons
            if comparison.differences and not comparison.is_sentinel
        )
        proviso = "" if is_sure else _PROVISO
        unsaved = [difference for difference in changed if difference.kind in _KINDS]
        advice = f". To keep an unsaved value, first put it into redis.conf{_of_users(unsaved)}" if unsaved else ""
        yield f"a restart will change {listed(changed)}{proviso}{advice}"
    if names := dict.fromkeys(difference.name for difference in found if difference.kind == OVERRIDDEN):
        yield f"the command line overrides {abridged(names)}, so the value in redis.conf has no effect"
    for fault in dict.fromkeys(
        comparison.fault for comparison in comparisons if comparison.fault and not comparison.is_sentinel
    ):
        yield f"the run cannot tell what a restart will change, because {fault}"


def ignored_passwords(answers: Iterable[Answer]) -> list[str]:
    """Warn of each ``requirepass`` that no restart makes the password."""
    found = []
    for answer in answers:
        files = (seen.is_sentinel for seen in answer.comparisons.values() if seen.ignores_requirepass)
        found += [(answer.item.host, "sentinel.conf" if is_sentinel else "redis.conf") for is_sentinel in set(files)]
    return [
        f"On {abridged(hosts)}, requirepass in {file} has no effect, because the line 'user default' or an aclfile "
        "decides the password. Each rewrite adds that line. Change the password there too."
        for file, hosts in sorted(grouped(found).items())
    ]


def erased_sentinel_edits(answers: Iterable[Answer]) -> Iterator[str]:
    """Name the pending edits of the Sentinels on hosts that are not maintained, which a switchover erases."""
    for answer in answers:
        if edits := [
            edit for server in answer.comparisons.values() if server.is_sentinel for edit in server.differences
        ]:
            yield f"{answer.item.host}: the next switchover or failover erases {listed(edits)} from sentinel.conf. Use SENTINEL SET"


def only_in_memory(file: str, comparison: FileComparison) -> Iterator[str]:
    """Warn of the running values that a restart will drop, after a switchover that has not saved them."""
    if comparison.fault:
        yield f"the run has saved no value from CONFIG SET or ACL SETUSER in {file}, and cannot name any, because {comparison.fault}"
    for is_in_aclfile, command, place in ((False, "CONFIG REWRITE", file), (True, "ACL SAVE", "its aclfile")):
        found = [
            difference
            for difference in comparison.differences
            if is_in_aclfile == (comparison.has_aclfile and is_of_user(difference.name))
        ]
        if not (dropped := [difference for difference in found if difference.kind in _KINDS]):
            continue
        remedy = f"To keep the running values, put them into that file{_of_users(dropped)}"
        if (is_in_aclfile or comparison.may_rewrite) and all(difference.kind != PENDING for difference in found):
            remedy = f"{remedy}. If nobody has edited the file, {command} on the node saves them"
        proviso = "" if is_in_aclfile or comparison.has_command_line else _PROVISO
        yield f"the node differs from {place}, so a restart will change {listed(dropped)}{proviso}. {remedy}."
