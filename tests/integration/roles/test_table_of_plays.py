# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The roles meet the keywords of a play. The oracles are the state of the servers, which hosts have reached the next task, and the role's result.

All roles are entered by the same tasks, as contract/test_roles.py shows, so a keyword needs only some of them. The gates are
each role's own, so each role meets `ignore_errors` and `rescue`.
"""

from __future__ import annotations

from itertools import cycle

import pytest

from lab.releases.plays import CHECKING, OPTIONS, SHUT_GATES, UserPlay, play_with_keyword, variables_read
from lab.servers.replica_priority import priority
from lab.sites.user_plays import play, role_task

pytestmark = pytest.mark.timeout(900)


AS_BEFORE = {"east1": "slave", "east2": "master"}
ROWS = [
    # With `when`, two replicas may take over. The preferred one does so only if the module is faster than Sentinel.
    pytest.param("failover", "when", "import_role", 0, marks=pytest.mark.timed),
    ("failover", "tags", "roles", 0),
    ("failover", "run_once", "import_role", 1),
    ("failover", "delegate_to", "include_role", 2),
    ("failover", "free", "roles", 1),
    ("drain", "run_once", "include_role", 2),
    ("drain", "free", "import_role", 2),
    ("drain", "two", "roles", 1),
    ("precheck", "tags", "include_role", 2),
    ("move_back", "check", "include_role", 0),
]


@pytest.mark.parametrize(("role", "keyword", "form", "serial"), ROWS)
def test_roles_in_patch_play_handle_ansible_keywords_as_documented(own, role, keyword, form, serial):
    ended = play_with_keyword(role, keyword, form, serial).run(own)
    assert [priority(node) for node in (*own.east.nodes(), *own.west.nodes())] == [100] * 6
    results = {host: read.get(f"{role}_result") for host, read in variables_read(ended).items()}
    if keyword == "check":
        assert (ended.status, ended.moves, ended.went_on) == (0, 0, AS_BEFORE)
        assert results["east2"] != "failed"
    elif role in CHECKING:
        assert (ended.status, ended.went_on, "fit_replicas" in ended.text) == (2, {}, True)
    elif keyword == "free" and serial != 1:
        assert (ended.status, ended.moves, ended.went_on, "or serial: 1" in ended.text) == (2, 0, {}, True)
    elif keyword == "when":
        # The play has skipped the role on east1, so the master may go there.
        assert (ended.status, ended.moves, set(ended.went_on)) == (0, 1, {"east1", "east2"})
        assert (ended.went_on["east2"], results) == ("slave", {"east1": "changed", "east2": "changed"})
    else:
        deployments = 2 if keyword == "two" else 1
        assert (ended.status, ended.moves, list(ended.went_on.values())) == (
            0,
            deployments,
            ["slave"] * 2 * deployments,
        )
        # In a batch of its own, the first host has no master to move.
        assert (results["east1"], results["east2"]) == ("ok" if serial == 1 else "changed", "changed")


@pytest.mark.parametrize(
    ("keyword", "forms"),
    [("ignore_errors", ("import_role", "include_role", "roles")), ("rescue", ("include_role", "import_role"))],
    ids=["ignore_errors", "rescue"],
)
def test_play_goes_on_after_the_gate_of_each_role_has_refused(own, keyword, forms):
    plays = []
    for role, form in zip(OPTIONS, cycle(forms)):
        # With a serial of 1, a role that moves masters would have nothing to refuse on the first host.
        serial = {"precheck": 1, "drain": 2}.get(role, 0)
        (made,) = play_with_keyword(role, keyword, form, serial).plays
        plays.append({**made, "name": role, "vars": OPTIONS[role] | SHUT_GATES[role]})
    ended = UserPlay(plays).run(own)
    assert (ended.status, ended.moves) == (0, 0)
    assert [priority(node) for node in (*own.east.nodes(), *own.west.nodes())] == [100] * 6
    for role in OPTIONS:
        part = ended.of_play(role)
        assert (part.went_on, bool(part.shown("RESCUED"))) == (AS_BEFORE, keyword == "rescue"), role
        if role not in ("replace_host", "recover"):
            results = {host: read[f"{role}_result"] for host, read in variables_read(part).items()}
            assert results == {"east1": "failed", "east2": "failed"}, role


def test_cordon_role_covers_all_hosts_of_batch(own):
    own.run(play(role_task("cordon"), vars=OPTIONS["cordon"]))
    cordoned = [priority(node) > 100 for node in own.east.nodes()]
    own.run(play(role_task("cordon"), vars={**OPTIONS["cordon"], "cordon_state": "absent"}))
    assert (cordoned, [priority(node) for node in own.east.nodes()]) == ([True, True, False], [100] * 3)
