# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Docker engine for this checkout alone. It runs in its own namespaces, and leaves nothing but its images.

Its data are in .cache/docker. A helper process holds its network namespace and its mounts. The helper ends with the program that uses the engine,
however that ends, and the namespaces end with the helper.
"""

from __future__ import annotations

import contextlib
import ctypes
import fcntl
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from lab.checkout import CHECKOUT
from lab.containers.docker_cli import DockerCommandError, docker
from lab.containers.leftovers import processes_matching, removing_engine_leftovers, temporary_run_folder
from lab.signals import interruptible

CACHE = CHECKOUT / ".cache"
_START_S = 60
_STOP_S = 60
_PR_SET_PDEATHSIG = 1  # prctl(2)


class EngineUnusableError(Exception):
    """There is no engine and none can be started, or the engine does not stop."""


def engine_is_running(docker_host: str) -> bool:
    """Whether a Docker engine listens at an address."""
    with contextlib.suppress(FileNotFoundError, PermissionError, DockerCommandError):
        docker(docker_host, "version")
        return True
    return False


def missing_docker_requirement() -> str:
    """Return what this machine lacks to run containers, and how to install it. The text is empty if it lacks nothing."""
    if engine_is_running(os.environ.get("DOCKER_HOST", "unix:///var/run/docker.sock")):
        return ""
    if os.geteuid() != 0:
        return "no Docker engine answers this user: install and start Docker, and join the group docker"
    missing = [program for program in ("dockerd", "docker", "ip", "mmdebstrap") if not shutil.which(program)]
    if missing:
        return f"no Docker engine answers, and {', '.join(missing)} is missing: sudo apt-get install docker.io iproute2 mmdebstrap"
    try:
        subprocess.run(["unshare", "--mount", "--net", "true"], check=True, capture_output=True)
    except (OSError, subprocess.CalledProcessError):
        return "no Docker engine answers, and this machine allows no namespaces to start one in: start Docker"
    return ""


@contextlib.contextmanager
def private_engine(*, isolated: bool) -> Iterator[tuple[str, Sequence[str]]]:
    """Run an engine that only this program uses, until the `with` block ends.

    Yield its address, and the words that run a command in its namespaces. An isolated engine reaches nothing but its containers.
    """
    for program in ("dockerd", "docker"):
        if not shutil.which(program):
            raise EngineUnusableError(f"no Docker engine answers, and {program} is missing: apt-get install docker.io")
    if os.geteuid() != 0:
        raise EngineUnusableError("no Docker engine answers, and only root can start one")
    with (
        _locked() as lock,
        removing_engine_leftovers(),
        _namespaces(isolated=isolated) as inside,
        temporary_run_folder("redis-ha-docker-") as folder,
        _daemon(folder, inside, lock) as docker_host,
    ):
        yield docker_host, inside


def end_with_parent(signal_number: int = signal.SIGTERM) -> None:
    """Have the kernel signal the new process when its parent ends, however that ends. Call it between fork and exec."""
    ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal_number)


@contextlib.contextmanager
def _locked() -> Iterator[int]:
    """Hold the lock of the data folder. A second run in the same checkout waits for it."""
    CACHE.mkdir(exist_ok=True)
    with (CACHE / "docker.lock").open("w") as lock:
        with interruptible():
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield lock.fileno()


@contextlib.contextmanager
def _namespaces(*, isolated: bool) -> Iterator[Sequence[str]]:
    """Make namespaces, and yield the words that run a command in them. If they are isolated, their network has only a loopback interface."""
    kinds = ("--mount", "--net") if isolated else ("--mount",)
    holder = subprocess.Popen(
        ["unshare", *kinds, "--propagation", "private", "sleep", "infinity"],
        stdin=subprocess.DEVNULL,
        start_new_session=True,
        preexec_fn=end_with_parent,
    )
    try:
        # unshare becomes sleep as soon as the namespaces exist.
        while not Path(f"/proc/{holder.pid}/cmdline").read_bytes().startswith(b"sleep"):
            if holder.poll() is not None:
                raise EngineUnusableError("this machine allows no namespaces")
            time.sleep(0.01)
        # `ip netns exec` is not used, because it mounts another /sys, without the control groups that containers need.
        # A program that enters other mounts begins in /, so it must change to the present folder.
        inside = ("nsenter", "--target", str(holder.pid), *kinds, "--", "env", f"--chdir={Path.cwd()}")
        if isolated:
            subprocess.run([*inside, "ip", "link", "set", "lo", "up"], check=True)
        yield inside
    finally:
        holder.terminate()
        holder.wait()


@contextlib.contextmanager
def _daemon(folder: Path, inside: Sequence[str], lock: int) -> Iterator[str]:
    address = f"unix://{folder}/docker.sock"
    settings = folder / "daemon.json"
    settings.write_text("{}")
    command = [
        *inside,
        "dockerd",
        *("--config-file", str(settings)),
        *("--host", address),
        *("--data-root", str(CACHE / "docker")),
        *("--exec-root", str(folder / "exec")),
        *("--pidfile", str(folder / "pid")),
        # The engine leaves the network as it is: containers reach each other and their host, and nobody else.
        *("--bridge", "none"),
        *("--iptables=false", "--ip-masq=false", "--ip-forward=false"),
    ]
    # The networks of the last engine have ended with its namespace. Its records of them may be wrong: see `leftovers.clean_up_run`.
    with contextlib.suppress(FileNotFoundError):
        shutil.rmtree(CACHE / "docker" / "network")
    log = CACHE / "docker.log"
    with log.open("wb") as output:
        engine = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            start_new_session=True,
            preexec_fn=end_with_parent,
            # The engine inherits the lock. If this program is killed, the next one waits until the engine has stopped.
            pass_fds=(lock,),
        )
        try:
            deadline = time.monotonic() + _START_S
            with interruptible():
                while not engine_is_running(address):
                    if engine.poll() is not None or time.monotonic() > deadline:
                        text = log.read_text(errors="replace")[-3000:]
                        raise EngineUnusableError(f"the Docker engine does not start:\n{text}")
                    time.sleep(0.2)
            yield address
        finally:
            _stop(engine, folder)


def _stop(engine: subprocess.Popen[bytes], folder: Path) -> None:
    engine.terminate()
    try:
        engine.wait(_STOP_S)
    except subprocess.TimeoutExpired:
        engine.kill()
        engine.wait()
    # containerd and the shims of the containers end after the engine. If they have not ended after half of the time, they are killed.
    ending = time.monotonic() + _STOP_S
    killing = ending - _STOP_S / 2
    while left := processes_matching("cmdline", str(folder)):
        if time.monotonic() > ending:
            raise EngineUnusableError(f"processes of the Docker engine still run: {left}")
        for process in left if time.monotonic() > killing else ():
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
        time.sleep(0.1)
