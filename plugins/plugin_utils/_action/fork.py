# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs a module that Ansible has packed in a fork of Ansible's worker, which has imported most of what it needs.

The module is still a process of its own in the worker's group, so signals reach it as they would reach a new Python.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import gc
import multiprocessing
import os
import signal
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Callable

from ...module_utils._client.background import await_ended_threads

_PROCESS_NAME = "redis_ha_module"
"""Linux keeps 15 characters of it."""


def run_in_fork(
    program: bytes, environment: Mapping[str, Any], folder: str, on_start: Callable[[], None]
) -> dict[str, Any]:
    """Run the program as Python would from its input, and return its ``rc``, ``stdout`` and ``stderr``.

    The caller must have no thread. It may start one in ``on_start``.
    """
    reading, writing = os.pipe()
    with open(reading, "rb") as output, tempfile.TemporaryFile() as errors:
        arguments = (program, environment, folder, writing, errors.fileno())
        # Like a new Python, this waits for the module's threads before it ends.
        process = multiprocessing.get_context("fork").Process(target=_become_module, args=arguments)
        await_ended_threads()
        process.start()
        os.close(writing)
        on_start()
        printed = output.read().decode(errors="replace")
        process.join()
        errors.seek(0)
        return {"rc": process.exitcode, "stdout": printed, "stderr": errors.read().decode(errors="replace")}


def _become_module(program: bytes, environment: Mapping[str, Any], folder: str, output: int, errors: int) -> None:
    # With Ansible's name, `killall ansible-playbook` would also hit a module that has paused the writes.
    with contextlib.suppress(OSError):
        Path("/proc/self/comm").write_text(_PROCESS_NAME, "ascii")
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    # The collector must not close a file of the worker, whose descriptor may soon be that of a connection.
    gc.freeze()
    for source, stream in ((output, 1), (errors, 2), (os.open(os.devnull, os.O_RDONLY), 0)):
        os.dup2(source, stream)
    # The lock and the watcher outlive the module, and Ansible would wait for the end of its pipes.
    os.closerange(3, max(map(int, os.listdir("/proc/self/fd"))) + 1)
    sys.stdout, sys.stderr = (open(descriptor, "w", encoding="utf-8", closefd=False) for descriptor in (1, 2))  # noqa: SIM115 - they stay open until the end
    os.chdir(folder)
    os.environ.update({name: str(value) for name, value in environment.items()})
    sys.argv = ["-"]
    # From ansible-core 2.19 on, a module's warnings would otherwise bypass its result.
    if internal := sys.modules.get("ansible.module_utils._internal"):
        vars(internal).update(is_controller=False)
    exec(compile(program, "<stdin>", "exec"), {"__name__": "__main__"})
