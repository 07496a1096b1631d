# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every public name and default of every release is still there, and a new check fails no run."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import CHECKS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.spec import CheckSpec, Required
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.finding import CRITICAL, WARNING
from tools.surface import ROOT, surface

from lab.releases.records import LAST_RELEASE, RELEASES, read_public_names

MAY_GO = (" internal", " required")
"""An internal plugin may become public, and a required option optional."""


@pytest.fixture(scope="module")
def today() -> set[str]:
    return surface(ROOT)


@pytest.fixture(scope="module")
def private() -> set[str]:
    """The plugins, as `KIND NAME`, that every release which had them has marked as internal."""
    marked, public = set(), set()
    for release in RELEASES:
        lines = read_public_names(release, "surface.txt")
        internal = {line.removesuffix(" internal") for line in lines if line.endswith(" internal")}
        marked |= internal
        public |= {line.removesuffix(" exists") for line in lines if line.endswith(" exists")} - internal
    return marked - public


@pytest.mark.parametrize("release", RELEASES)
def test_no_released_public_name_was_removed(release: str, today: set[str], private: set[str]) -> None:
    free = (*(f"{plugin} " for plugin in private), *(f"group all has {plugin.split()[1]} " for plugin in private))
    gone = read_public_names(release, "surface.txt") - today
    assert sorted(line for line in gone if not f"{line} ".startswith(free) and not line.endswith(MAY_GO)) == []


@pytest.mark.parametrize("release", RELEASES)
def test_no_option_has_become_required(release: str, today: set[str], private: set[str]) -> None:
    released = read_public_names(release, "surface.txt")
    owners = {line: " ".join(line.split()[:2]) for line in today - released if line.endswith(" required")}
    assert [line for line, owner in owners.items() if f"{owner} exists" in released and owner not in private] == []


def ways_to_fail_a_run(spec: CheckSpec) -> list[str]:
    """How a check can change an exit status. The unit tests hold its `statuses` against what it reports."""
    ways = {
        "it can be critical: declare statuses=(WARNING,)": CRITICAL in spec.statuses,
        "it can refuse a switchover: remove required": spec.required is not None,
        "it fails fail_on=warning: declare is_advisory=True": not spec.is_advisory,
    }
    return [way for way, applies in ways.items() if applies]


def test_health_check_added_since_last_release_cannot_change_exit_status() -> None:
    released = read_public_names(LAST_RELEASE, "surface.txt")
    new = [spec for name, spec in CHECKS.items() if f"check {name}" not in released]
    assert [f"{spec.name}: {way}" for spec in new for way in ways_to_fail_a_run(spec)] == []


@pytest.mark.parametrize(
    "change", [{"statuses": (WARNING, CRITICAL)}, {"required": Required.TO_MOVE}, {"is_advisory": False}], ids=str
)
def test_compatibility_check_detects_health_checks_that_can_fail_run(change: dict[str, object]) -> None:
    assert len(ways_to_fail_a_run(replace(CHECKS["announced_name"], **change))) == 1


def test_plugin_public_in_any_release_is_not_treated_as_internal(private: set[str]) -> None:
    assert {"module guard", "filter window_end"} <= private
    assert not {"filter check_lines", "filter topology_lines", "filter report", "module failover"} & private


def test_recorded_public_api_covers_all_releases_and_kinds_of_names() -> None:
    assert {"46150c5", "1d81442", "c226b7fd", "4227e575"} <= set(RELEASES)
    assert {"1.0.0", "1.1.0", "1.2.0", "1.3.0", "1.4.0", "1.5.0", "1.6.0", "1.7.0"} <= set(RELEASES)
    assert all(read_public_names(release, file) for release in RELEASES for file in ("surface.txt", "results.txt"))
    assert read_public_names("46150c5", "surface.txt") >= {
        "module health_info option phase choice after",
        "module failover option redis_password environment REDIS_PASSWORD",
        "module failover result timeline.what",
        "phases_ms await_tick",
        "error give_back_failed",
        "check no_tilt",
        "module failover option strategy default 'auto'",
        "role failover option failover_align",
        "role failover sets failover_result",
        "role failover exports redis_ha_failover",
        "playbook failover variable align",
        "filter report result _value.headline",
        "survey workflow variable align",
    }
