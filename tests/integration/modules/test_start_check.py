# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The server parses a changed file. Each verdict is held against a real start from that file."""

import shlex
import subprocess

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.config import read_files
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.launch import Launch
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.machine import Machine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.saved_values import Node
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.start_check import start_fault
from integration.modules.test_node_files import AS_TYPED, EVERY_SERVER

from lab import Deployment
from lab.hosts.recorder import run_command
from lab.runners.node_files import NodeFiles
from lab.servers.binaries import find_server, server_environment
from lab.servers.loadable_modules import build_module

pytestmark = pytest.mark.ci
SECRET = "Zq8vK2mPx7wY"
BROKEN = {
    "maxmemory-polcy allkeys-lru": "(maxmemory-polcy): ",
    "maxmemory 2gigs": "(maxmemory): ",
    "appendonly True": "argument must be",
    "timeout 300 # seconds": "wrong number of arguments",
    "replicaof 192.0.2.1:6379": "(replicaof): ",
    f"requirepas {SECRET}": "line",
    f"requirepass {SECRET} x": "(requirepass): ",
    f'requirepass "{SECRET}': "Unbalanced quotes",
    f"{SECRET} x": "line",
    f"user app on {SECRET}": "(user): ",
    f"user app on >ok x'{SECRET}' y": "(user): ",
    f"maxmemory-policy {SECRET}": "(maxmemory-policy): ",
    "include FOLDER/missing.conf": "that file is missing",
    "include FOLDER/typo.conf": "typo.conf, line 2",
    "loadmodule FOLDER/missing.so": "that file is missing",
    "dir FOLDER/missing": "that folder is missing",
    "logfile FOLDER/missing/log": "its folder is missing",
    "unixsocket FOLDER/missing/socket": "its folder is missing",
    "aclfile FOLDER/missing.acl": "that file is missing",
    "aclfile FOLDER/bad.acl": "bad.acl, line 1",
    "aclfile FOLDER/users.acl\nuser other on": "no user here beside an aclfile",
}
SOUND = (
    AS_TYPED,
    "logfile FOLDER/new.log\npidfile FOLDER/new.pid\nunixsocket FOLDER/socket\ndaemonize yes",
    "aclfile FOLDER/users.acl",
    "include FOLDER/more.conf\nreplicaof 127.0.0.1 1",
    "# ??? from-the-past 1",
)


class Check:
    """Checks the file of a running node with further lines, as if a unit had started the node."""

    def __init__(self, node, spec, folder):
        self.node, self.folder, self.text, self.argv = (
            node,
            folder,
            node.config_path.read_text(),
            find_server(spec).argv,
        )
        self.program = folder / "redis-server"
        self.program.write_text(f'#!/bin/sh\nexec {shlex.join(self.argv)} "$@"\n')
        self.program.chmod(0o755)
        files = {"typo.conf": "\nhz x\n", "more.conf": "hz 20\n", "bad.acl": f"user app on {SECRET}\n"}
        for name, text in {**files, "users.acl": 'user app on >a"b ~* +@all\n'}.items():
            (folder / name).write_text(text)

    def fault(self, lines, options="", is_unit_edited=False):
        path, machine = str(self.node.config_path), Machine(run_command)
        self.node.config_path.write_text(f"{self.text}\n{lines.replace('FOLDER', str(self.folder))}\n")
        launch = Launch(str(self.node.pid), "", f"{{ path={self.program} ; argv[]={self.program} {path} {options} ; }}")
        units = type("Units", (dict,), {"is_edited": lambda *_unit: is_unit_edited})({"": {}})
        running = Node(**NodeFiles(self.node).running[self.node.address])
        return start_fault(machine, units, launch, read_files(machine, path, str), running)

    def real_start_fails(self):
        """Try the last file beside the running node. A server that starts is ended by the time limit."""
        words = [*self.argv, str(self.node.config_path), "--port", "0"]
        if "unixsocket" not in self.node.config_path.read_text():
            words += ["--unixsocket", str(self.folder / "trial")]
        return subprocess.run(words, capture_output=True, timeout=20, env=server_environment(), check=False).returncode


@pytest.fixture
def check(request, tmp_path_factory):
    spec = request.getfixturevalue("spec")
    with Deployment(spec, replicas=0, sentinels=0) as deployment:
        yield Check(deployment.nodes()[0], spec, tmp_path_factory.mktemp("check"))


@EVERY_SERVER
def test_file_that_does_not_start_is_found_and_shows_no_password(spec, check):
    for lines, said in BROKEN.items():
        fault = check.fault(lines)
        assert check.real_start_fails(), lines
        assert said.lower() in fault.lower(), (lines, fault)
        assert not any(SECRET[start : start + 6].lower() in fault.lower() for start in range(7)), fault


@EVERY_SERVER
def test_sound_file_passes_and_nothing_changes(spec, check):
    before = sorted(check.folder.iterdir())
    connections = check.node.command("INFO", "replication")["connected_slaves"]
    assert [check.fault(lines) for lines in SOUND] == [""] * len(SOUND)
    assert (sorted(check.folder.iterdir()), connections) == (before, 0)


@pytest.mark.parametrize("spec", ["redis-7.0", "redis-8.2"])
def test_what_may_start_is_not_refused(spec, check):
    module = build_module(check.folder / "modules")
    assert check.fault("include FOLDER/none/*.conf") == ""
    assert check.fault("logfile FOLDER/missing/log\nlogfile FOLDER/log") == ""
    assert check.fault("idle.setting 1", options=f"--loadmodule {module}") == ""
    assert check.fault(f"loadmodule {module}\nidle.setting 1") == ""
    assert check.fault("dir FOLDER/missing", is_unit_edited=True) == "", "the unit may make that folder"
    assert check.fault("unixsocket FOLDER/missing/socket", options="--unixsocket /run/socket") == ""
    assert check.fault("hz x", options="$OPTIONS") == "", "the command line is not known"


@pytest.mark.parametrize("spec", ["redis-7.0", "valkey-9.1"])
def test_missing_certificate_counts_only_with_tls(spec, check):
    assert check.fault("tls-cert-file FOLDER/missing.crt") == ""
    assert "that file is missing" in check.fault("tls-cert-file FOLDER/missing.crt\ntls-port 1")
