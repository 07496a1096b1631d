# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nodes whose configuration files cannot be written."""

from __future__ import annotations

import contextlib
import shutil
from collections.abc import Iterator
from pathlib import Path

from lab.deployment import Deployment


@contextlib.contextmanager
def unwritable_files(deployment: Deployment) -> Iterator[None]:
    """Put a folder in the place of each node's file. Unlike permissions, that stops root, too."""
    files: dict[Path, str] = {node.config_path: node.config_path.read_text() for node in deployment.nodes()}
    for path in files:
        path.unlink()
        path.mkdir()
    try:
        yield
    finally:
        for path, text in files.items():
            shutil.rmtree(path)
            path.write_text(text)
