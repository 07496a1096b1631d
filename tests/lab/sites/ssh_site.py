# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""An operator's project for the hosts of molecule/site: inventory, group_vars, vault and SSH key. The lab itself goes through Docker."""

from __future__ import annotations

import json
import os
import re
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from lab.containers.docker_cli import COMMAND_TIMEOUT_S
from lab.errors import LabError
from lab.runners.playbooks import Workspace

STAGING = ("stg-1", "stg-2", "stg-3")
PRODUCTION = ("prod-1", "prod-2", "prod-3")
SPARE = "stg-4"
SECRET = "secret-of-"
"""How each password begins. The name of the deployment follows."""
PLAYBOOK = "ansible-playbook -i hosts --vault-password-file vault-password redis_ha.sentinel."


def wait_until(condition: Callable[[], object], what: str) -> None:
    """Wait for a condition, for three minutes at most."""
    deadline_s = time.monotonic() + 180
    while not condition():
        if time.monotonic() > deadline_s:
            raise LabError(f"waited in vain for {what}")
        time.sleep(0.5)


class SshProject:
    """The project, in the folder of a workspace. `inner` has the address of each host in the network of the servers."""

    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        hosts: dict[str, list[str]] = json.loads(os.environ["LAB_HOSTS"])
        self.inner = {name: inner for name, (_outer, inner) in hosts.items()}
        # The path of a socket may have about a hundred characters.
        self._sockets = workspace.folder.parent / "ssh"
        inherited = {"ANSIBLE_REMOTE_TMP": "~/.ansible/tmp", "ANSIBLE_ASYNC_DIR": "~/.ansible_async"}
        self.environment = {**inherited, "ANSIBLE_SSH_CONTROL_PATH_DIR": str(self._sockets)}
        lines = [f"{name} ansible_host={outer} redis_ha_address={inner}" for name, (outer, inner) in hosts.items()]
        self.write("hosts", "\n".join(["[redis]", *lines, "[production]", *PRODUCTION, "[staging]", *STAGING]))
        self._describe("all", "production", "prod")
        self._describe("staging", "staging", "stg")
        self.write("vault-password", "open sesame")
        self.type("ansible-vault encrypt --vault-password-file vault-password group_vars/*/vault.yml")
        self._let_in()

    def _describe(self, folder: str, group: str, deployment: str) -> None:
        passwords = ("redis_password", "sentinel_password")
        self.write(f"group_vars/{folder}/vault.yml", {f"vault_{name}": SECRET + deployment for name in passwords})
        variables = {f"redis_ha_{name}": f"{{{{ vault_{name} }}}}" for name in passwords}
        variables |= {
            "redis_ha_sentinels": f"{group}:26379",
            "redis_ha_delegate_to": group,
            "redis_ha_master_name": "mymaster",
        }
        self.write(f"group_vars/{folder}/redis.yml", {**variables, "report_directory": str(self.workspace.reports)})

    def _let_in(self) -> None:
        self.type("ssh-keygen -q -t ed25519 -N '' -f key")
        folder = self.workspace.folder
        for host in self.inner:
            self.on(host, f"echo '{(folder / 'key.pub').read_text()}' >/home/deploy/.ssh/authorized_keys")
        settings = self.write(
            "ssh_config", f"UserKnownHostsFile {folder}/known_hosts\nStrictHostKeyChecking accept-new\n"
        )
        login = {"ansible_user": "deploy", "ansible_ssh_private_key_file": f"{folder}/key", "ansible_become": True}
        self.write("group_vars/redis.yml", {**login, "ansible_ssh_common_args": f"-F {settings}"})

    def close(self) -> None:
        """End the SSH connections that Ansible keeps open."""
        for socket in filter(Path.is_socket, list(self._sockets.rglob("*"))):
            self.workspace.type(f"ssh -F ssh_config -S {socket} -O exit any")

    def write(self, name: str, content: Any) -> Path:
        """Write a file of the project."""
        path = self.workspace.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content if isinstance(content, str) else json.dumps(content))
        return path

    def type(self, command: str, status: int = 0) -> str:
        """Type a command, which must end with this status and show no secret. Return its output."""
        ended, output = self.workspace.type(command, **self.environment)
        print(f"$ {command}\n{output}", flush=True)
        if ended != status or SECRET in output:
            raise LabError(f"`{command}` ended with {ended}, expected {status} and no secret:\n{output[-3000:]}")
        return output

    def run(self, words: str, status: int = 0, limit: str = "staging") -> str:
        """Run a playbook of the collection with a limit."""
        return self.type(f"{PLAYBOOK}{words} --limit {limit}", status)

    def paste(self, output: str, playbook: str) -> str:
        """Run the last command for this playbook that an output has on a line of its own."""
        commands = re.findall(rf"^[\w :]*?(ansible(?:-playbook)? [^\n]*sentinel\.{playbook} .*)$", output, re.MULTILINE)
        if not commands:
            raise LabError(f"no command for {playbook} was printed:\n{output[-3000:]}")
        return self.type(commands[-1])

    def on(self, host: str, script: str) -> str:
        """Run a script on a host, as root. redis-cli has the password."""
        password = f"REDISCLI_AUTH={SECRET}{host.partition('-')[0]}"
        command = ["docker", "exec", "--env", password, f"{os.environ['LAB_RUN']}-{host}", "sh", "-ec", script]
        return subprocess.run(
            command, stdout=subprocess.PIPE, text=True, check=True, timeout=COMMAND_TIMEOUT_S
        ).stdout.strip()

    def master(self, hosts: tuple[str, ...] = STAGING) -> str:
        """The one of these hosts whose node is a master."""
        (master,) = (host for host in hosts if self.on(host, "redis-cli ROLE").startswith("master"))
        return master

    def connections_to_production(self) -> int:
        """How many connections others have opened to its hosts, to any port."""
        return sum(int(self.on(host, "iptables -nvxL INPUT | grep strangers").split()[0]) for host in PRODUCTION)
