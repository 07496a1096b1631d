# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs module_utils/_host/node_files.py on a host, in one SSH command. A module needs up to six, one host at a time.

The controller appends a call of ``main``, and sends this file to the input of the host's Python, 3.6 or later.
"""

import base64
import json
import os
import subprocess
import sys
import types
import zlib


def run_command(words, environ_update, data, **_options):
    """Stand in for that method of ``AnsibleModule``."""
    pipes = {"input": data or b"", "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    done = subprocess.run(words, env={**os.environ, **environ_update}, check=False, **pipes)
    return done.returncode, done.stdout, done.stderr


def main(packed):
    """Load the ``sources`` in their order, and print the answers to the ``questions``."""
    given = json.loads(zlib.decompress(base64.b64decode(packed)).decode())
    for name, source in given["sources"]:
        module = sys.modules[name] = types.ModuleType(name)
        module.__package__ = name.rpartition(".")[0]
        exec(compile(source, name, "exec"), vars(module))
    machine = sys.modules["redis_ha._host.machine"].Machine(run_command)
    print("\ncompared", json.dumps(module.compare_files(machine, given["questions"])))
