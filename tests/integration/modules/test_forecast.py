# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The forecast on slow disks, and full syncs after a move. Real servers."""

from __future__ import annotations

import shutil
import subprocess
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from lab import Deployment
from lab.errors import NotAvailableError
from lab.faults.interrupted_run import run_failover_with_hooks
from lab.runners.remedies import strip_slow_save_warnings
from lab.servers.binaries import Server, find_server
from lab.servers.deployment import ServerPlacement
from lab.servers.resyncs import assert_no_needless_full_sync

SLOW_FSYNC = """
#include <unistd.h>
int fsync(int file) { return access(SWITCH, F_OK) ? 0 : usleep(DELAY_US); }
"""


def with_slow_fsync(folder: Path, delay_ms: int) -> Server:
    """A server whose every fsync takes this long, once the file `slow` is in the folder."""
    if shutil.which("cc") is None:
        raise NotAvailableError("needs a C compiler: sudo apt-get install gcc libc6-dev")
    library = folder / "slow.so"
    defines = [f'-DSWITCH="{folder / "slow"}"', f"-DDELAY_US={1000 * delay_ms}"]
    subprocess.run(
        ["cc", "-shared", "-fPIC", *defines, "-o", library, "-xc", "-"], input=SLOW_FSYNC, text=True, check=True
    )
    server = find_server("redis-7.0")
    return replace(server, argv=("env", f"LD_PRELOAD={library}", *server.argv))


def move(deployment: Deployment, actions: dict[str, Any] | None = None, **options: Any) -> dict[str, Any]:
    given = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster", **options}
    result = run_failover_with_hooks(actions or {}, given)
    assert (result["outcome"], result["lossless"]) == ("switched", True), result
    return result


@pytest.mark.parametrize("delay_ms", [40, 300])
def test_slow_disk_is_reported_and_raises_write_pause_estimate(tmp_path: Path, delay_ms: int) -> None:
    with Deployment(with_slow_fsync(tmp_path, delay_ms)) as deployment:
        (tmp_path / "slow").touch()
        result = move(deployment, promotion="program")
    (note,) = (it for it in result["notes"] if "its disk is slow" in it)
    assert result["plan"]["expected_write_stop_ms"] >= 5 * delay_ms
    assert note.startswith("warning: ") or delay_ms < 300
    assert strip_slow_save_warnings(note) == ("" if note.startswith("warning: ") else note)


def test_demoted_master_on_redis_6_2_is_reconnected_without_needless_full_resync() -> None:
    """The replica has turned it away, since it had no master itself. By its own timer it would retry a second later."""
    with Deployment("redis-6.2") as deployment:
        old = deployment.master()

        def turned_away(_run: object) -> None:
            deployment.wait_for(lambda: "NOMASTERLINK" in old.log_text(), 30, "the replica to refuse the sync")
            # A wrong password keeps the link down. Otherwise the node could reconnect before the module looks.
            old.command("CONFIG", "SET", "masterauth", "wrong")

        def let_in(_run: object) -> None:
            old.command("CONFIG", "SET", "masterauth", "")

        result = move(deployment, {"demoted": turned_away, "disconnected": let_in})
        assert f"REPLICAOF {old.address} enabled" in old.log_text()
    assert_no_needless_full_sync(result)


def test_full_resync_during_switchover_is_reported_in_notes() -> None:
    def lines(place: ServerPlacement) -> list[str]:
        # If Sentinel is faster than the run, it must choose the target too.
        return ["repl-diskless-sync-delay 0", f"replica-priority {10 if place.index == 1 else 100}"]

    with Deployment("redis-7.0", node_config=lines) as deployment:
        target, other = deployment.replicas()

        def lose_history(_run: object) -> None:
            other.command("REPLICAOF", "NO", "ONE")
            other.command("SET", "diverged", 1)
            other.command("REPLICAOF", target.host, target.port)

        result = move(deployment, {"agreed": lose_history}, target=target.address)
    assert any(
        note.startswith(("the replicas asked for", "1 of the replicas", "2 of the replicas")) and "full resync" in note
        for note in result["notes"]
    ), result["notes"]
