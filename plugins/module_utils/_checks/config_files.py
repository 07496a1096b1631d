# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether Sentinels and nodes can save their configuration.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection

from .._model.address import Address
from .._model.finding import CRITICAL, WARNING, Check, critical, finding, not_known, ok, refusal
from .._model.hints import WAIVE
from .._model.identity import own_nodes
from .._model.notes import no_config_file
from .._model.snapshot import Snapshot
from .._model.wording import counted, joined
from .._state.markers import fenced_nodes, overridden_nodes
from .._state.saving import (
    how_to_load_from_file,
    how_to_rewrite,
    included_twice,
    is_broken_by_rewrite,
    lacks_config_file,
    modules_from_arguments,
    with_loadmodule_step,
)
from .context import AFTER, CheckContext
from .spec import CheckSpec

FIRST_WITH_SAVE_ERRORS = (7, 0, 0)
"""Older Sentinels answer ``SENTINEL FLUSHCONFIG`` with OK even if they could not save."""
FAILING_STARTS = ("included_users", "module_arguments")


@CheckSpec(
    "sentinel_config_writable",
    "Each Sentinel can save its configuration. Needs `check_config_writable`.",
    before=90,
    after=90,
    statuses=(CRITICAL,),
)
def check_sentinel_config_writable(context: CheckContext) -> list[Check]:
    if not context.probes.config_saves:
        return []
    failed = {address: text for address, text in context.probes.config_saves.items() if text}
    if failed:
        return [sentinel_cannot_save(address, text) for address, text in failed.items()]
    silent = [
        view.address
        for view in context.snapshot.monitoring_sentinels
        if view.version < FIRST_WITH_SAVE_ERRORS and view.address in context.probes.config_saves
    ]
    if silent:
        return [not_known(f"before Redis 7.0 a Sentinel answers OK even if it could not save ({joined(silent)})")]
    return [ok("every reachable Sentinel saved its configuration")]


def sentinel_cannot_save(sentinel: Address, error: str) -> Check:
    """Return the critical finding for a Sentinel that has not answered ``SENTINEL FLUSHCONFIG`` with OK."""
    return finding(
        CRITICAL,
        f"Sentinel {sentinel} did not confirm that it can save its configuration: {error}",
        "Check that its disk is not full, and that it may write its configuration file and directory. Then send it"
        " SENTINEL FLUSHCONFIG. Until it can save, a restart gives it the master address in that file, which may be"
        " outdated.",
    ).about(sentinel)


@CheckSpec(
    "included_users",
    "From Redis 7.0 on, no included file has [a `user` or `loadmodule` line](../guides/redis-conf.md). Seen only "
    "on the node's own host. On Valkey 8.1.0 and 8.1.1, no password has a backslash or double quote, which a "
    "rewrite spoils.",
    before=385,
    codes=("included_users",),
    warns_in_move=True,
    waivable_in_move=True,
)
def check_included_users(context: CheckContext) -> list[Check]:
    found = [*_included_twice(context), *_spoiled_passwords(context)]
    return found or [
        ok("no included file that can be read from here has a user or loadmodule line that prevents a restart")
    ]


def _spoiled_passwords(context: CheckContext) -> list[Check]:
    nodes_by_names: dict[tuple[str, ...], list[Address]] = {}
    for node in context.nodes:
        if node.spoiled_by_rewrite:
            nodes_by_names.setdefault(node.spoiled_by_rewrite, []).append(node.address)
    return [
        _failing_start(
            context,
            "included_users",
            f"a CONFIG REWRITE, as in a switchover or failover, spoils {joined(names)} on {joined(nodes)}, because"
            " Valkey 8.1.0 and 8.1.1 do not escape backslashes and double quotes. After a restart, such a node does not"
            " start or cannot log in to its master",
            "Use values without those characters, or upgrade to Valkey 8.1.2 or later. Before a node restarts, check"
            " those lines in its file, which a failover may have spoiled already. The upgrade's switchover needs the"
            " waiver, and so do nodes whose files are read-only.",
        ).about(*nodes)
        for names, nodes in nodes_by_names.items()
    ]


def _included_twice(context: CheckContext) -> list[Check]:
    checks = []
    for node in context.nodes:
        for directive, files in included_twice(node).items():
            detail = (
                f"{node.address} has {directive} lines in the included file {joined(files)}: a CONFIG REWRITE, as in a"
                f" switchover or failover, repeats them in {node.info.get('config_file')}, and then the node"
                " cannot start"
            )
            remedy = (
                f"On every node, delete the {directive} lines from the included files and send "
                f"{how_to_rewrite(*context.nodes)}, which writes them to the main file."
            )
            if directive == "user":
                remedy += " Or keep them in an aclfile."
            checks.append(_failing_start(context, "included_users", detail, remedy).about(node.address))
    return checks


@CheckSpec(
    "module_arguments",
    "From Redis 7.0 on, no node with a configuration file gets [modules on its command line]"
    "(../guides/containers.md#modules-on-the-command-line), as in the official Redis 8 image. Other start commands are "
    "seen only on the node's own host, before its file is rewritten. In `status` it is a warning, and does not trigger "
    "`fail_on`.",
    before=386,
    codes=("module_arguments",),
    warns_in_move=True,
    waivable_in_move=True,
    is_advisory=True,
)
def check_module_arguments(context: CheckContext) -> list[Check]:
    """Find modules that ``CONFIG REWRITE`` adds to the file although the start command loads them too.

    A server that is told to load a module twice does not start.
    """
    nodes_by_paths: dict[tuple[str, ...], list[Address]] = {}
    for node in context.nodes:
        if node.info.get("config_file") and (paths := modules_from_arguments(node)):
            nodes_by_paths.setdefault(paths, []).append(node.address)
    return [
        _failing_start(
            context,
            "module_arguments",
            f"modules are loaded with --loadmodule on {joined(nodes)}. If a node can write its configuration file,"
            " every switchover, failover or CONFIG REWRITE adds them to it, and then the node cannot start again",
            "Load them only from the file. On one replica at a time, and on the master after a switchover: stop the"
            f" node, and {how_to_load_from_file(paths)} The master's switchover needs the waiver, and so do nodes whose"
            " files are read-only.",
        ).about(*nodes)
        for paths, nodes in nodes_by_paths.items()
    ] or [ok("no node with a configuration file is known to get modules on its command line")]


def _failing_start(context: CheckContext, name: str, detail: str, remedy: str) -> Check:
    """Return the finding for nodes that a switchover would keep from starting. In an outage it is only a warning."""
    if context.snapshot.has_running_master:
        return refusal(name, detail, f"{remedy} {WAIVE.format(check=name)}")
    return finding(WARNING, detail, remedy)


def failing_starts(snapshot: Snapshot, waivers: Collection[str]) -> list[Check]:
    """Return the findings, unless waived, for nodes that could not start again after a switchover."""
    context = CheckContext(snapshot)
    found = critical([*check_included_users(context), *check_module_arguments(context)])
    return [check for check in found if check.name not in waivers]


@CheckSpec(
    "config_file",
    "Every node has a configuration file. Otherwise a restart undoes its role.",
    before=380,
    statuses=(WARNING,),
)
def check_config_files(context: CheckContext) -> list[Check]:
    without = nodes_without_file(context.snapshot)
    if not without:
        return [ok("every reachable node was started with a configuration file")]
    remedy = (
        "Start each node from a file that it can write to. Otherwise it returns to its original role at each restart,"
        " and Sentinel needs about 20 s to correct that."
    )
    remedy = with_loadmodule_step(remedy, *map(context.snapshot.node, without))
    return [finding(WARNING, no_config_file(without), remedy).about(*without)]


def nodes_without_file(snapshot: Snapshot) -> list[Address]:
    """Return the nodes of this deployment that were started without a configuration file."""
    return [node.address for node in own_nodes(snapshot) if lacks_config_file(node)]


@CheckSpec(
    "node_config_writable",
    "Each node, or after a move the new master, can write its configuration file. Needs `check_config_writable`.",
    before=390,
    after=210,
    statuses=(CRITICAL,),
)
def check_node_config_writable(context: CheckContext) -> list[Check]:
    saves = {
        address: text
        for address, text in context.probes.role_saves.items()
        if not context.snapshot.same(address, context.old_master)
    }
    if not saves:
        return []
    failed = {address: text for address, text in saves.items() if text}
    if not failed:
        return [ok(f"CONFIG REWRITE succeeded on {counted(len(saves), 'node')}")]
    return [
        finding(
            CRITICAL,
            f"{address} did not confirm that it can save its configuration: {text}",
            with_loadmodule_step(
                "Check that its disk is not full, and that it may write its configuration file and directory. "
                "Until it can save, a restart gives it the role that is in that file.",
                context.snapshot.node(address),
            ),
        ).about(address)
        for address, text in failed.items()
    ]


def role_changers(context: CheckContext, phase: str) -> list[Address]:
    """Return the nodes on which to test ``CONFIG REWRITE``: those whose role may change or has changed.

    This skips nodes without a configuration file, which another check reports. It also skips nodes whose current state
    must not be saved: those with temporary settings from an interrupted run, an old master that is still a master, and
    those that could not start afterwards.

    ``phase`` is "before" or "after" the switchover.
    """
    left = {*overridden_nodes(context.snapshot), *fenced_nodes(context.snapshot)}
    left |= {node.address for node in context.nodes if is_broken_by_rewrite(node)}
    nodes = [node for node in context.nodes if node.address not in left and node.info.get("config_file")]
    if phase == AFTER:
        changed = [
            address
            for address in (context.old_master, context.snapshot.master_address)
            if address and context.old_master
        ]
        nodes = [node for node in nodes if any(context.snapshot.same(node.address, address) for address in changed)]
        nodes = [
            node for node in nodes if not (node.is_master and context.snapshot.same(node.address, context.old_master))
        ]
    return [node.address for node in nodes]
