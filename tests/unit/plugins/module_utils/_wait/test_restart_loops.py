# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A wait for servers ends at a node that is started again and again, although each load looks like progress."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.restart_loops import IS_LOOPING, RUN_IDS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.deadline import Verdict
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.servers import ServersWait


@pytest.mark.parametrize(
    ("polls", "is_looping"),
    [("aaaaaaa", False), ("a-b-cc-", False), ("a-b-c-d", True), ("abc+def", False)],
    ids=["a long load", "the third start", "the fourth start", "ready in between"],
)
def test_wait_ends_after_three_starts_that_did_not_last(polls, is_looping):
    """Each letter is the run id at one poll. At `-` the node does not answer, and at `+` only others are awaited."""
    wait = ServersWait(3600, 20)
    for now_s, run_id in enumerate(polls):
        awaited = {} if run_id == "+" else {RUN_IDS: {"db:6379": run_id.strip("-")}}
        verdict, _lines = wait.assess(now_s, {"settled": False, "mark": str(now_s), "missing": [], **awaited})
    failure = wait.with_advice({"msg": "Gave up.", "remedy": "Wait."})
    assert (verdict == Verdict.STALLED, IS_LOOPING in failure) == (is_looping, is_looping)
    assert failure["msg"].startswith("db:6379 has started 3 times" if is_looping else "Gave up.")
