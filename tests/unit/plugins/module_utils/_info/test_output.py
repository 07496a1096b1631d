# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules that only look return, and what they say if there is nothing to look at."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._info.output import deployment_view, require_master
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica
from unit.builders import L0, L1, NAME, OM, R, S, master_node, sentinel_view, snapshot
from unit.situations import dead, nodes, views


def test_one_reachable_sentinel_is_enough_to_find_master() -> None:
    require_master(snapshot([sentinel_view(L0), dead(sentinel_view(L1))]))


def test_error_names_address_and_reason_when_no_sentinel_is_reachable() -> None:
    with pytest.raises(RefusedError) as caught:
        require_master(snapshot([dead(view) for view in views()]))
    assert caught.value.code == "sentinel_unreachable"
    assert str(L0) in caught.value.sentence
    assert "Connection refused" in caught.value.sentence


def test_error_names_master_unknown_to_all_sentinels() -> None:
    with pytest.raises(RefusedError) as caught:
        require_master(snapshot(views(master=None, current=None, replicas=())))
    assert caught.value.code == "master_unknown"
    assert NAME in caught.value.sentence


def test_output_lists_attached_replicas_with_state_offset_and_lag() -> None:
    attached = (AttachedReplica(R, "online", 990, 1), AttachedReplica(S, "wait_bgsave", 0, 0))
    view = deployment_view(snapshot(nodes=nodes(master_node(link={"attached": attached}))))
    (master,) = [node for node in view["nodes"] if node["address"] == str(OM)]
    assert master["replication"]["replicas"] == [
        {"address": str(R), "state": "online", "offset": 990, "lag_s": 1},
        {"address": str(S), "state": "wait_bgsave", "offset": 0, "lag_s": 0},
    ]
