# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A replica whose clock is ahead would expire keys early, so it is promoted only with consent."""

from __future__ import annotations

import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from lab import Deployment
from lab.runners.modules import run_module
from lab.servers.binaries import download_packages

AHEAD = b"""
#include <sys/syscall.h>
#include <unistd.h>
int gettimeofday(long *seconds, void *zone) {
    syscall(SYS_gettimeofday, seconds, zone);
    *seconds += 600;
    return 0;
}
"""


@pytest.fixture
def libfaketime(server: str, tmp_path: Path) -> Path:
    if server == "redis-6.0":
        # It crashes with the real library.
        subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-o", tmp_path / "ahead.so"], input=AHEAD, check=True)
        return tmp_path / "ahead.so"
    archives = download_packages("bookworm", "libfaketime", tmp_path)
    (archive,) = (archive for archive in archives if archive.name.startswith("libfaketime"))
    subprocess.run(["dpkg", "-x", archive, tmp_path / "unpacked"], check=True)
    return next((tmp_path / "unpacked").rglob("libfaketimeMT.so.1"))


@pytest.mark.parametrize("server", ["redis-6.0", "redis-8.2"])
def test_replica_with_clock_ahead_is_promoted_only_with_accept_loss_or_a_right_clock(
    server: str, libfaketime: Path
) -> None:
    with Deployment(server, down_after_ms=20_000) as deployment:
        deployment.ask_every_second()
        master, ahead, on_time = deployment.nodes()
        shifted = ("env", f"LD_PRELOAD={libfaketime}", "FAKETIME=+10m", "FAKETIME_DONT_FAKE_MONOTONIC=1")
        ahead.restart(replace(ahead.server, argv=(*shifted, *ahead.server.argv)))
        ahead.command("CONFIG", "SET", "replica-priority", 1)
        deployment.wait_ready(60)
        options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
        assert run_module("failover", target=ahead.address, check_mode=True, **options)["outcome"] == "planned"
        master.command("SET", "session", "kept", "EX", 300)

        chosen = run_module("failover", **options)
        assert (chosen["lossless"], deployment.master(), on_time.command("GET", "session")) == (True, on_time, "kept")

        deployment.wait_ready(60)
        refused = run_module("failover", target=ahead.address, **options)
        assert (refused["error"], refused["changed"], deployment.master()) == ("takeover_data", False, on_time)
        assert "Synchronize the clocks" in refused["remedy"]
        named = run_module("failover", target=ahead.address, accept_loss=True, **options)
        assert (named["outcome"], named["lossless"]) == ("switched", False)
        assert "clock" in named["lossless_reason"]

        deployment.wait_ready(60)
        ahead.command("SET", "later", "kept", "EX", 300)
        back = run_module("failover", target=on_time.address, **options)
        assert (back["outcome"], back["way_back"]) == ("switched", None)
        assert any(note.startswith("no failback is offered") for note in back["notes"])
        ahead.restart(deployment.server)
        deployment.wait_ready(60)
        assert run_module("failover", target=ahead.address, **options)["lossless"] is True
        assert ahead.command("GET", "later") == "kept"
