# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""On which hosts a rolling maintenance can keep pending edits of redis.conf, and what its plan says about the files.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Callable

from ....module_utils._model.abridged import abridged, grouped
from ..file_answers import Answer, NodeFile
from .groups import MasterGroup, Node
from .look import Look


@dataclass(frozen=True)
class Mount:
    """The ``file`` on the host that a node sees ``in_container``, which is ``ENGINE/NAME PATH``."""

    file: str
    in_container: str


@dataclass(frozen=True)
class Edits:
    """The hosts whose edits of redis.conf can be kept.

    By host, it also has the ``read_only`` files, those ``lent`` a role, and the ``roleless`` ones, which name no master.
    ``mounts`` has the files of the servers in containers, by address. ``sentinels`` has the Sentinels whose files the plan
    could compare.
    """

    hosts: tuple[str, ...]
    lent: Mapping[str, tuple[str, ...]]
    read_only: Mapping[str, tuple[str, ...]]
    roleless: Mapping[str, tuple[str, ...]]
    mounts: Mapping[str, Mount]
    sentinels: tuple[str, ...]


def find_mounts(looks: Iterable[Look]) -> dict[str, Mount]:
    """Return the files of the servers in containers that the hosts have too, by address."""
    return {
        server.address: Mount(file, f"{container.container} {server.config_file}")
        for look in looks
        for server, container in look.containers.items()
        if (file := look.file_of(server))
    }


def with_mounts(groups: Iterable[MasterGroup], mounts: Mapping[str, Mount]) -> list[MasterGroup]:
    """Return the masters with the hosts' paths for the files of the nodes in containers."""

    def on_host(node: Node) -> Node:
        mount = mounts.get(node.address) if node.config_file else None
        return replace(node, config_file=mount.file, in_container=mount.in_container) if mount else node

    return [replace(group, nodes=tuple(map(on_host, group.nodes))) for group in groups]


def files_of(
    nodes: Iterable[Node], hosts: Collection[str], with_role: Callable[[Node], bool] | None = None
) -> list[NodeFile]:
    """Return the files of those ``nodes`` that are on ``hosts``.

    For the nodes that ``with_role`` selects, the script also writes the current replication role into the file.
    """
    roles = (
        (node, node.follows if with_role and with_role(node) else "")
        for node in nodes
        if node.host in hosts and node.config_file
    )
    return [
        NodeFile(node.host, node.config_file, node.process.pid, node.in_container, role, node.address)
        for node, role in roles
    ]


def sentinel_files(
    groups: Iterable[MasterGroup], hosts: Collection[str], mounts: Mapping[str, Mount], began_at: str = ""
) -> list[NodeFile]:
    """Return the files of the Sentinels on ``hosts``. ``began_at`` is the field of ``NodeFile``."""
    sentinels = {
        sentinel.address: sentinel
        for group in groups
        for sentinel in group.sentinels
        if sentinel.host in hosts and sentinel.config_file
    }
    files = []
    for address, sentinel in sentinels.items():
        mount = mounts.get(address, Mount(sentinel.config_file, ""))
        pid = sentinel.process.pid
        files.append(NodeFile(sentinel.host, mount.file, pid, mount.in_container, "", address, True, began_at))
    return files


def survey(
    answers: Sequence[Answer], hosts: Sequence[str], maintained: Sequence[str]
) -> tuple[dict[str, Any], list[str]]:
    """Work out on which ``hosts`` edits of redis.conf can be protected from CONFIG REWRITE.

    ``answers`` are the results of inspecting the files with the script. Return the fields of ``Edits`` with
    ``are_copied`` (whether a killed run has left backups), and the lines to print in the plan.
    """
    comparisons = {address: seen for answer in answers for address, seen in answer.comparisons.items()}
    answers = [answer for answer in answers if answer.item.action != "compare"]
    out_of_reach = {answer.item.host for answer in answers if answer.failure or not answer.files.kept}
    return {
        "hosts": [host for host in hosts if host not in out_of_reach],
        "sentinels": [address for address, seen in comparisons.items() if seen.is_sentinel and not seen.fault],
        "are_copied": any(answer.files.copied for answer in answers),
        "lent": {answer.item.host: list(answer.files.lendable) for answer in answers if answer.files.lendable},
        "read_only": {answer.item.host: list(answer.files.read_only) for answer in answers if answer.files.read_only},
        "roleless": {answer.item.host: list(answer.files.roleless) for answer in answers if answer.files.roleless},
    }, [f"{answer.item.host}: {line}" for answer in answers for line in _findings(answer, maintained)]


def _without_role(answer: Answer) -> list[str]:
    """Return the files into which neither the node nor the run writes the node's role."""
    return [file for file in answer.files.read_only if file not in answer.files.lendable]


def _findings(answer: Answer, maintained: Sequence[str]) -> Iterator[str]:
    read_only = answer.files.read_only
    restarted = read_only if answer.item.host in maintained else ()
    if lent := [file for file in restarted if file in answer.files.lendable]:
        yield f"the server may not replace {', '.join(lent)}, so the run writes its role there until the host is done"
    if unsaved := [file for file in restarted if file not in lent]:
        yield f"the server may not replace {', '.join(unsaved)}, so it restarts with the role that is written there"
    files = [file for file in answer.files.unreachable if file not in read_only]
    if answer.failure or files:
        why = answer.failure or f"{', '.join(files)} may be in a container, missing, another user's, or not writable"
        yield f"cannot keep pending edits of its configuration, so a switchover may erase them: {why}"


def shadowed_edits(answers: Iterable[Answer]) -> list[str]:
    """Warn of the edits of included files that no restart will apply."""
    found = (
        (answer.item.host, ", ".join(seen.shadowed))
        for answer in answers
        for seen in answer.comparisons.values()
        if seen.shadowed
    )
    return [
        f"On {abridged(hosts)}, the included files have no effect on {names}, which an earlier CONFIG REWRITE has saved "
        "in redis.conf. Delete the lines for these settings from that file, and run again."
        for names, hosts in grouped(found).items()
    ]


def unsaved_role_warnings(
    groups: Sequence[MasterGroup], answers: Sequence[Answer], hosts: Sequence[str], rewrite_config: bool
) -> list[str]:
    """Warn if a node on one of ``hosts`` has no configuration file, or one that nobody writes its role into."""
    lent = {(answer.item.host, file) for answer in answers for file in answer.files.lendable}
    # A node that does not answer reports neither a file nor a process.
    nodes = [node for group in groups for node in group.nodes if node.process.pid]
    found = {answer.item.host for answer in answers if _without_role(answer)}
    found |= {
        node.host
        for node in nodes
        if not (node.config_file and (rewrite_config or (node.host, node.config_file) in lent))
    }
    affected = [host for host in hosts if host in found]
    if rewrite_config:
        cause, remedy = "cannot save its role in a file", "Give it a file that it can write"
    else:
        cause = "is not told to save its role (rewrite_config=false)"
        remedy = "Set rewrite_config=true, with a file that it can write"
    warning = (
        f"On {abridged(affected)}, a node {cause}, so it may restart as a second master."
        " The run then demotes it at once. It stops before the restart if clients keep writing to that node's address."
        f" {remedy}, or first stop such clients."
    )
    return [warning] if affected else []


def left_out(groups: Iterable[MasterGroup], hosts: Sequence[str], moving: Sequence[str]) -> list[str]:
    """Return a warning for each host outside ``--limit`` on which a switchover would erase edits of redis.conf.

    Moving a master off the hosts in ``moving`` runs CONFIG REWRITE on all of its nodes, but only the files on ``hosts``
    are backed up.
    """
    files: dict[str, list[str]] = {}
    for node in (node for group in groups if group.master_on(moving) for node in group.nodes):
        if node.host not in hosts and node.config_file:
            files.setdefault(node.host, []).append(node.config_file)
    return [
        f"{host}: is outside --limit, so a switchover may erase any pending edits of {abridged(names)}"
        for host, names in files.items()
    ]
