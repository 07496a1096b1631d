# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which counts of search commands on the old master leave a switchover lossless."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import LinkError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.queries.lossless import notice_unflagged_writes
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.record import Record
from unit.builders import OM

USED = {"ft.dictadd": 2}
CASES = {
    "unchanged": (USED, ("search",), "cmdstat_FT.DICTADD:calls=2,", "readonly", True),
    "one more": (USED, ("search",), "cmdstat_FT.DICTADD:calls=3,", "readonly", False),
    "a module of another name": (USED, ("ft",), "cmdstat_FT.DICTADD:calls=3,", "readonly", False),
    "reset": (USED, ("search",), "", "readonly", False),
    "unreachable": (USED, ("search",), LinkError(str(OM), "closed"), "readonly", False),
    "first use": ({}, ("search",), "cmdstat_FT.ALIASUPDATE:calls=1,", "readonly", False),
    "modules not listed": ({}, None, "cmdstat_FT._ALIASADDIFNX:calls=1,", "readonly", False),
    "flagged": ({}, ("search",), "cmdstat_FT.DICTDEL:calls=1,", "write", True),
    "a read": ({}, ("search",), "cmdstat_FT.DICTDUMP:calls=1,", "readonly", True),
    "no module": ({}, (), AssertionError("it must not be asked"), "", True),
}


@pytest.mark.parametrize("case", CASES)
def test_switchover_stays_lossless_only_without_new_unflagged_writes(case: str) -> None:
    before, modules, statistics, flag, is_lossless = CASES[case]
    run = Mock(record=Record(lossless=True))
    run.snapshot.node.return_value = NodeView(OM, modules=modules, profile=Profile(unflagged_writes=before))
    run.pool.node(OM).query.side_effect = [statistics]
    run.pool.node(OM).query_many.return_value = [[["name", -1, [flag]]]]
    notice_unflagged_writes(run, OM)
    assert run.record.lossless == is_lossless
