# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nodes whose configuration files cannot be written."""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from lab.errors import NotAvailableError
from lab.servers.deployment import Deployment
from lab.servers.process import Process

LAYOUTS = ("root's folder", "read-only mount", "single mounted file")
_NOBODY = 65534


@contextlib.contextmanager
def unwritable_files(deployment: Deployment, only: Sequence[Process] = ()) -> Iterator[None]:
    """Put a folder in the place of the file of each node, or of `only`. Unlike permissions, that stops root, too."""
    files: dict[Path, str] = {node.config_path: node.config_path.read_text() for node in only or deployment.nodes()}
    for path in files:
        path.unlink()
        path.mkdir()
    try:
        yield
    finally:
        for path, text in files.items():
            shutil.rmtree(path)
            path.write_text(text)


@contextlib.contextmanager
def read_only_files(deployment: Deployment, layout: str, only: Sequence[Process] = ()) -> Iterator[None]:
    """Start each node, or `only` some, anew from a file that it may not replace, in one of the `LAYOUTS`."""
    with contextlib.ExitStack() as undo:
        for node in only or deployment.nodes():
            folder = deployment.folder / f"{node.name}.etc"
            folder.mkdir(0o755)
            undo.callback(folder.chmod, 0o755)
            node.config_path = node.config_path.rename(folder / "redis.conf")
            start = _without_permission(node) if layout == LAYOUTS[0] else _with_mount(node, layout == LAYOUTS[1])
            if subprocess.run([*start, "true"], capture_output=True, check=False).returncode:
                raise NotAvailableError(f"a node with a {layout}: run the tests as root, or allow user namespaces")
            node.server = replace(node.server, argv=(*start, *node.server.argv))
            node.restart()
        deployment.wait_ready()
        yield


def allow_rewrite(node: Process) -> None:
    """Give the folder and the file of the first of the `LAYOUTS` to the node's user."""
    node.config_path.parent.chmod(0o755)
    for path in () if os.geteuid() else (node.config_path.parent, node.config_path):
        os.chown(path, _NOBODY, _NOBODY)


def _without_permission(node: Process) -> tuple[str, ...]:
    if os.geteuid():
        node.config_path.parent.chmod(0o555)
        return ()
    os.chown(node.log_path.with_suffix(".data"), _NOBODY, _NOBODY)
    # The capability lets the node read the lab's private folders.
    reading = ("--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search")
    return ("setpriv", f"--reuid={_NOBODY}", f"--regid={_NOBODY}", "--clear-groups", *reading, "--pdeathsig=keep")


def _with_mount(node: Process, is_folder: bool) -> tuple[str, ...]:
    mount = f'mount --bind {"-o ro" * is_folder} "$0" "$0" && exec "$@"'
    path = node.config_path.parent if is_folder else node.config_path
    return ("unshare", "--mount", *(["--map-root-user"] if os.geteuid() else []), "sh", "-c", mount, str(path))
