# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the master would have its data after a restart."""

from __future__ import annotations

import pytest
from unit.builders import master_node
from unit.situations import Case, before, nodes, settings


def case(name: str, status: str, said: str, remedy: str = "", aof: str = "0", **config: str) -> Case:
    master = master_node(config=settings(**config), info={"aof_enabled": aof})
    return Case(name, "persistence", before(nodes=nodes(master)), status, (said,), remedy)


CASES = [
    case("snapshots", "ok", "the master is configured to save its data", save="3600 1"),
    case("an append-only file", "ok", "the master is configured to save its data", aof="1", save=""),
    case("save may not be read", "ok", "not known: whether the master saves snapshots (CONFIG GET save)"),
    case(
        "nothing is saved",
        "warning",
        "the master 10.0.0.1:6379 saves nothing: if it is restarted before Sentinel has replaced it, it loses its data, and so does every replica",
        "On every node, send CONFIG SET appendonly yes and CONFIG REWRITE. Or turn off automatic restarts of crashed"
        " nodes. If they are off, or you can afford to lose the data, add persistence to waivers.",
        save="",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_warns_if_master_has_neither_rdb_nor_aof(case: Case) -> None:
    case.verify()
