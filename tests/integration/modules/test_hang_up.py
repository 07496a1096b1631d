# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Over SSH without pipelining a module has a terminal, which sshd hangs up after Ctrl-C or when the connection closes."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

from lab import Deployment
from lab.checkout import COLLECTIONS
from lab.faults.command_proxy import CommandFaultProxy
from lab.runners.modules import MODULES, PYTHON, environment_of_modules


def test_switchover_finishes_when_terminal_hangs_up_during_write_pause(tmp_path: Path) -> None:
    sshd, terminal = os.openpty()
    with Deployment(replicas=1) as deployment:
        old = deployment.master()
        with CommandFaultProxy([old.address], "PAUSE", instead=lambda: os.close(sshd)) as wire:
            options = {"sentinels": deployment.sentinel_addresses, "master_name": "mymaster"}
            arguments = tmp_path / "arguments.json"
            arguments.write_text(json.dumps({"ANSIBLE_MODULE_ARGS": {**options, "address_map": wire.address_map}}))
            ended = subprocess.run(
                ["setsid", "--ctty", PYTHON, "-m", f"{MODULES}.failover", str(arguments)],
                env=environment_of_modules(COLLECTIONS),
                stdin=terminal,
                stdout=terminal,
                stderr=terminal,
                timeout=120,
                check=False,
            )
        os.close(terminal)
        assert wire.struck
        assert ended.returncode >= 0, "no signal has ended it"
        new = deployment.master()
        assert new is not old
        assert new.command("SET", "key", "value")
        assert old.command("ROLE")[0] == "slave"
