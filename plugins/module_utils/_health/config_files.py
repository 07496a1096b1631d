# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks whether nodes can save the role that a move gives them: situation -> named checks, in both phases, only if the caller asks for it.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._checks.markers import fenced_nodes, overridden_nodes
from .._checks.result import CRITICAL, OK, Check
from .._model.address import Address
from .context import AFTER, CheckContext, counted


def role_changers(s: CheckContext, phase: str) -> list[Address]:
    """The nodes whose configuration files are to be written: those whose role may change, or has changed.

    A node that was started without a file is left out; it has a check of its own. So is a node with settings that an interrupted run left,
    because a file must not keep them. So is an old master that is still a master.
    """
    left = {*overridden_nodes(s.snapshot), *fenced_nodes(s.snapshot)}
    nodes = [node for node in s.nodes if node.address not in left and node.info.get("config_file")]
    if phase == AFTER:
        changed = [address for address in (s.old_master, s.snapshot.master_address) if address and s.old_master]
        nodes = [node for node in nodes if any(s.snapshot.same(node.address, address) for address in changed)]
        nodes = [node for node in nodes if not (node.is_master and s.snapshot.same(node.address, s.old_master))]
    return [node.address for node in nodes]


def check_node_files(s: CheckContext) -> list[Check]:
    """``node_config_writable``: every node whose role changes can write its configuration file. The old master has a check of its own."""
    saves = {
        address: text for address, text in s.evidence.role_saves.items() if not s.snapshot.same(address, s.old_master)
    }
    if not saves:
        return []
    failed = {address: text for address, text in saves.items() if text}
    if not failed:
        return [Check("node_config_writable", OK, f"{counted(len(saves), 'node')} saved their configuration")]
    return [
        Check(
            "node_config_writable",
            CRITICAL,
            f"{address} cannot save its configuration: {text}",
            "Look for a full disk, and at the owner and the permissions of its file and of the folder, which it must be able to write to. "
            "Until it can save, "
            "a restart gives it back the role that it had before the move.",
        )
        for address, text in failed.items()
    ]
