# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The error codes with which the checks refuse a move."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.master import check_master_node
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.permissions import check_failover_permitted
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.quorum import check_quorum
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.replicas import check_replicas_exist
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.sentinels import (
    check_master_known,
    check_sentinels_agree,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.tilt import check_tilt
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.finding import Check, critical
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import Role
from unit.builders import OM, R, S, master_entry, master_node, replica_node, snapshot
from unit.situations import codes, nodes, unreachable, views, with_view

HEALTHY = snapshot()


@pytest.mark.parametrize(
    ("checks", "expected"),
    [
        (check_master_known(HEALTHY), []),
        (check_master_known(snapshot(views(master=None, current=None))), ["master_unknown"]),
        (check_master_known(snapshot(with_view(1, master=None, current=None))), ["sentinels_disagree"]),
        (check_sentinels_agree(HEALTHY), []),
        (check_sentinels_agree(snapshot(with_view(1, current=R))), ["sentinels_disagree"]),
        (check_sentinels_agree(snapshot(with_view(1, master=master_entry(config_epoch=2)))), ["sentinels_disagree"]),
        (check_tilt(HEALTHY), []),
        (check_tilt(snapshot(with_view(1, tilt=True))), ["tilt"]),
        (check_quorum(HEALTHY), []),
        (check_quorum(snapshot(with_view(1, quorum_ok=False))), ["no_quorum"]),
        (check_replicas_exist(HEALTHY), []),
        (check_replicas_exist(snapshot(views(replicas=()))), ["no_replica"]),
        (check_failover_permitted(HEALTHY, views()), []),
        (check_failover_permitted(HEALTHY, with_view(1, failover_refused="NOPERM")), []),
        (check_failover_permitted(HEALTHY, views(failover_refused="NOPERM")), ["sentinel_not_permitted"]),
        (check_master_node(HEALTHY), []),
        (check_master_node(snapshot(nodes=nodes(unreachable(OM, "tls")))), ["node_tls"]),
        (check_master_node(snapshot(nodes=nodes(replica_node(OM, role=Role("replica", 1, R))))), ["master_is_replica"]),
        (check_master_node(snapshot(nodes=nodes(master_node(compatible_version=(5, 0, 14))))), ["server_too_old"]),
        (
            check_master_node(snapshot(nodes=nodes(master_node(link={"failover_state": "waiting-for-sync"})))),
            ["node_failover_in_progress"],
        ),
        (
            check_master_node(snapshot(nodes=nodes(master_node(config={"replica-read-only": "no"})))),
            ["replica_writable"],
        ),
        (check_master_node(snapshot(nodes=nodes(master_node(S)))), ["two_masters"]),
    ],
)
def test_failed_checks_give_expected_error_code_and_remedy(checks: list[Check], expected: list[str]) -> None:
    assert codes(checks) == expected
    assert all(check.remedy for check in critical(checks))
