# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The example's configure.yml restarts a node if its redis.conf.applied differs. An upgrade must not cause that."""

from __future__ import annotations

import pytest

from lab.checkout import CHECKOUT
from lab.releases.records import read_recorded_file, releases_with_file, render_applied_config
from lab.runners.playbooks import Workspace


@pytest.mark.parametrize("release", releases_with_file("redis.conf.applied"))
@pytest.mark.ci
def test_example_renders_same_redis_conf_as_earlier_releases(release: str, workspace: Workspace) -> None:
    assert render_applied_config(CHECKOUT, workspace) == read_recorded_file(release, "redis.conf.applied")
