# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells which changes of public names the upgrade steps since the last release do not mention."""

from __future__ import annotations

import re
from collections.abc import Iterable

import yaml
from packaging.version import Version

from lab.checkout import CHECKOUT
from lab.releases.records import LAST_RELEASE

SECTIONS = ("breaking_changes", "removed_features")


def upgrade_steps() -> str:
    """The upgrade steps of all versions after the last release, from the changelog and its fragments."""
    released = yaml.safe_load((CHECKOUT / "changelogs/changelog.yaml").read_text())["releases"]
    notes = [it["changes"] for version, it in released.items() if Version(version) > Version(LAST_RELEASE)]
    notes += [yaml.safe_load(file.read_text()) for file in CHECKOUT.glob("changelogs/fragments/*.yml")]
    return "\n".join(entry for it in notes for section in SECTIONS for entry in it.get(section, ()))


def _subject(line: str) -> str:
    """What a line is about: `module a option b` for `module a option b default 1`."""
    return re.sub(r"( exists| required| default .*|\.yml)$", "", line)


def without_upgrade_step(changed: Iterable[str], steps: str) -> list[str]:
    """The changed lines of surface.txt or results.txt whose name no step has as code.

    The step for a module also covers its options, and that for a result its keys.
    """
    named = set(re.findall(r"\w+", " ".join(re.findall(r"``(.+?)``", steps))))
    subjects = {line: _subject(line) for line in changed}
    told = [subject for subject in subjects.values() if re.findall(r"\w+", subject)[-1] in named]
    covered = tuple(subject + separator for subject in told for separator in " .")
    return sorted(line for line, subject in subjects.items() if not f"{subject} ".startswith(covered))
