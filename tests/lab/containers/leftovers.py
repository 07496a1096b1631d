# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds and removes what a run of the scenarios may leave on this machine."""

from __future__ import annotations

import contextlib
import os
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from lab.checkout import CHECKOUT
from lab.containers.docker_cli import DockerCommandError, docker

RUN_LABEL = "redis-ha-sentinel.run"
FOLDER_PREFIXES = ("redis-ha-scenarios", "redis-ha-docker-")
_TEMPORARY_PREFIXES = (
    *FOLDER_PREFIXES,
    *("redis-ha-base-", "redis-ha-image-"),
    *("ansible", ".ansible", "molecule", "mmdebstrap"),
)
# Docker's engine makes these, whatever its settings are. A folder comes after its contents, so that it is empty when its turn comes.
_ENGINE_PATHS = (
    *("/etc/docker/key.json", "/etc/docker"),
    *("/opt/containerd/bin", "/opt/containerd/lib", "/opt/containerd"),
    *("/run/containerd/s", "/run/containerd", "/run/docker/plugins", "/run/docker"),
)
_ENGINE_DATA = CHECKOUT / ".cache" / "docker"
_NETWORKS = Path("/run/netns")
_SWEEP_S = 30


@dataclass
class CleanupResult:
    """What was found and removed, and what is still there."""

    removed: list[str] = field(default_factory=list)
    remaining: list[str] = field(default_factory=list)


def clean_up_run(docker_host: str, run: str, *, isolated: bool = False) -> CleanupResult:
    """End all processes of a run, and remove its containers, networks and volumes.

    Docker may count the containers of a network wrongly, and then never removes that network (moby/moby#42119, seen with 20.10). The networks of
    an `isolated` engine end with its namespace, so they are left to that.
    """
    labelled = ("--filter", f"label={RUN_LABEL}={run}")
    kinds = ("container", "volume") if isolated else ("container", "network", "volume")
    return _sweep(docker_host, f"LAB_RUN={run}\0", dict.fromkeys(kinds, labelled))


def clean_up_engine(docker_host: str, environment: str) -> CleanupResult:
    """Clean up an engine that only this checkout uses. What runs and failed builds have left is removed, and complete images stay."""
    labelled = ("--filter", f"label={RUN_LABEL}")
    wanted = {"container": (), "network": labelled, "volume": labelled, "image": ("--filter", "dangling=true")}
    return _sweep(docker_host, environment, wanted)


def _sweep(docker_host: str, environment: str, wanted: dict[str, tuple[str, ...]]) -> CleanupResult:
    """End and remove things until nothing is found any more. A process that is being ended may still make something."""
    swept: dict[str, None] = {}
    deadline = time.monotonic() + _SWEEP_S
    while True:
        found: list[str] = []
        errors: list[str] = []
        for process in processes_matching("environ", environment):
            found.append(f"process {process}")
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
        for kind, filters in wanted.items():
            try:
                listing = docker(docker_host, kind, *_LISTING[kind], *filters)
            except DockerCommandError as trouble:
                errors.append(str(trouble))
                continue
            found += [f"{kind} {line.split(maxsplit=1)[1]}" for line in listing.splitlines()]
            errors += _removed(docker_host, kind, listing)
        swept.update(dict.fromkeys(found))
        if not found and not errors:
            return CleanupResult(removed=list(swept))
        if time.monotonic() > deadline:
            remaining = list(dict.fromkeys([*found, *errors]))
            return CleanupResult(removed=[what for what in swept if what not in remaining], remaining=remaining)
        time.sleep(0.1)


def _removed(docker_host: str, kind: str, listing: str) -> list[str]:
    """Remove what is listed, and return the errors."""
    errors = []
    for line in listing.splitlines():
        try:
            docker(docker_host, kind, *_REMOVAL[kind], line.split(maxsplit=1)[0])
        except DockerCommandError as trouble:
            errors.append(str(trouble))
    return errors


_LISTING = {
    "container": ("ls", "--all", "--format", "{{.ID}} {{.Names}}"),
    "network": ("ls", "--format", "{{.ID}} {{.Name}}"),
    "volume": ("ls", "--format", "{{.Name}} {{.Name}}"),
    "image": ("ls", "--format", "{{.ID}} {{.ID}}"),
}
_REMOVAL = {
    "container": ("rm", "--force", "--volumes"),
    "network": ("rm",),
    "volume": ("rm",),
    "image": ("rm", "--force"),
}


def processes_matching(file_name: str, text: str) -> list[int]:
    """List the other processes that have a text in their command line or in their environment, as /proc shows it."""
    found = []
    for path in Path("/proc").glob(f"[0-9]*/{file_name}"):
        # Skip a process that has ended since, and one that even root may not look into: this program has not started it.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError, PermissionError):
            if text.encode() in path.read_bytes() and int(path.parent.name) != os.getpid():
                found.append(int(path.parent.name))
    return found


# Files and mounts


@contextlib.contextmanager
def temporary_run_folder(prefix: str) -> Iterator[Path]:
    """A temporary folder. This program keeps it open, so that others see that it is in use, until the program ends in whatever way."""
    with tempfile.TemporaryDirectory(prefix=prefix, ignore_cleanup_errors=True) as folder:
        held = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
        try:
            yield Path(folder)
        finally:
            os.close(held)


def remove_folders_of_dead_runs() -> list[str]:
    """Remove the folders of runs that could not do so themselves, and return their names."""
    removed = []
    for path in Path(tempfile.gettempdir()).iterdir():
        if path.name.startswith(FOLDER_PREFIXES) and path.is_dir() and not _is_used(path):
            for mounted in _mounts():
                if mounted.startswith(f"{path}/"):
                    subprocess.run(["umount", "--lazy", mounted], check=True)
            shutil.rmtree(path)
            removed.append(str(path))
    return removed


def find_leftovers(*, used: bool) -> set[str]:
    """Return what runs, their tools and their engines have left outside of the checkout. `used` includes what a process still uses."""
    there = Path(tempfile.gettempdir()).iterdir()
    # No scenario starts these tools. If their folders are there, they belong to the linters, which run at the same time.
    of_linters = ("ansible-test-", "ansible-lint-")
    named = [it for it in there if it.name.startswith(_TEMPORARY_PREFIXES) and not it.name.startswith(of_linters)]
    named += _NETWORKS.glob("redis-ha-*")
    folders = [path for path in named if used or not _is_used(path)]
    found = {str(path) for path in folders}
    found |= {path for path in _ENGINE_PATHS if Path(path).exists()}
    if used or not _is_used(_ENGINE_DATA):
        folders.append(_ENGINE_DATA)
    return found | {f"mount {mounted}" for mounted in _mounts() if any(map(Path(mounted).is_relative_to, folders))}


@contextlib.contextmanager
def removing_engine_leftovers() -> Iterator[None]:
    """Remove what the engine makes outside of its own folders, unless it existed before, or somebody has put something into it."""
    absent = [Path(path) for path in _ENGINE_PATHS if not Path(path).exists()]
    try:
        yield
    finally:
        for path in absent:
            if path.is_dir():
                # The engine of somebody else may have put something into the folder by now.
                with contextlib.suppress(OSError):
                    path.rmdir()
            else:
                path.unlink(missing_ok=True)


def _mounts() -> list[str]:
    return [line.split()[1] for line in Path("/proc/self/mounts").read_text().splitlines()]


def _is_used(path: Path) -> bool:
    """Whether a process names a path in its command line or its environment, or has it open."""
    if processes_matching("cmdline", str(path)) or processes_matching("environ", str(path)):
        return True
    for opened in Path("/proc").glob("[0-9]*/fd/*"):
        with contextlib.suppress(OSError):
            if os.readlink(opened).startswith(str(path)):
                return True
    return False
