# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The script that keeps pending edits, beside a real node that rewrites its file."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab import Deployment, Process
from lab.checkout import CHECKOUT
from lab.runners.node_files import NodeFiles
from lab.servers.files import left_behind
from lab.servers.replica_priority import priority

SCRIPT = CHECKOUT / "roles/window/files/redis_ha_pending_edits.sh"
MEGABYTE = 2**20


@pytest.fixture(
    params=["redis-7.0", *(pytest.param(it, marks=pytest.mark.nightly) for it in ("redis-6.0", "valkey-9.1"))]
)
def pair(request: pytest.FixtureRequest) -> Iterator[tuple[Process, Process]]:
    with Deployment(request.param, replicas=1, sentinels=0, node_config=["maxmemory 100mb"]) as started:
        master, replica = started.nodes()
        yield master, replica
        assert left_behind(started.folder) == []


def call(action: str, node: Process, master: str = "", pid: int = 0, status: int = 0) -> str:
    arguments = ["/bin/sh", SCRIPT, action, node.config_path, str(pid or node.pid), master]
    done = subprocess.run(arguments, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (status, "")
    # The tests on real hosts have the lines about a node's dir and its role.
    lines = (line for line in done.stdout.splitlines() if not line.startswith(("can_save ", "roleless ")))
    return "\n".join(lines).replace(str(node.config_path), "FILE")


def words(node: Process) -> list[str]:
    return [line.split()[0] for line in call("look", node).splitlines()]


def edit(node: Process, lines: str = "maxmemory 200mb") -> None:
    """The file then ends without a line break."""
    node.config_path.write_text(f"{node.config_path.read_text()}{lines}")


def swap(master: Process, replica: Process) -> None:
    replica.command("REPLICAOF", "NO", "ONE")
    master.command("REPLICAOF", replica.host, replica.port)
    for node in (master, replica):
        node.command("CONFIG", "REWRITE")


def restarted(node: Process) -> tuple[float, int | None]:
    """The memory limit in megabytes after a restart, and the port of the master."""
    node.restart()
    info = node.command("INFO")
    return info["maxmemory"] / MEGABYTE, info.get("master_port")


def test_restored_configs_keep_edits_owner_and_mode_and_get_new_replication_roles(
    pair: tuple[Process, Process],
) -> None:
    master, replica = pair
    owner = 12345 if os.geteuid() == 0 else os.geteuid()
    for node in pair:
        edit(node)
        node.config_path.chmod(0o640)
        os.chown(node.config_path, owner, -1)
        assert (words(node), call("copy", node), words(node)) == (["kept"], "", ["copied", "kept"])
    swap(master, replica)
    assert [call("put_back", node) for node in pair] == ["written FILE"] * 2
    assert {(it.st_uid, it.st_mode & 0o777) for it in (node.config_path.stat() for node in pair)} == {(owner, 0o640)}
    assert (restarted(master), restarted(replica)) == ((200, replica.port), (200, None))


def test_script_skips_config_not_rewritten_or_not_belonging_to_node(pair: tuple[Process, Process]) -> None:
    master, replica = pair
    edit(replica)
    before = [node.config_path.stat() for node in pair]
    assert (call("look", replica, pid=1), call("copy", replica, pid=1)) == ("unreachable FILE", "")
    assert [call("put_back", node, "elsewhere 1") for node in pair] == ["", ""]
    assert (call("copy", replica), call("put_back", replica, f"{master.host} {master.port}")) == ("", "")
    assert [node.config_path.stat().st_mtime_ns for node in pair] == [it.st_mtime_ns for it in before]
    edit(master, "sentinel monitor mymaster 127.0.0.1 6379 2")
    assert call("look", master) == "unreachable FILE"


def test_config_restored_after_switchover_differs_only_in_replicaof(pair: tuple[Process, Process]) -> None:
    def seen(node: Process) -> tuple[str, list[str]]:
        return call("look", node), [it for it in node.config_path.read_text().splitlines() if "replicaof" not in it]

    before = list(map(seen, pair))
    for node in pair:
        call("copy", node)
    swap(*pair)
    for node in pair:
        call("put_back", node)
    assert list(map(seen, pair)) == before


def test_templated_config_without_replicaof_gets_current_master(pair: tuple[Process, Process]) -> None:
    master, replica = pair
    replica.config_path.write_text(replica.config_path.read_text().replace("replicaof", "# replicaof"))
    assert (call("copy", replica), call("put_back", replica, f"{master.host} {master.port}")) == ("", "written FILE")
    assert restarted(replica) == (100, master.port)


@pytest.mark.parametrize(
    ("line", "cordoned", "plain"),
    [("", 2_000_000_100, 100), ("\nSlave-Priority 50", 2_000_000_050, 50), ("\nreplica-priority 0", 0, 0)],
)
def test_restored_config_keeps_both_cordon_and_edited_replica_priority(
    pair: tuple[Process, Process], line: str, cordoned: int, plain: int
) -> None:
    _master, node = pair
    for running, expected in ((2_000_000_100, cordoned), (plain, plain)):
        edit(node, f"\nmaxmemory 200mb{line * (running != plain)}")
        call("copy", node)
        node.command("CONFIG", "SET", "replica-priority", running)
        node.command("CONFIG", "REWRITE")
        call("put_back", node)
        assert (restarted(node)[0], priority(node)) == (200, expected)


def test_restored_config_drops_temporary_settings_of_interrupted_switchover(pair: tuple[Process, Process]) -> None:
    master, _replica = pair
    edit(master, "replica-priority 1000000100\nmin-replicas-to-write 2000000000\nmaxmemory 200mb")
    master.config_path.write_text(f"{master.config_path.read_text()}\ncluster-migration-barrier 2000000001\n")
    call("copy", master)
    master.command("CONFIG", "REWRITE")
    call("put_back", master)
    assert (restarted(master), priority(master), master.command("SET", "key", 1)) == ((200, None), 100, True)
    assert "2000000001" not in master.config_path.read_text()


def include(node: Process, path: Path | str) -> None:
    node.config_path.write_text(node.config_path.read_text().replace("maxmemory 100mb", f'include "{path}"'))
    # The start of a process is known only to a hundredth of a second.
    time.sleep(0.05)
    node.restart()


@pytest.mark.parametrize("way", ["absolute", "relative", "nested", "deleted"])
def test_edit_of_included_config_file_survives_switchover(
    pair: tuple[Process, Process], tmp_path: Path, way: str
) -> None:
    master, replica = pair
    if way == "deleted" and master.command("INFO")["redis_version"].startswith("6."):
        pytest.skip("Redis 6 takes no pattern in an include")
    limits = (Path(f"/proc/{master.pid}/cwd").resolve() if way == "relative" else tmp_path) / "limits.conf"
    limits.write_text("maxmemory 100mb\n")
    (tmp_path / "outer").write_text(f"include {limits}\n")
    ways = {"relative": limits.name, "nested": tmp_path / "outer", "deleted": tmp_path / "*.conf"}
    include(master, ways.get(way, limits))
    assert NodeFiles(master).kinds(writes_note=True) == {}
    limits.unlink() if way == "deleted" else limits.write_text("maxmemory 200mb\n")
    assert NodeFiles(master).kinds() == {"maxmemory": "pending"}
    call("copy", master)
    swap(master, replica)
    call("put_back", master)
    assert restarted(master) == (0 if way == "deleted" else 200, replica.port)


def test_included_setting_overridden_by_earlier_config_rewrite_is_reported(
    pair: tuple[Process, Process], tmp_path: Path
) -> None:
    master, _replica = pair
    limits = tmp_path / "limits.conf"
    limits.write_text(f"maxmemory {100 * MEGABYTE}\ntimeout 300\n")
    include(master, limits)
    master.command("CONFIG", "REWRITE")
    assert NodeFiles(master).comparison().shadowed == ()
    limits.write_text("maxmemory 200mb\ntimeout 300\n")
    assert (NodeFiles(master).comparison().shadowed, restarted(master)[0]) == (("maxmemory",), 100)
    master.config_path.write_text(master.config_path.read_text().replace("maxmemory 100mb\n", ""))
    assert (NodeFiles(master).comparison().shadowed, restarted(master)[0]) == ((), 200)

    files = NodeFiles(master)
    master.command("CONFIG", "REWRITE")
    assert files.comparison(writes_note=True).shadowed == ()
    limits.write_text("maxmemory 200mb\n")
    assert [files.comparison(writes_note=True).shadowed for _run in range(2)] == [("timeout",)] * 2
    master.config_path.write_text(master.config_path.read_text().replace("timeout 300\n", ""))
    assert (files.comparison().shadowed, files.kinds()) == ((), {"timeout": "pending"})


def test_repeating_same_config_edit_after_killed_run_causes_no_conflict(pair: tuple[Process, Process]) -> None:
    master, replica = pair
    # A rewrite spells these three otherwise. That of Redis 6.0 really drops an empty `save`.
    master.config_path.write_text(master.config_path.read_text().replace('save ""', "save 3600 1"))
    edit(master, "stream-node-max-bytes 4096\nhash-max-ziplist-entries 64\nslave-read-only yes\n")
    master.restart()

    def set_the_limit() -> None:
        master.config_path.write_text(master.config_path.read_text().replace("maxmemory 100mb", "maxmemory 200mb"))

    set_the_limit()
    NodeFiles(master).keep()
    swap(master, replica)
    set_the_limit()
    NodeFiles(master).keep()
    call("put_back", master)
    assert restarted(master) == (200, replica.port)


def test_copy_that_is_set_aside_is_named_until_it_is_deleted(pair: tuple[Process, Process]) -> None:
    master, replica = pair
    edit(master)
    call("copy", master)
    swap(master, replica)
    edit(master, "maxmemory 300mb")
    assert (call("copy", master), call("set_aside", master)) == ("left FILE", "")
    assert "saved its edits in FILE.redis_ha_earlier. Copy any missing edits" in call("put_back", master, status=1)
    earlier = Path(f"{master.config_path}.redis_ha_earlier")
    assert (words(master), earlier.read_text().endswith("maxmemory 200mb")) == (["copied", "kept"], True)
    earlier.unlink()
    assert (call("put_back", master), restarted(master)) == ("", (300, replica.port))


@pytest.mark.parametrize("change", ["none", "edit", "edit with an old time"])
def test_script_alone_saves_run_time_values_only_in_a_file_that_is_older_than_its_node(
    pair: tuple[Process, Process], change: str
) -> None:
    is_unedited = change == "none"
    master, replica = pair
    path = master.config_path
    # The start of a process is known only to a hundredth of a second.
    path.chmod(0o600)
    time.sleep(0.05)
    master.restart()
    master.command("CONFIG", "SET", "timeout", "555")
    if not is_unedited:
        edit(master)
    if change.endswith("old time"):
        os.utime(path, (0, 0))
    mode = path.stat().st_mode

    assert ("unedited FILE" in call("keep", master)) == is_unedited
    swap(master, replica)
    call("put_back_mode" if is_unedited else "put_back", master)

    assert ("timeout 555" in path.read_text(), path.stat().st_mode) == (is_unedited, mode)
    assert restarted(master) == (100 if is_unedited else 200, replica.port)


@pytest.mark.parametrize("program", ["redis-server", "valkey-server", "other"])
def test_stop_of_a_container_signals_only_a_server(program: str, tmp_path: Path) -> None:
    """The script knows a server by its program's name."""
    script = CHECKOUT / "roles/rolling/files/redis_ha_restart.sh"
    with subprocess.Popen([shutil.copy("/bin/sleep", tmp_path / program), "3"]) as process:
        subprocess.run(["/bin/sh", script, "stop", "docker/node", str(process.pid)], check=True)
    assert process.returncode == (0 if program == "other" else -signal.SIGTERM)
