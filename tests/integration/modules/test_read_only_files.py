# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A deployment that is built with read-only files gets a green run and one warning, like one without files."""

from __future__ import annotations

import subprocess
from dataclasses import replace

import pytest

from lab import Deployment
from lab.checkout import CHECKOUT
from lab.faults.broken_deployments import deployment_with_passive_sentinels, write_keys
from lab.faults.unwritable_config import LAYOUTS, read_only_files
from lab.runners.modules import run_module
from lab.servers.binaries import MAIN_SPECS


def run(module, deployment, **options):
    master = {} if module == "drain" else {"master_name": "mymaster"}
    return run_module(module, sentinels=deployment.sentinel_addresses, **master, **options)


def about_files(result):
    return [note for note in result["notes"] if "CONFIG REWRITE" in note]


def assert_one_warning(result, nodes):
    assert (result["outcome"], result["error"]) == ("switched", None), result.get("msg")
    (note,) = about_files(result)
    assert note.startswith("warning: ")
    assert "second master" in note
    assert ("the log has the real cause" in note) == ("Illegal seek" in note)
    assert [node for node in nodes if node.address not in note] == []


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize("spec", MAIN_SPECS)
def test_switchover_and_failback_succeed_with_one_warning_that_its_remedy_turns_off(spec, layout):
    with Deployment(spec, down_after_ms=10_000) as deployment, read_only_files(deployment, layout):
        old = deployment.master()
        assert about_files(run("failover", deployment, check_mode=True)) == []
        moved = run("failover", deployment)
        assert_one_warning(moved, deployment.nodes())
        assert moved["lossless"] is True
        assert "rewrite_config" not in moved["way_back"]

        deployment.wait_ready()
        known = [f"so far, every CONFIG REWRITE on {deployment.master().address} has failed"]
        assert about_files(run("failover", deployment, check_mode=True)) == (known if spec != "redis-6.0" else [])
        back = run("failover", deployment, target=old.address, rewrite_config=False)
        assert (back["outcome"], about_files(back), deployment.master()) == ("switched", [], old)


@pytest.mark.parametrize(("spec", "layout"), list(zip(MAIN_SPECS, LAYOUTS, strict=False)))
def test_switchover_succeeds_with_the_warning_if_logging_to_a_pipe_hides_the_error(spec, layout):
    with Deployment(spec, down_after_ms=10_000) as deployment:
        for node in deployment.nodes():
            node.config_path.write_text(f"{node.config_path.read_text()}logfile /dev/stdout\n")
            node.server = replace(node.server, argv=("bash", "-c", 'exec "$@" > >(cat)', "bash", *node.server.argv))
        with read_only_files(deployment, layout):
            old = deployment.master()
            moved = run("failover", deployment)
            assert_one_warning(moved, deployment.nodes())
            assert "Illegal seek; the log has the real cause" in about_files(moved)[0]

            deployment.wait_ready()
            back = run("failover", deployment, target=old.address, rewrite_config=False)
            assert (back["outcome"], about_files(back), deployment.master()) == ("switched", [], old)


@pytest.mark.parametrize("spec", MAIN_SPECS)
def test_dry_run_says_nothing_about_files_that_were_rewritten(spec):
    with Deployment(spec, down_after_ms=10_000) as deployment:
        deployment.master().command("CONFIG", "REWRITE")
        assert about_files(run("failover", deployment, check_mode=True)) == []


@pytest.mark.parametrize(
    "options", [{"promotion": "sentinel"}, {"strategy": "coordinated"}], ids=["by Sentinel", "coordinated"]
)
def test_switchover_that_sentinel_carries_out_gives_the_same_answer(options):
    with Deployment("valkey-9.1", down_after_ms=10_000) as deployment, read_only_files(deployment, LAYOUTS[0]):
        assert_one_warning(run("failover", deployment, **options), deployment.nodes())


def test_drain_succeeds_with_one_warning():
    with (
        Deployment(host=("127.0.0.2", "127.0.0.3", "127.0.0.4")) as deployment,
        read_only_files(deployment, LAYOUTS[0]),
    ):
        result = run("drain", deployment, hosts=[deployment.master().host])
        assert not result.get("failed"), result["msg"]
        assert_one_warning(result["masters"][0], deployment.nodes())


def test_switchover_stays_incomplete_if_only_the_old_master_cannot_write():
    with Deployment() as deployment, read_only_files(deployment, LAYOUTS[0], [old := deployment.master()]):
        result = run("failover", deployment)
    assert (result["outcome"], result["seen"]["unwritable"]) == ("incomplete", [old.address])


@pytest.mark.parametrize("read_only", [3, 2])
def test_recovery_succeeds_only_if_no_node_can_write(read_only):
    with deployment_with_passive_sentinels() as deployment:
        old, replicas = deployment.master(), deployment.replicas()
        with read_only_files(deployment, LAYOUTS[0], [old, *replicas][:read_only]):
            write_keys(deployment, old, "before", replicas)
            old.kill()
            result = run("recover", deployment, target=replicas[0].address, accept_loss=True)
    if read_only == 3:
        assert_one_warning(result, replicas)
    else:
        assert (result["outcome"], result["error"]) == ("incomplete", "recovery_unfinished")
        assert f"{replicas[0].address} could not save its role" in result["msg"]


@pytest.mark.parametrize("layout", LAYOUTS)
def test_rolling_maintenance_keeps_a_role_in_a_file_that_the_node_cannot_change_only_for_the_restart(layout):
    with Deployment(replicas=0, sentinels=0) as deployment, read_only_files(deployment, layout):
        (node,) = deployment.nodes()
        before = node.config_path.read_text()

        def call(action, master=""):
            script = CHECKOUT / "roles/window/files/redis_ha_pending_edits.sh"
            return subprocess.check_output(
                ["/bin/sh", script, action, node.config_path, str(node.pid), master], text=True
            )

        assert {f"read_only {node.config_path}", f"lendable {node.config_path}"} <= set(call("look").splitlines())
        call("copy"), call("put_back", "192.0.2.22 6379")
        comment, role = node.config_path.read_text().removeprefix(before).splitlines()
        assert (comment[0], role) == ("#", "REPLICAOF 192.0.2.22 6379")
        call("copy"), call("put_back")
        assert node.config_path.read_text() == before
        assert list(node.config_path.parent.iterdir()) == [node.config_path]
