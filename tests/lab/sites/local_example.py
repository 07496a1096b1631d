# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A copy of examples/ whose hosts are the loopback addresses of a lab deployment. It needs neither SSH nor Docker."""

from __future__ import annotations

import getpass
import grp
import json
import os
import re
import shlex
import shutil
from typing import Any

from lab.checkout import CHECKOUT
from lab.clients.recorder import Recorder
from lab.runners.playbooks import Workspace
from lab.servers.binaries import find_server
from lab.servers.deployment import Deployment


def _cli_script(deployment: Deployment) -> str:
    """Run redis-cli. The example assumes that all hosts use the same ports, so its `-h HOST -p PORT` is translated."""
    argv = deployment.server.cli_argv or find_server("redis-7.0").cli_argv
    assert argv
    cases = (
        f"'-h {server.host} -p {peer.port}') port={server.port} ;;"
        for servers in (deployment.nodes(), deployment.sentinels)
        for server in servers
        for peer in servers
    )
    return "\n".join(['case "${*: -4}" in', *cases, "*) exit 1 ;;", "esac", f'exec {shlex.join(argv)} "$@" -p $port'])


class LocalExample:
    """The example project in a workspace, for the plays that restart nothing. Host redis-N has the Nth node and Sentinel."""

    def __init__(self, workspace: Workspace, deployment: Deployment) -> None:
        self._workspace, self.folder = workspace, workspace.folder
        shutil.copytree(CHECKOUT / "examples", self.folder, dirs_exist_ok=True)
        hosts = {
            f"redis-{number}": {
                "ansible_host": node.host,
                "ansible_python_interpreter": workspace.python,
                "ports": {"node": node.port, "sentinel": sentinel.port},
                "redis_conf": str(node.config_path),
                "redis_logfile": str(node.log_path),
                "lab_config": re.sub(r"(?m)^replicaof .*", "", node.config_path.read_text()),
            }
            for number, (node, sentinel) in enumerate(zip(deployment.nodes(), deployment.sentinels, strict=True), 1)
        }
        groups = {group: {"hosts": hosts} for group in ("redis_nodes", "redis_sentinels")}
        local = {"ansible_connection": "local", "ansible_become": False}
        (self.folder / "inventory/hosts.yml").write_text(json.dumps({"redis": {"children": groups, "vars": local}}))
        self.write_template()
        self._variables = {
            "redis_cli": self._write_program("redis-cli", _cli_script(deployment)),
            "redis_server": self._write_program("redis-server", f'exec {shlex.join(deployment.server.argv)} "$@"'),
            "redis_user": getpass.getuser(),
            "redis_group": grp.getgrgid(os.getgid()).gr_name,
            "redis_ha_sentinels": ",".join(deployment.sentinel_addresses),
        }

    def _write_program(self, name: str, script: str) -> str:
        program = self.folder / name
        program.write_text(f"#!/bin/bash\n{script}\n")
        program.chmod(0o755)
        return str(program)

    def write_template(self, text: str = "{{ lab_config }}") -> None:
        """Write redis.conf.j2. By default, each node keeps the file that the lab has given it."""
        (self.folder / "templates/redis.conf.j2").write_text(f"{text}\n")

    def play(self, words: str, status: int = 0, **variables: Any) -> str:
        """Run ansible-playbook with these group variables, check its exit status, and return its output."""
        # Ansible reads this file last, so it overrides the others.
        (self.folder / "inventory/group_vars/all/vault.yml").write_text(json.dumps({**self._variables, **variables}))
        ended, output = self._workspace.type(f"ansible-playbook -i inventory {words}")
        print(output)
        assert ended == status, output[-3000:]
        return output

    def run_tasks(self, host: str, names: str, status: int = 0, **variables: Any) -> str:
        """Run files of tasks/ on one host, with --diff. Blanks separate their names."""
        play = {
            "hosts": host,
            "gather_facts": False,
            "tasks": [{"import_tasks": f"tasks/{name}"} for name in names.split()],
        }
        (self.folder / "one.yml").write_text(json.dumps([play]))
        return self.play("one.yml --diff", status, **variables)


def assert_nothing_is_lost(writer: Recorder, deployment: Deployment) -> None:
    """Stop the writer, and check that the master has every acknowledged write."""
    writer.wait_for_writes()
    recording = writer.finish(deployment.master().address)
    print(f"{recording.writes_acknowledged} writes, {recording.writes_lost} lost")
    assert (recording.writes_lost, recording.timed_out) == (0, False)
