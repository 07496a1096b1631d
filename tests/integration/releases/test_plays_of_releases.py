# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plays of users end as on the releases. roles/test_table_of_plays.py makes the same comparison for its table."""

from __future__ import annotations

import pytest
from ansible.release import __version__

from lab.releases.differences import (
    FIXES,
    STEPS,
    assert_play_matches_releases,
    changelog_bugfixes_since,
    recorded_outcomes,
    upgrade_steps_since,
)
from lab.releases.plays import CASES, FURTHER, recorded_play_names
from lab.releases.records import LAST_RELEASE, releases_with_file
from lab.sites.user_plays import two_deployments

pytestmark = pytest.mark.timeout(900)
IN_CI = ("skipped roles", "hooks", "a fact for all hosts but one")
REFUSED = ("an expected_master that is not", "own tasks on a shared machine")


@pytest.fixture(scope="module")
def servers():
    with two_deployments() as started:
        yield started


@pytest.mark.parametrize("name", [pytest.param(name, marks=[pytest.mark.ci] * (name in IN_CI)) for name in FURTHER])
def test_user_play_has_same_outcome_as_on_earlier_releases(servers, name):
    if name.startswith("a key beside") and tuple(map(int, __version__.split(".")[:2])) < (2, 19):
        pytest.skip("this ansible-core takes the whole dictionary for undefined")
    with CASES[name].site(*servers) as site:
        ended = assert_play_matches_releases(site, name)
    assert (ended.status, bool(ended.went_on)) == ((2, False) if name in REFUSED else (0, True))


@pytest.mark.ci
def test_outcomes_of_all_compatibility_plays_are_recorded_for_past_releases():
    """If this fails, run `tests/tools/record.py RELEASE --plays NAME`."""
    assert LAST_RELEASE in releases_with_file("plays.json")
    assert recorded_play_names(LAST_RELEASE) == list(CASES)
    for release in releases_with_file("plays.json"):
        assert sorted(recorded_outcomes(release)) == sorted(recorded_play_names(release)), release


@pytest.mark.ci
def test_every_allowed_behavior_change_is_documented_as_upgrade_step_or_bug_fix():
    assert [step.words for step in STEPS if step.words not in upgrade_steps_since(step.release)] == []
    assert [fix.words for fix in FIXES if fix.words not in changelog_bugfixes_since(fix.release)] == []
