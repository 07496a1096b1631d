# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which node that says it is a master may be demoted at once, and which must be left alone."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.second_master import demote
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import LinkError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.second_masters import (
    CHANGES_OF_ROLE,
    second_masters,
)
from unit.builders import OM, R, S, master_entry, master_node, replica_node, snapshot
from unit.situations import dead, unreachable, views, with_view

MASTER = master_node(info={"uptime_in_seconds": "500"})


def seen(sentinels: Any = None, master: Any = MASTER, **info: str) -> Snapshot:
    return snapshot(sentinels, [master, master_node(R, info={"uptime_in_seconds": "2", **info}), replica_node(S)])


def test_node_restarted_as_master_is_selected_for_demotion_despite_stale_sentinel() -> None:
    assert second_masters(seen(), (OM, R, S)) == {R: OM}
    assert second_masters(seen(with_view(1, current=R, master=master_entry(config_epoch=0))), (R,)) == {R: OM}
    assert second_masters(seen(), (OM, S)) == {}


LEFT_ALONE = {
    "it has served a replica": seen(sync_full="1"),
    "the master has restarted since": seen(uptime_in_seconds="600"),
    "the master does not answer": seen(master=unreachable(OM)),
    "the master is a replica": seen(master=replica_node(OM, info=MASTER.info)),
    "a failover is in progress": seen(with_view(1, master=master_entry(flags=frozenset({"failover_in_progress"})))),
    "a Sentinel reports it in a later epoch": seen(with_view(1, current=R, master=master_entry(config_epoch=2))),
    "a Sentinel reports it in the same epoch": seen(with_view(1, current=R)),
    "most Sentinels are silent": seen([views()[0], *map(dead, views()[1:])]),
}


@pytest.mark.parametrize("why", LEFT_ALONE)
def test_second_master_is_not_demoted_if_possibly_legitimate(why: str) -> None:
    assert second_masters(LEFT_ALONE[why], (OM, R, S)) == {}


class Node:
    """A node that has these statistics, and keeps what it is told."""

    def __init__(self, statistics: str | None) -> None:
        self._statistics = statistics
        self.told: list[object] = []

    def query(self, *_command: object) -> str:
        if self._statistics is None:
            raise LinkError(str(R), "the reply timed out")
        return self._statistics

    def execute_many_once(self, commands: list[tuple[object, ...]]) -> None:
        self.told += [command[0] for command in commands]

    def query_many(self, commands: list[tuple[object, ...]], keep_errors: bool) -> list[str]:
        self.told += [command[1] for command in commands]
        return ["OK"] * len(commands)

    def send(self, commands, timeout_s, once):
        return lambda: self.query_many(commands, keep_errors=True)


@pytest.mark.parametrize(
    ("statistics", "rewrite", "told"),
    [
        ("", True, ["REPLICAOF", "KILL", "KILL", "REWRITE"]),
        ("", False, ["REPLICAOF", "KILL", "KILL"]),
        ("cmdstat_slaveof:calls=1,usec=9", True, []),
        (None, True, []),
    ],
)
def test_second_master_is_demoted_only_if_command_stats_show_no_promotion(
    statistics: str | None, rewrite: bool, told: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(f"{demote.__module__}.ask_node_and_settings", lambda _client: MASTER)
    node: Any = Node(statistics)
    assert (demote(node, OM, CHANGES_OF_ROLE, rewrite), node.told) == (bool(told), told)
