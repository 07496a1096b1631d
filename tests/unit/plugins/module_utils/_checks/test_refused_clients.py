# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether clients have stayed with a node that is a replica now."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.refusals import Refusals
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import ClientRow
from unit.builders import OM, S
from unit.situations import (
    Case,
    after,
    case_after,
)


def client(command: str, idle_s: int = 0) -> ClientRow:
    return ClientRow(7, "shop", "10.0.0.7:50000", flags="N", command=command, idle_s=idle_s)


CASES = [
    case_after(
        id="readers, and a writer that has given up",
        name="refused_clients",
        context=after(clients={OM: (client("get"), client("exec"), client("set", idle_s=60)), S: ()}),
        status="ok",
        details=("no client was seen to write to a replica",),
    ),
    case_after(
        id="writers",
        name="refused_clients",
        context=after(clients={OM: (client("get"), client("hset"), client("exec"))}, refusals={OM: Refusals(3)}),
        status="warning",
        details=(
            "the replica 10.0.0.1:6379 refuses writes, and a write, script or EXEC was the last command of 2 connections from 10.0.0.7 (shop)",
        ),
    ),
    case_after(
        id="writers that have left",
        name="refused_clients",
        context=after(clients={OM: (client("get"),)}, refusals={OM: Refusals(3)}),
        status="warning",
        details=(
            "the replica 10.0.0.1:6379 refuses writes (3 during this check), but CLIENT LIST does not show which clients sent them",
        ),
    ),
    case_after(
        id="publishers",
        name="refused_clients",
        context=after(clients={OM: (client("publish"), client("publish", idle_s=60))}),
        status="warning",
        details=(
            "the replica 10.0.0.1:6379 gets messages that the master's subscribers miss, published by 1 connection from 10.0.0.7 (shop)",
        ),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_post_check_warns_of_clients_still_writing_to_replica(case: Case) -> None:
    case.verify()
