# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Edits the configuration file and the data files of a server."""

from __future__ import annotations

import shlex
import shutil
from collections.abc import Iterable, Sequence
from pathlib import Path

from lab.servers.process import Process


def edit_config_file(process: Process, drop: Sequence[str] = (), add: Sequence[str] = ()) -> None:
    """Edit the file of a process: drop the lines that begin so, and add others."""
    lines = [it for it in process.config_path.read_text().splitlines() if not it.startswith(tuple(drop))]
    process.config_path.write_text("\n".join([*lines, *add, ""]))


def data_folder(node: Process) -> Path:
    (line,) = (it for it in node.config_path.read_text().splitlines() if it.startswith("dir "))
    return Path(shlex.split(line)[1])


def delete_snapshot(node: Process) -> None:
    (data_folder(node) / "dump.rdb").unlink(missing_ok=True)


def write_append_only_file(node: Process, keys: Iterable[str]) -> None:
    """Give a node that has ended a file with these keys, in the form that every version reads."""
    shutil.rmtree(data_folder(node) / "appendonlydir", ignore_errors=True)
    commands = (f"*3\r\n$3\r\nSET\r\n${len(key)}\r\n{key}\r\n$1\r\n1\r\n" for key in keys)
    (data_folder(node) / "appendonly.aof").write_bytes("".join(commands).encode())


def left_behind(folder: Path) -> list[Path]:
    """Return the collection's files in a folder, apart from the notes, which are meant to stay."""
    return [it for it in folder.glob("*.redis_ha_*") if it.suffix != ".redis_ha_note"]
