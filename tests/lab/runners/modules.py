# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the collection's modules without a controller: in the process of a test, or in one of their own."""

from __future__ import annotations

import importlib
import importlib.util
import io
import json
import os
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, redirect_stdout, suppress
from pathlib import Path
from typing import Any, NoReturn
from unittest import mock

from lab.checkout import CHECKOUT, COLLECTIONS
from lab.errors import LabError
from lab.faults.stall import with_stall_hook

MODULES = "ansible_collections.redis_ha.sentinel.plugins.modules"
PYTHON = os.environ.get("REDIS_HA_LAB_PYTHON") or sys.executable
"""The Python that runs modules and Ansible itself. In a run of the matrix it is not the Python of the tests."""


def public_module_names() -> list[str]:
    """Return the names of the modules that do something. The other files beside them are internal."""
    texts = {path.stem: path.read_text() for path in (CHECKOUT / "plugins/modules").glob("*.py")}
    return sorted(name for name, text in texts.items() if "def main(" in text and "[INTERNAL]" not in text)


class RunningModule:
    """A module that runs in a process of its own while a test does something else. It ends with the `with` block at the latest."""

    def __init__(
        self,
        name: str,
        *,
        python: str = PYTHON,
        environment: Mapping[str, str] | None = None,
        check_mode: bool = False,
        diff: bool = False,
        collections: Path = COLLECTIONS,
        **arguments: Any,
    ) -> None:
        self._arguments = _written(arguments, check_mode=check_mode, diff=diff)
        self.process = subprocess.Popen(
            [python, "-m", f"{MODULES}.{name}", str(self._arguments)],
            env=environment_of_modules(collections, environment),
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

    def __enter__(self) -> RunningModule:
        return self

    def __exit__(self, *_: object) -> None:
        self.end()

    def end(self) -> None:
        """Kill the module if it still runs."""
        if self.process.poll() is None:
            self.process.kill()
            self.process.communicate()
        self._arguments.unlink(missing_ok=True)

    def result(self, timeout_s: float = 120.0) -> dict[str, Any]:
        """Wait until the module ends, and return its result.

        Raises:
            LabError: The module printed no result, or did not end in time.
        """
        try:
            output, errors = self.process.communicate(timeout=timeout_s)
        except subprocess.TimeoutExpired as error:
            raise LabError(f"the module did not end within {timeout_s} s") from error
        self._arguments.unlink(missing_ok=True)
        return _read(output, errors)


def _with_modes(arguments: Mapping[str, Any], *, check_mode: bool, diff: bool) -> dict[str, Any]:
    return {**arguments, "_ansible_check_mode": check_mode, "_ansible_diff": diff}


def _written(arguments: Mapping[str, Any], *, check_mode: bool, diff: bool) -> Path:
    """Write the arguments to a file. A pipe would not do, because the module must be able to start before anybody reads or writes."""
    with tempfile.NamedTemporaryFile("w", suffix=".json", delete=False) as file:
        json.dump({"ANSIBLE_MODULE_ARGS": _with_modes(arguments, check_mode=check_mode, diff=diff)}, file)
    return Path(file.name)


def environment_of_modules(collections: Path, more: Mapping[str, str] | None = None) -> dict[str, str]:
    """Return the environment of this process, without variables that a module would take for options, such as a password."""
    inherited = {key: value for key, value in os.environ.items() if not key.startswith("REDIS_")}
    return with_stall_hook({**inherited, "PYTHONPATH": str(collections), **(more or {})})


def _read(output: str, errors: str) -> dict[str, Any]:
    try:
        result: dict[str, Any] = json.loads(output)
    except ValueError as error:
        raise LabError(f"the module printed no result: {output[-2000:]}{errors[-4000:]}") from error
    # Since ansible-core 2.22 a module also returns what must be masked. The controller removes that from the result (ansible._internal._task).
    result.pop("_ansible_new_secrets", None)
    return result


def run_in_subprocess(name: str, *, timeout_s: float = 120.0, **arguments: Any) -> dict[str, Any]:
    """Do what `run_module` does, but in a new process. This is for a module that is measured, or that threads of the caller would slow down."""
    with RunningModule(name, **arguments) as running:
        return running.result(timeout_s)


def run_module(name: str, *, timeout_s: float = 120.0, **arguments: Any) -> dict[str, Any]:
    """Call a module's `main` in this process, and return its result, whether it failed or not. Ansible has masked the secrets in it.

    The result has no `warnings`, because Ansible keeps them for the life of a process. Test those through Ansible itself.
    The module gets a new process if it needs another Python or collection, or if it cannot be called here.

    Args:
        name: The module's name, for example `failover`.
        timeout_s: How many seconds it may take.
        arguments: Its options. `python`, `environment`, `check_mode`, `diff` and `collections` are no options, but set how it runs.

    Raises:
        LabError: The module printed no result, or did not end in time.
    """
    if arguments.keys().isdisjoint(("python", "collections")) and _can_call_here():
        result = _call(name, timeout_s, **arguments)
    else:
        result = run_in_subprocess(name, timeout_s=timeout_s, **arguments)
    result.pop("warnings", None)
    return result


def _can_call_here() -> bool:
    """Only the main thread may catch signals, and Ansible has had its helper for tests since ansible-core 2.19."""
    return (
        sys.executable == PYTHON
        and threading.current_thread() is threading.main_thread()
        and importlib.util.find_spec("ansible.module_utils.testing") is not None
    )


def _call(
    name: str,
    timeout_s: float,
    /,
    *,
    environment: Mapping[str, str] | None = None,
    check_mode: bool = False,
    diff: bool = False,
    **arguments: Any,
) -> dict[str, Any]:
    from ansible.module_utils.testing import patch_module_args

    main = importlib.import_module(f"{MODULES}.{name}").main
    try:
        with (
            patch_module_args(_with_modes(arguments, check_mode=check_mode, diff=diff)),
            mock.patch.dict(os.environ, environment_of_modules(COLLECTIONS, environment), clear=True),
            _settings_restored(),
            redirect_stdout(io.StringIO()) as output,
            _time_limit(timeout_s),
            suppress(SystemExit),
        ):
            main()
    except _TimeIsUp as error:
        raise LabError(f"the module did not end within {timeout_s} s") from error
    return _read(output.getvalue(), "")


@contextmanager
def _settings_restored() -> Iterator[None]:
    """Put back what a module sets for its whole process."""
    handlers = {number: signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)}
    interval_s = sys.getswitchinterval()
    try:
        yield
    finally:
        sys.setswitchinterval(interval_s)
        for number, handler in handlers.items():
            signal.signal(number, handler)


class _TimeIsUp(BaseException):
    """It is no `Exception`, which a module would catch and report."""


@contextmanager
def _time_limit(seconds: float) -> Iterator[None]:
    """Interrupt the main thread after some time. SIGALRM belongs to pytest-timeout."""

    def interrupt(_number: int, _frame: object) -> NoReturn:
        raise _TimeIsUp

    before = signal.signal(signal.SIGUSR1, interrupt)
    timer = threading.Timer(seconds, signal.pthread_kill, (threading.get_ident(), signal.SIGUSR1))
    timer.start()
    try:
        yield
    finally:
        timer.cancel()
        timer.join()
        signal.signal(signal.SIGUSR1, before)
