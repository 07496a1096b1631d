# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One command moves one master once, and none if the command has ended."""

from __future__ import annotations

from lab import Deployment
from lab.adhoc import read_results
from lab.modules import RunningModule


def test_the_hosts_of_two_deployments_move_each_master_once(workspace):
    with Deployment(down_after_ms=10_000) as one, Deployment(down_after_ms=10_000) as other:
        old = [one.master(), other.master()]
        (workspace.folder / "hosts").write_text(
            "".join(
                f"host{number} own={sentinel} ansible_connection=local ansible_python_interpreter={workspace.python}\n"
                for number, sentinel in enumerate([*one.sentinel_addresses, other.sentinel_addresses[0]])
            )
        )
        status, output = workspace.type(
            "ansible all -i hosts -m redis_ha.sentinel.failover -a 'sentinels={{ own }} master_name=mymaster' 2>errors"
        )
        assert status == 0, output
        assert sorted(result["outcome"] for result in read_results(output)) == 2 * ["switched"] + 2 * ["unchanged"]
        assert one.master() != old[0]
        assert other.master() != old[1]


def test_a_module_whose_output_is_closed_does_not_stop_writes():
    with Deployment(down_after_ms=10_000) as deployment:
        old = deployment.master()
        with RunningModule("failover", sentinels=deployment.sentinel_addresses, master_name="mymaster") as running:
            running.process.stdout.close()
            _output, errors = running.process.communicate(timeout=120)
        assert "BrokenPipeError" in errors
        assert deployment.master() == old
