# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether Sentinel can change the role of each node."""

from __future__ import annotations

import pytest
from unit.builders import OM, R
from unit.situations import Case, before


def case(state: str | None, status: str, said: str, remedy: str = "") -> Case:
    return Case(str(state), "sentinel_commands", before(slaveof={OM: "known", R: state}), status, (said,), remedy)


CASES = [
    case("known", "ok", "every reachable node has SLAVEOF, with which Sentinel changes its role"),
    case(
        "renamed",
        "ok",
        "not known: whether each Sentinel has the name that SLAVEOF has on 10.0.0.2:6379 (rename-command)",
    ),
    case(
        None,
        "ok",
        "not known: whether the nodes have SLAVEOF, because COMMAND is refused (docs/reference/permissions.md)",
    ),
    case(
        "disabled",
        "warning",
        "node 10.0.0.2:6379: it has disabled SLAVEOF, so Sentinel cannot promote it if the master dies",
        "Remove rename-command SLAVEOF from the file of every node, and run a rolling restart.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_warns_only_if_slaveof_is_disabled(case: Case) -> None:
    case.verify()
