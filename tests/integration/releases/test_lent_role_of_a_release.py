# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A role that an earlier release has lent to redis.conf is taken out again, and nothing else is."""

from __future__ import annotations

import subprocess

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.releases.records import read_recorded_file, releases_with_file

SCRIPT = CHECKOUT / "roles/window/files/redis_ha_pending_edits.sh"


@pytest.mark.parametrize("release", releases_with_file("redis.conf.lent"))
@pytest.mark.ci
def test_role_lent_by_earlier_release_is_removed_by_next_run(release: str) -> None:
    with Deployment(replicas=0, sentinels=0) as deployment:
        (node,) = deployment.nodes()
        own, later_edit = node.config_path.read_text(), "maxmemory 200mb\n"
        node.config_path.write_text(own + read_recorded_file(release, "redis.conf.lent") + later_edit)
        for action in ("copy", "put_back"):
            subprocess.run(["sh", SCRIPT, action, node.config_path, str(node.pid), ""], check=True)
        assert node.config_path.read_text() == own + later_edit
