# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A copy of examples/ whose hosts are the loopback addresses of a lab deployment. It needs neither SSH nor Docker."""

from __future__ import annotations

import getpass
import grp
import json
import os
import shlex
import shutil
from pathlib import Path
from typing import Any

from lab.deployment import Deployment
from lab.maintenance import service_managers
from lab.modules import CHECKOUT
from lab.playbooks import Workspace
from lab.servers import find_server


class LocalExample:
    """The example project in a workspace. Host redis-N has the Nth node and the Nth Sentinel.

    Args:
        restarter: The URL of a `Restarter`, for plays that restart services.
        source: The folder to copy.
    """

    def __init__(
        self, workspace: Workspace, deployment: Deployment, restarter: str = "", source: Path = CHECKOUT / "examples"
    ) -> None:
        self._workspace, self.folder = workspace, workspace.folder
        shutil.copytree(source, self.folder, dirs_exist_ok=True)
        cli = self.folder / "redis-cli"
        cli_argv = deployment.server.cli_argv or find_server("redis-7.0").cli_argv
        assert cli_argv
        cli.write_text(f'#!/bin/sh\nexec {shlex.join(cli_argv)} "$@"\n')
        cli.chmod(0o755)
        (self.folder / "managers").mkdir()
        pythons = service_managers(self.folder / "managers", restarter, [node.host for node in deployment.nodes()])
        hosts = {
            f"redis-{number}": {
                "ansible_host": node.host,
                "ansible_python_interpreter": str(pythons[node.host]),
                "ports": {"node": node.port, "sentinel": sentinel.port},
                "redis_conf": str(node.config_path),
            }
            for number, (node, sentinel) in enumerate(zip(deployment.nodes(), deployment.sentinels, strict=True), 1)
        }
        groups = {group: {"hosts": hosts} for group in ("redis_nodes", "redis_sentinels")}
        local = {"ansible_connection": "local", "ansible_become": False}
        (self.folder / "inventory/hosts.yml").write_text(json.dumps({"redis": {"children": groups, "vars": local}}))
        self._variables = {
            "redis_cli": str(cli),
            "redis_user": getpass.getuser(),
            "redis_group": grp.getgrgid(os.getgid()).gr_name,
            "redis_ha_sentinels": ",".join(deployment.sentinel_addresses),
            "rolling_poll_interval": 0.5,
        }

    def play(self, words: str, status: int = 0, **variables: Any) -> str:
        """Run ansible-playbook with these group variables, check its exit status, and return its output."""
        # Ansible reads this file last, so it overrides the others.
        (self.folder / "inventory/group_vars/all/vault.yml").write_text(json.dumps({**self._variables, **variables}))
        library = str(self.folder / "managers")
        ended, output = self._workspace.type(f"ansible-playbook -i inventory {words}", ANSIBLE_LIBRARY=library)
        print(output)
        assert ended == status, output[-3000:]
        return output

    def run_tasks(self, host: str, name: str, status: int = 0, **variables: Any) -> str:
        """Run one file of tasks/ on one host."""
        play = {"hosts": host, "gather_facts": False, "tasks": [{"import_tasks": f"tasks/{name}"}]}
        (self.folder / "one.yml").write_text(json.dumps([play]))
        return self.play("one.yml", status, **variables)
