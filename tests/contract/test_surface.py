# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every public name of every release is still there."""

from __future__ import annotations

import pytest
from tools.surface import ROOT, surface

from lab.releases import RELEASES, kept


@pytest.fixture(scope="module")
def today() -> set[str]:
    return surface(ROOT)


@pytest.mark.parametrize("release", RELEASES)
def test_no_name_of_a_release_is_gone(release: str, today: set[str]) -> None:
    assert sorted(set(kept(release, "surface.txt").splitlines()) - today) == []


def test_names_of_every_kind_are_kept() -> None:
    assert {"46150c5", "1d81442"} <= set(RELEASES)
    assert set(kept("46150c5", "surface.txt").splitlines()) >= {
        "module health_info option phase choice after",
        "module failover option redis_password environment REDIS_PASSWORD",
        "module failover result timeline.what",
        "phases_ms await_tick",
        "error give_back_failed",
        "check no_tilt",
        "role failover option failover_align",
        "playbook failover variable align",
        "filter report result _value.headline",
        "survey workflow variable align",
    }
