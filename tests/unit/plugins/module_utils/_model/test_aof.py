# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which rewrites of an append-only file count as routine."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.aof import is_routine_rewrite

REWRITING = {
    "aof_rewrite_in_progress": "1",
    "aof_current_rewrite_time_sec": "30",
    "aof_last_bgrewrite_status": "ok",
    "aof_base_size": "88",
    "rdb_last_bgsave_time_sec": "-1",
}


def test_rewrite_much_younger_than_the_link_is_routine() -> None:
    assert is_routine_rewrite(REWRITING, 60)


@pytest.mark.parametrize(
    "info",
    [
        pytest.param({"aof_current_rewrite_time_sec": "58"}, id="as old as the link"),
        pytest.param({"aof_last_bgrewrite_status": "err"}, id="tried again"),
        pytest.param({"rdb_last_bgsave_time_sec": "40"}, id="behind a snapshot"),
        pytest.param({"latest_fork_usec": "29000000"}, id="a slow fork"),
        pytest.param({"aof_base_size": "0"}, id="just turned on"),
        pytest.param({"aof_rewrite_in_progress": "0", "aof_current_rewrite_time_sec": "-1"}, id="only scheduled"),
    ],
)
def test_rewrite_that_may_be_the_first_is_not_routine(info: dict[str, str]) -> None:
    assert not is_routine_rewrite({**REWRITING, **info}, 60)
