# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which counts of search commands on the old master leave a switchover lossless."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import LinkError, ReplyError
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


@pytest.mark.parametrize(
    ("modules", "flag", "is_lossless"),
    [
        (None, "write", True),
        ({"search": "80200"}, "readonly", False),
        ({"search": "80000"}, None, True),
        ({"search": "81000"}, None, True),
        ({"search": "79900"}, None, False),
        ({"search": "21020", "rejson": "80200"}, None, False),
        ({"search": "999999"}, None, False),
        (None, None, False),
    ],
)
def test_internal_command_is_judged_by_its_public_twin_or_else_by_the_version(
    modules: dict[str, str] | None, flag: str | None, is_lossless: bool
) -> None:
    def command_info(questions: list[tuple[str, ...]], **_options: bool) -> list[object]:
        rows = [None if name.startswith("_") else [name, -1, [flag]] for name in questions[0][2:]]
        return [rows if flag else ReplyError(str(OM), "COMMAND INFO", "NOPERM")]

    run = Mock(record=Record(lossless=True))
    run.snapshot.node.return_value = NodeView(OM, modules=("search",), profile=Profile(modules=modules))
    run.pool.node(OM).query.return_value = "cmdstat_FT.ALIASUPDATE:calls=1,\ncmdstat__FT.ALIASUPDATE:calls=1,"
    run.pool.node(OM).query_many = command_info
    notice_unflagged_writes(run, OM)
    assert run.record.lossless == is_lossless
