# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A replica whose clock is ahead would expire keys early, so it is promoted last."""

from __future__ import annotations

import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from lab import Deployment
from lab.runners.modules import run_module
from lab.servers.binaries import download_packages


@pytest.fixture
def libfaketime(tmp_path: Path) -> Path:
    archives = download_packages("bookworm", "libfaketime", tmp_path)
    (archive,) = (archive for archive in archives if archive.name.startswith("libfaketime"))
    subprocess.run(["dpkg", "-x", archive, tmp_path / "unpacked"], check=True)
    return next((tmp_path / "unpacked").rglob("libfaketimeMT.so.1"))


def test_replica_with_clock_ahead_is_promoted_only_on_request_and_not_reported_lossless(libfaketime: Path) -> None:
    with Deployment("redis-8.2", down_after_ms=20_000) as deployment:
        deployment.ask_every_second()
        master, ahead, on_time = deployment.nodes()
        shifted = ("env", f"LD_PRELOAD={libfaketime}", "FAKETIME=+10m", "FAKETIME_DONT_FAKE_MONOTONIC=1")
        ahead.restart(replace(ahead.server, argv=(*shifted, *ahead.server.argv)))
        ahead.command("CONFIG", "SET", "replica-priority", 1)
        deployment.wait_ready(60)
        master.command("SET", "session", "kept", "EX", 300)
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}

        chosen = run_module("failover", **options)
        assert (chosen["lossless"], deployment.master(), on_time.command("GET", "session")) == (True, on_time, "kept")

        deployment.wait_ready(60)
        named = run_module("failover", target=ahead.address, **options)
        assert (named["outcome"], named["lossless"], ahead.command("GET", "session")) == ("switched", False, None)
        assert "clock" in named["lossless_reason"]
