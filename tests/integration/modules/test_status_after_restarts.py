# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""After a restart that puts writes at risk, status prints the command that saves them. After a harmless one it prints none."""

from __future__ import annotations

import shutil

import pytest

from lab.faults.broken_deployments import write
from lab.faults.node_faults import let_sentinels_repoint
from lab.faults.outages import (
    APPEND_ONLY,
    SLOW_SYNC,
    acting,
    arguments,
    assert_whole,
    exhaustive,
    follow,
    on_every_version,
    set_all,
    wait_for_files,
)
from lab.runners.modules import run_module
from lab.servers.files import configure, delete_snapshot, folder_of
from lab.servers.queries import entry, keys_of


def status(deployment):
    return run_module("status_info", **arguments(deployment))["masters"]["mymaster"]


def turn_on_append_only_files(deployment, node):
    set_all(node, APPEND_ONLY)
    configure(node, add=APPEND_ONLY)
    wait_for_files(deployment)


@on_every_version
@pytest.mark.parametrize("min_replicas", [0, 1])
def test_a_master_that_has_restarted_empty(spec, min_replicas):
    with acting(spec) as deployment:
        master, *replicas = deployment.nodes()
        keys = write(deployment, master, "key", replicas, count=200)
        master.kill()
        delete_snapshot(master)
        for replica in replicas:
            replica.command("CONFIG", "SET", "min-replicas-to-write", min_replicas)
        configure(master, add=[*SLOW_SYNC, f"min-replicas-to-write {min_replicas}"])
        master.start()
        found = status(deployment)
        first = found["findings"][0]
        assert (found["status"], first["remedy"]) == ("critical", found["state"]["remedy"])
        assert first["detail"].startswith(
            f"The master {master.address} has restarted, and may lack writes: it has 0 keys"
        )
        recovered = follow(first["remedy"])
        assert not recovered.get("failed"), recovered["msg"]
        assert deployment.master() in replicas
        assert_whole(deployment, deployment.master(), keys)


@on_every_version
def test_a_master_that_has_restarted_from_its_append_only_file_needs_no_recovery(spec):
    with acting(spec) as deployment:
        master, *replicas = deployment.nodes()
        turn_on_append_only_files(deployment, master)
        write(deployment, master, "key", replicas, count=200)
        master.stop()
        configure(master, add=SLOW_SYNC)
        master.start()
        found = status(deployment)
        assert (found["replicas_in_sync"], found["state"]) == (0, {"name": "working", "detail": "", "remedy": ""})


@on_every_version
def test_an_old_master_that_returns_from_its_append_only_file_and_takes_writes(spec):
    with acting(spec) as deployment:
        old, *replicas = deployment.nodes()
        turn_on_append_only_files(deployment, old)
        write(deployment, old, "key", replicas)
        old.stop()
        assert not run_module("recover", **arguments(deployment, target=replicas[0].address)).get("failed")
        let_sentinels_repoint(deployment)
        old.start()
        own = write(deployment, old, "late", count=5)
        first = status(deployment)["findings"][0]
        assert first["detail"].startswith(f"{old.address} takes writes beside the master")
        assert follow(first["remedy"])["held"] == [old.address]
        assert keys_of(old) >= own


NO_PREAMBLE = [*APPEND_ONLY, "aof-use-rdb-preamble no"]


@pytest.mark.parametrize("keeps_files", [True, pytest.param(False, marks=exhaustive)])
@pytest.mark.parametrize(
    ("spec", "files"),
    [
        ("redis-6.2", ["save 3600 1"]),
        ("redis-7.0", NO_PREAMBLE),
        pytest.param("redis-7.0", ["save 3600 1"], marks=exhaustive),
        *(pytest.param(it, NO_PREAMBLE, marks=exhaustive) for it in ("redis-6.2", "redis-8.2", "valkey-9.1")),
    ],
)
def test_a_clean_restart_is_a_warning_only_if_the_files_were_lost(spec, files, keeps_files):
    with acting(spec, node_config=files) as deployment:
        master, *replicas = deployment.nodes()
        keys = write(deployment, master, "key", replicas)
        # An earlier restart would look like the first start of the deployment.
        deployment.wait_for(lambda: int(entry(deployment.sentinels[0])["role-reported-time"]) > 5000, 30, "some age")
        master.stop()
        if not keeps_files:
            shutil.rmtree(folder_of(master))
            folder_of(master).mkdir()
        master.start()
        assert_whole(deployment, master, keys if keeps_files else set())

        def has_only_lasting_findings():
            return {it["name"] for it in status(deployment)["findings"]} <= {"master_role"}

        deployment.wait_for(has_only_lasting_findings, 60, "the Sentinels to see the links")
        result = run_module("status_info", **arguments(deployment, fail_on="warning"))
        assert (bool(result.get("failed")), "restarted" in result["msg"]) == (not keeps_files,) * 2, result["msg"]
