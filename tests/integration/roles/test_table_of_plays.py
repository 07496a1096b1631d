# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every role meets the keywords of a play. The oracles are the state of the servers, which hosts have reached the next task, and the role's result.

The four roles that a patching play uses meet every keyword, form and `serial`. So does each keyword meet every form and `serial`.
"""

from __future__ import annotations

import pytest

from lab.releases.plays import CHECKING, MOVING, OPTIONS, OTHER_ROWS, PATCHING_ROWS, TABLE, variables_read
from lab.servers.replica_priority import priority
from lab.sites.user_plays import play, role_task

pytestmark = pytest.mark.timeout(900)


def marks_of(role, keyword):
    # With `when`, two replicas may take over. The preferred one does so only if the module is faster than Sentinel.
    return [pytest.mark.timed] if keyword == "when" and role in MOVING else []


ROWS = [pytest.param(*row, marks=marks_of(*row[:2])) for row in PATCHING_ROWS]


def run_row(site, role, keyword):
    """Run a play of the table. Return how it ended, and the state of the role's result on each host that went on."""
    ended = TABLE[f"{role} with {keyword}"].run(site)
    assert [priority(node) for node in (*site.east.nodes(), *site.west.nodes())] == [100] * 6
    return ended, {host: read.get(f"{role}_result") for host, read in variables_read(ended).items()}


def test_play_matrix_covers_pairs_of_role_keyword_include_style_and_serial():
    for first, second, pairs in ((0, 2, 12), (0, 3, 12), (1, 2, 26), (1, 3, 27), (2, 3, 9)):
        assert len({(row[first], row[second]) for row in PATCHING_ROWS}) == pairs


@pytest.mark.parametrize(("role", "keyword", "form", "serial"), ROWS)
def test_roles_in_patch_play_handle_ansible_keywords_as_documented(own, role, keyword, form, serial):
    ended, results = run_row(own, role, keyword)
    as_before = {"east1": "slave", "east2": "master"}
    if keyword in ("ignore_errors", "rescue") or (keyword == "check" and role in MOVING):
        assert (ended.status, ended.moves, ended.went_on) == (0, 0, as_before)
        assert bool(ended.shown("RESCUED")) is (keyword == "rescue")
        assert (results["east2"] == "failed") is (keyword != "check")
    elif role in CHECKING:
        skipped = {"east1": "slave"} if keyword == "when" and serial == 1 else {}
        assert (ended.status, ended.went_on) == (2, as_before if keyword == "two" else skipped)
        assert ("fit_replicas" if role == "precheck" else "sentinels_reachable") in ended.text
    elif (keyword == "free" and serial != 1) or (keyword == "two" and not serial):
        assert (ended.status, ended.moves, ended.went_on) == (2, 0, {})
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


@pytest.mark.parametrize(("role", "keyword"), [row[:2] for row in OTHER_ROWS])
def test_ansible_keywords_do_not_bypass_safety_checks_of_non_patching_roles(own, role, keyword):
    only_plans = keyword == "check" and role in ("move_back", "drill")
    ended, results = run_row(own, role, keyword)
    goes_on = keyword in ("ignore_errors", "rescue") or only_plans
    assert (ended.status, ended.moves, set(ended.went_on)) == ((0, 0, {"east1", "east2"}) if goes_on else (2, 0, set()))
    if keyword in ("ignore_errors", "rescue") and role not in ("replace_host", "recover"):
        assert results == {"east1": "failed", "east2": "failed"}


def test_cordon_role_covers_all_hosts_of_batch(own):
    own.run(play(role_task("cordon"), vars=OPTIONS["cordon"]))
    cordoned = [priority(node) > 100 for node in own.east.nodes()]
    own.run(play(role_task("cordon"), vars={**OPTIONS["cordon"], "cordon_state": "absent"}))
    assert (cordoned, [priority(node) for node in own.east.nodes()]) == ([True, True, False], [100] * 3)
