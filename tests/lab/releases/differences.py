# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares how a play ends on this tree with what is recorded of the releases. Each difference needs its upgrade step."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import Any

import yaml
from packaging.version import Version

from lab.checkout import CHECKOUT
from lab.releases.plays import CASES, comparable_play_outcome, recorded_play_names
from lab.releases.records import read_patched_file, releases_with_file
from lab.sites.user_plays import PlayOutcome, UserProject

V1_0, V1_1, V1_2, V1_3, V1_4, V1_5 = "1.0.0", "1.1.0", "1.2.0", "1.3.0", "1.4.0", "1.5.0"


@dataclass(frozen=True)
class UpgradeStep:
    """An upgrade step, and the differences that it explains.

    Attributes:
        words: Words of the step in the porting guide of a later version, or on the upgrade page.
        plays: Patterns for the names of plays.
        differences: Patterns for `key: on the release -> here`.
    """

    release: str
    words: str
    plays: tuple[str, ...]
    differences: tuple[str, ...] = ("*",)

    def explains(self, release: str, name: str, difference: str) -> bool:
        return (
            release == self.release
            and any(fnmatchcase(name, pattern) for pattern in self.plays)
            and any(fnmatchcase(difference, pattern) for pattern in self.differences)
        )


_RUN_AGAIN = (
    *("a check beside *", "* of localhost", "a free strategy *", "a time limit *", "other options *"),
    *("the play's own *", "a start at *", "a condition on *", "a loss in *"),
)
_CHECKS = ("* reads precheck_result: *", "* reads postcheck_result: *")
_OF_HOOKS = tuple(f"east2 reads {name}: *" for name in ("cache_host", "stage", "is_warm", "_ticket"))

STEPS = (
    UpgradeStep(V1_1, "some harmless plays are no longer refused", _RUN_AGAIN),
    UpgradeStep(V1_1, "leaves a skipped result", ("*skipped*", "* with when"), ("* reads *: * -> skipped",)),
    UpgradeStep(V1_1, "every host gets what a hook sets", ("hooks",), _OF_HOOKS),
    UpgradeStep(V1_1, "saves the priority of an earlier run", ("a cordon that *",), ("* reads saved: False -> True",)),
    *(
        step
        for release in (V1_0, V1_1)
        for step in (
            UpgradeStep(release, "saves the priority of an earlier run", ("a cordon that *",), ("*: ok -> changed",)),
            UpgradeStep(release, "a host without a master's name", ("a move beside *",), ("status: 2 -> 0", "web1 *")),
        )
    ),
    # 1.0.0 followed the first host alone, and left the master on a host that went on.
    UpgradeStep(
        V1_0,
        "every host of a batch counts",
        ("* with when", "failover with [tdc]*", "drain with run_once", "drain with delegate_to", "postcheck with two"),
    ),
    UpgradeStep(V1_0, "every host of a batch counts", ("* with rescue",), ("status: 2 -> 0", "east2 *: None -> *")),
    UpgradeStep(V1_0, "several hosts of one deployment need `serial: 1`", ("drain with free",)),
    UpgradeStep(V1_0, "several hosts of one deployment need `serial: 1`", ("* with free",), ("status: 1 -> 2",)),
    UpgradeStep(
        V1_0,
        "no longer pass a failed pre-check",
        tuple(f"{role} with ignore_errors" for role in ("drain", "cordon", "move_back")),
    ),
    UpgradeStep(
        V1_0, "a role that has failed `is failed`", ("* with ignore_errors", "* with rescue"), ("* -> failed",)
    ),
    UpgradeStep(V1_0, "refused if the run could break that guard", ("an expected_master that is not",)),
    UpgradeStep(V1_0, "keeps the results of earlier checks", ("a role skipped after *", "a skipped playbook"), _CHECKS),
    UpgradeStep(
        V1_0, "put a `when` with the lookup `master`", ("a condition on *",), ("*failover_result: skipped -> ok",)
    ),
    UpgradeStep(
        V1_2, "monitor a master by host name", ("the status of a master *",), ("* reads status: ok -> warning",)
    ),
    UpgradeStep(V1_3, "the run stops if no replica elsewhere can be promoted", ("own tasks on a shared machine",)),
)

FIXES = (
    UpgradeStep(V1_2, "keeps the value that a hook gives it", ("a fact for all hosts but one",), ("east2 reads *",)),
    UpgradeStep(V1_3, "with the master still on it", ("a maintenance of a machine *",), ("moves: 0 -> 1", "*master*")),
    UpgradeStep(V1_3, "no longer stops at a replica that could not take over", ("a maintenance resumed at *",)),
    UpgradeStep(
        V1_3, "the remaining hosts get the fact", ("a fact for all hosts but one",), ("status: 2 -> 0", "*: None -> *")
    ),
    UpgradeStep(
        V1_3, "a dry run no longer reports a change", ("a lifted cordon *",), ("* reads dry_run: True -> False",)
    ),
    UpgradeStep(
        V1_4, "no longer replaces a host's value", ("a boolean for *",), ("east3 reads is_master: True -> False",)
    ),
    UpgradeStep(V1_4, "goes on once one rewrite", ("a maintenance of a replica that always *",)),
    UpgradeStep(V1_4, "no longer passed over for a routine rewrite", ("a routine rewrite *",)),
    UpgradeStep(V1_4, "a `restart` goes on", ("a restart on a shared machine",)),
    UpgradeStep(V1_4, "no longer replaces a host's value", ("values that a hook *",), ("east3 reads is_master: *",)),
    UpgradeStep(V1_5, "replaces an earlier small number", ("a new weight *",), ("east3 reads *",)),
    UpgradeStep(V1_5, "also copies it to `localhost`", ("a role's fact *",), ("status: 2 -> 0", "*: None -> *")),
)
"""Wrong results of a release. They need no step of the user, so their words are those of a later bug fix."""


def _notes(release: str, section: str) -> str:
    """One section of the release notes of all versions after a release, also of the unreleased one."""
    released = yaml.safe_load((CHECKOUT / "changelogs/changelog.yaml").read_text())["releases"]
    notes = [it["changes"] for version, it in released.items() if Version(version) > Version(release)]
    notes += [yaml.safe_load(file.read_text()) for file in CHECKOUT.glob("changelogs/fragments/*.yml")]
    return "\n".join(entry for it in notes for entry in it.get(section, ())).replace("``", "`")


def changelog_bugfixes_since(release: str) -> str:
    """What later versions have fixed."""
    return _notes(release, "bugfixes")


def upgrade_steps_since(release: str) -> str:
    """What the user of a release must read: the porting guides of all later versions, and their part of the upgrade page."""
    sections = (it.split("\n", 1) for it in (CHECKOUT / "docs/guides/upgrade.md").read_text().split("\n## To ")[1:])
    later = (text for version, text in sections if Version(version) > Version(release))
    return "\n".join([_notes(release, "breaking_changes"), *later])


def recorded_outcomes(release: str) -> dict[str, dict[str, Any]]:
    """How each play has ended on a release."""
    return read_patched_file("plays.json")[release]


def unexplained_differences(name: str, here: Mapping[str, Any]) -> list[str]:
    """The differences from the releases that no upgrade step explains."""
    found = []
    for release in (release for release in releases_with_file("plays.json") if name in recorded_play_names(release)):
        there = recorded_outcomes(release)[name]
        for key in sorted({*there, *here}):
            difference = f"{key}: {there.get(key)} -> {here.get(key)}"
            is_listed = any(step.explains(release, name, difference) for step in (*STEPS, *FIXES))
            if there.get(key) != here.get(key) and not is_listed:
                found.append(f"{release}, {difference}")
    return found


def assert_play_matches_releases(site: UserProject, name: str) -> PlayOutcome:
    """Run a play, and fail if it ends otherwise than on a release."""
    ended = CASES[name].run(site)
    differences = unexplained_differences(name, comparable_play_outcome(site, ended))
    assert not differences, "\n".join(differences)
    return ended
