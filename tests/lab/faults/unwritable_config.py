# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nodes whose configuration files cannot be written."""

from __future__ import annotations

import contextlib
import shutil
from collections.abc import Iterator, Sequence
from pathlib import Path

from lab.servers.deployment import Deployment
from lab.servers.process import Process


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
