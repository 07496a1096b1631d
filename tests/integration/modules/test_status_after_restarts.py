# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""After a restart that puts writes at risk, status prints the command that saves them. After a harmless one it prints none."""

from __future__ import annotations

import shutil

import pytest

from lab.faults.broken_deployments import write_keys
from lab.faults.node_faults import block_sentinel_role_changes
from lab.faults.outages import (
    APPEND_ONLY,
    SLOW_SYNC,
    assert_fully_recovered,
    config_set_lines,
    deployment_with_default_timers,
    module_arguments,
    on_every_version,
    run_printed_recover,
    wait_for_aof_rewrites,
)
from lab.runners.modules import run_module
from lab.servers.files import data_folder, delete_snapshot, edit_config_file
from lab.servers.queries import keys_of, sentinel_master_entry


def status(deployment):
    return run_module("status_info", **module_arguments(deployment))["masters"]["mymaster"]


def turn_on_append_only_files(deployment, node):
    config_set_lines(node, APPEND_ONLY)
    edit_config_file(node, add=APPEND_ONLY)
    wait_for_aof_rewrites(deployment)


@on_every_version
@pytest.mark.parametrize("min_replicas", [0, 1])
def test_status_is_critical_with_working_recover_command_after_master_restarts_empty(spec, min_replicas):
    with deployment_with_default_timers(spec) as deployment:
        master, *replicas = deployment.nodes()
        keys = write_keys(deployment, master, "key", replicas, count=200)
        master.kill()
        delete_snapshot(master)
        for replica in replicas:
            replica.command("CONFIG", "SET", "min-replicas-to-write", min_replicas)
        edit_config_file(master, add=[*SLOW_SYNC, f"min-replicas-to-write {min_replicas}"])
        master.start()
        found = status(deployment)
        first = found["findings"][0]
        assert (found["status"], first["remedy"]) == ("critical", found["state"]["remedy"])
        assert first["detail"].startswith(
            f"The master {master.address} has restarted, and may lack writes: it has 0 keys"
        )
        recovered = run_printed_recover(first["remedy"])
        assert not recovered.get("failed"), recovered["msg"]
        assert deployment.master() in replicas
        assert_fully_recovered(deployment, deployment.master(), keys)


@on_every_version
def test_status_suggests_no_recovery_after_master_restarts_from_aof(spec):
    with deployment_with_default_timers(spec) as deployment:
        master, *replicas = deployment.nodes()
        turn_on_append_only_files(deployment, master)
        write_keys(deployment, master, "key", replicas, count=200)
        master.stop()
        edit_config_file(master, add=SLOW_SYNC)
        master.start()
        found = status(deployment)
        assert (found["replicas_in_sync"], found["state"]) == (0, {"name": "working", "detail": "", "remedy": ""})


@on_every_version
def test_status_reports_split_brain_when_old_master_returns_and_takes_writes(spec):
    with deployment_with_default_timers(spec) as deployment:
        old, *replicas = deployment.nodes()
        turn_on_append_only_files(deployment, old)
        write_keys(deployment, old, "key", replicas)
        old.stop()
        assert not run_module("recover", **module_arguments(deployment, target=replicas[0].address)).get("failed")
        block_sentinel_role_changes(deployment)
        old.start()
        own = write_keys(deployment, old, "late", count=5)
        first = status(deployment)["findings"][0]
        assert first["detail"].startswith(f"{old.address} has the role master beside the master")
        assert run_printed_recover(first["remedy"])["held"] == [old.address]
        assert keys_of(old) >= own


NO_PREAMBLE = [*APPEND_ONLY, "aof-use-rdb-preamble no"]


@pytest.mark.parametrize("keeps_files", [True, False])
@pytest.mark.parametrize(
    ("spec", "files"),
    [
        ("redis-6.2", ["save 3600 1"]),
        ("redis-7.0", NO_PREAMBLE),
        ("redis-7.0", ["save 3600 1"]),
        *((it, NO_PREAMBLE) for it in ("redis-6.2", "redis-8.2", "valkey-9.1")),
    ],
)
def test_status_warns_about_clean_master_restart_only_if_data_files_were_lost(spec, files, keeps_files):
    with deployment_with_default_timers(spec, node_config=files) as deployment:
        master, *replicas = deployment.nodes()
        keys = write_keys(deployment, master, "key", replicas)
        # An earlier restart would look like the first start of the deployment.
        deployment.wait_for(
            lambda: int(sentinel_master_entry(deployment.sentinels[0])["role-reported-time"]) > 5000, 30, "some age"
        )
        master.stop()
        if not keeps_files:
            shutil.rmtree(data_folder(master))
            data_folder(master).mkdir()
        master.start()
        assert_fully_recovered(deployment, master, keys if keeps_files else set())

        def has_only_lasting_findings():
            return {it["name"] for it in status(deployment)["findings"]} <= {"master_role"}

        deployment.wait_for(has_only_lasting_findings, 60, "the Sentinels to see the links")
        result = run_module("status_info", **module_arguments(deployment, fail_on="warning"))
        assert (bool(result.get("failed")), "restarted" in result["msg"]) == (not keeps_files,) * 2, result["msg"]
