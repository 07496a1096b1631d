# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Servers that cannot be asked: the cause, the remedy, and the check `nodes_reachable`."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.baseline import Baseline
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.access import access_check
from unit.builders import (
    R,
    S,
    replica_entry,
)
from unit.situations import (
    BASELINE,
    Case,
    after,
    case_after,
    nodes_after,
    unreachable,
    views_after,
)


def baseline_without(address: Address) -> Baseline:
    """The baseline as it is if this node could not be asked before the move."""
    return replace(
        BASELINE,
        nodes=tuple(replace(node, reachable=False) if node.address == address else node for node in BASELINE.nodes),
    )


SEEN_DOWN = views_after(replicas=(replica_entry(S, master=R, flags=frozenset({"slave", "s_down"})),))

CASES = [
    case_after(id="all", name="nodes_reachable", context=after(), status="ok", details=("all 3 nodes answer",)),
    case_after(
        id="one does not",
        name="nodes_reachable",
        context=after(SEEN_DOWN, nodes_after(unreachable(S))),
        status="critical",
        details=("node 10.0.0.3:6379: Connection refused",),
        remedy="Start it. If it is gone for good, let the Sentinels forget it: run redis_ha.sentinel.forget with -e forget_servers=HOST:PORT.",
    ),
    case_after(
        id="one is heard by others",
        name="nodes_reachable",
        context=after(nodes=nodes_after(unreachable(S))),
        status="critical",
        details=("node 10.0.0.3:6379: Connection refused",),
        remedy="Check its bind and firewall. Behind NAT, set address_map.",
    ),
    case_after(
        id="one is heard by others, as before",
        name="nodes_reachable",
        context=after(nodes=nodes_after(unreachable(S)), baseline=baseline_without(S)),
        status="ok",
        details=(
            "10.0.0.3:6379 cannot be reached from here (Connection refused), but Sentinel 10.0.0.1:26379 reaches it",
        ),
    ),
    case_after(
        id="one did not before",
        name="nodes_reachable",
        context=after(SEEN_DOWN, nodes_after(unreachable(S)), baseline=baseline_without(S)),
        status="warning",
        details=("node 10.0.0.3:6379: Connection refused (as in the baseline)",),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_post_check_fails_on_node_that_became_unreachable_since_baseline(case: Case) -> None:
    case.verify()


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("auth", "node_auth"),
        ("tls", "node_tls"),
        ("not_permitted", "node_not_permitted"),
        ("strange", "node_unreachable"),
    ],
)
def test_node_access_error_maps_to_error_code_with_remedy(code: str, expected: str) -> None:
    check = access_check(NodeView(R, "no", code))
    assert (check.name, check.detail) == (expected, "node 10.0.0.2:6379: no")
    assert check.remedy


def test_remedy_depends_on_error_kind_not_message_text() -> None:
    remedies = {kind: access_check(NodeView(R, "no", "unreachable", kind)).remedy for kind in ErrorKind}
    shared = {
        ErrorKind.REFUSED: ErrorKind.OTHER,
        ErrorKind.HANDSHAKE_CLOSED: ErrorKind.OTHER,
        ErrorKind.NO_ROUTE: ErrorKind.NO_CONTACT,
    }
    assert all(remedies[kind] == remedies[like] for kind, like in shared.items())
    assert len(set(remedies.values())) == len(ErrorKind) - len(shared)
    assert access_check(NodeView(R, "its reply says protected mode", "unreachable")).remedy == remedies[ErrorKind.OTHER]
