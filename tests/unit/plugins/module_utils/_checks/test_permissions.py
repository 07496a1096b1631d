# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the collection's user and Sentinel's user may send what a move needs."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.commands import PROBED_COMMANDS
from unit.builders import OM, R, S, master_node, replica_node
from unit.situations import (
    Case,
    before,
    nodes,
    views,
    with_view,
)

NOT_COORDINATED = {(OM, "watcher"): ("FAILOVER", "CLIENT PAUSE")}

LACKS = (
    f"on {OM} the user watcher of the Sentinels may not send FAILOVER, CLIENT PAUSE, which strategy coordinated needs"
)


CASES = [
    Case(
        "permitted", "sentinel_permissions", before(), "ok", ("no Sentinel was seen to refuse SENTINEL FAILOVER",), ""
    ),
    Case(
        "refused by one",
        "sentinel_permissions",
        before(with_view(0, failover_refused="NOPERM no")),
        "warning",
        ("Sentinel 10.0.0.1:26379 refuses SENTINEL FAILOVER: NOPERM no",),
        "Give the collection's user +sentinel|failover on the Sentinels (docs/reference/permissions.md).",
    ),
    Case(
        "refused by all",
        "sentinel_permissions",
        before(views(failover_refused="NOPERM no")),
        "critical",
        (
            "Sentinel 10.0.0.1:26379 refuses SENTINEL FAILOVER: NOPERM no; Sentinel 10.0.0.2:26379 refuses SENTINEL FAILOVER: NOPERM no; "
            "Sentinel 10.0.0.3:26379 refuses SENTINEL FAILOVER: NOPERM no",
        ),
    ),
    Case(
        "everything is permitted",
        "node_permissions",
        before(),
        "ok",
        (
            "the master was not seen to refuse the commands that block its writes and demote it, nor any replica to refuse CONFIG GET, SET or REWRITE",
        ),
        "",
    ),
    Case(
        "the master permits no pause",
        "node_permissions",
        before(nodes=nodes(master_node(refused={"CLIENT PAUSE": "NOPERM this user has no permissions"}))),
        "critical",
        ("the master 10.0.0.1:6379 refuses CLIENT PAUSE (CLIENT PAUSE: NOPERM this user has no permissions)",),
        "Give the collection's user these permissions on every node (docs/reference/permissions.md).",
    ),
    Case(
        "what a version lacks and nobody needs",
        "node_permissions",
        before(nodes=nodes(master_node(refused={"CLIENT PAUSE": "ERR syntax"}, write_pause=False))),
        "ok",
        (
            "the master was not seen to refuse the commands that block its writes and demote it, nor any replica to refuse CONFIG GET, SET or REWRITE",
        ),
    ),
    Case(
        "a replica cannot be steered",
        "node_permissions",
        before(nodes=nodes(replica_node(R, refused={"CONFIG SET": "ERR unknown command"}))),
        "warning",
        ("replica 10.0.0.2:6379 refuses CONFIG SET (CONFIG SET: ERR unknown command)",),
        "These commands are probably renamed or disabled on it (rename-command)."
        " If they are renamed, set their new names in renamed_commands, and check that each "
        "Sentinel knows them, too (sentinel rename-command). If they are disabled, enable them on every node: the run needs them.",
    ),
    Case(
        "Sentinel's user may",
        "sentinel_user",
        before(),
        "ok",
        ("Sentinel's user (default) may change the role of every reachable node",),
        "",
    ),
    Case(
        "Sentinel's user may not",
        "sentinel_user",
        before(sentinel_refused={OM: {"watcher": ()}, R: {"watcher": ("SLAVEOF", "CONFIG REWRITE")}}),
        "critical",
        ("on 10.0.0.2:6379 the user watcher of the Sentinels may not send SLAVEOF, CONFIG REWRITE",),
        "ACL SETUSER watcher +slaveof +config|rewrite on every node, and save it. Sentinel does not report such errors itself.",
    ),
    Case(
        "nobody tells of Sentinel's user",
        "sentinel_user",
        before(sentinel_refused={OM: None, R: {"default": ()}, S: {}}),
        "ok",
        (
            "not known: the permissions of Sentinel's user on 10.0.0.1:6379, 10.0.0.3:6379 cannot be read (that"
            " needs a connected Sentinel, CLIENT LIST and ACL DRYRUN, from Redis 7.0 on)",
        ),
    ),
    Case("the move is fenced", "sentinel_user", before(coordination_refused=NOT_COORDINATED), "warning", (LACKS,)),
    Case(
        "the move is coordinated",
        "sentinel_user",
        before(
            views(coordinated=True),
            [replace(master_node(), refused={"CLIENT PAUSE": "NOPERM no"}), replica_node(R), replica_node(S)],
            coordination_refused=NOT_COORDINATED,
        ),
        "critical",
        (LACKS,),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_checks_report_missing_acl_permissions_of_module_and_sentinel_users(case: Case) -> None:
    case.verify()


def test_any_required_command_denied_on_master_is_critical() -> None:
    """The check of permissions looks at every command that the failover tries beforehand."""
    for command in PROBED_COMMANDS:
        for write_pause in (True, False):
            node = master_node(refused={command: "NOPERM no"}, write_pause=write_pause)
            case = Case(command, "node_permissions", before(nodes=nodes(node)), "critical", ())
            found = case.found()
            if write_pause and command.startswith("CONFIG") and command != "CONFIG REWRITE":
                continue
            if not write_pause and "PAUSE" in command:
                continue
            assert found[0].status == "critical", command
