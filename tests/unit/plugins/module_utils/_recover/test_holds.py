# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A hold only blocks the next login, so it must also abort a resync that has got past that."""

from __future__ import annotations

from dataclasses import replace
from unittest.mock import Mock

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._recover.holds import CLOSED_PORT, Holds
from unit.plugins.module_utils._recover.test_choice import A, B, evidence, node

AWAY_AND_BACK = [("REPLICAOF", B.host, CLOSED_PORT), ("REPLICAOF", A.host, A.port)]


@pytest.mark.parametrize(
    ("link", "expected"),
    [("connect", []), ("connecting", []), ("handshake", AWAY_AND_BACK), ("sync", AWAY_AND_BACK), ("connected", [])],
)
def test_holding_replica_aborts_resync_already_in_handshake_or_transfer(link, expected):
    replica = replace(node(B, A, config={"masteruser": ""}), master_auth_set=False)
    job = Mock()
    job.pool.gather = lambda addresses, ask: {address: ask(address) for address in addresses}
    send = job.pool.node(B).query_many
    send.return_value = [["slave", A.host, A.port, link, 0]]
    assert Holds(job).hold(evidence(replica), [replica], is_saved=False)
    assert [command for call in send.call_args_list[1:] for command in call.args[0]] == expected
