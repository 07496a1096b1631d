# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the tests of roles and playbooks share."""

from __future__ import annotations

from collections.abc import Callable, Iterator

import pytest

from lab import Deployment, Process
from lab.sites.user_plays import UserProject, make_user_project, two_deployments


@pytest.fixture(scope="module")
def deployment() -> Iterator[Deployment]:
    with Deployment(down_after_ms=2000, failover_timeout_ms=10_000) as started:
        # A failover may wait until Sentinel has looked at a replica again. By default that takes up to ten seconds.
        started.ask_every_second()
        yield started


@pytest.fixture(scope="module")
def east_and_west() -> Iterator[tuple[Deployment, Deployment]]:
    with two_deployments() as started:
        yield started


@pytest.fixture
def own(east_and_west: tuple[Deployment, Deployment]) -> Iterator[UserProject]:
    with make_user_project(*east_and_west) as site:
        yield site


@pytest.fixture(scope="session")
def seen_down() -> Callable[[Deployment, Process], bool]:
    """A function that says whether every running Sentinel sees a replica down."""

    def look(deployment: Deployment, replica: Process) -> bool:
        for sentinel in deployment.sentinels:
            if sentinel.alive:
                rows = sentinel.command("SENTINEL", "REPLICAS", "mymaster")
                found = [row if isinstance(row, dict) else dict(zip(row[::2], row[1::2], strict=True)) for row in rows]
                if not any(int(row["port"]) == replica.port and "s_down" in row["flags"] for row in found):
                    return False
        return True

    return look
