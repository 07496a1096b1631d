# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The included files of a node on this host."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.included_files import (
    included_directives,
    modules_in_file,
)


def test_nested_and_glob_config_includes_are_read_only_for_running_local_server(tmp_path: Path) -> None:
    files = {
        "main.conf": f'user a on\nINCLUDE "{tmp_path}/site.conf"\n# include {tmp_path}/off.conf\ninclude {tmp_path}',
        "site.conf": f"# user b on\nLoadModule /b.so\ninclude {tmp_path}/*.users\ninclude {tmp_path}/main.conf",
        "one.users": "  user c on\nloadmodule /a.so",
        "off.conf": "user d on",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    info = {"config_file": str(tmp_path / "main.conf"), "tcp_port": "6379"}
    with subprocess.Popen(
        ["redis-server *:6379"], executable="cat", stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as node:
        os.write(node.stdin.fileno(), b"runs\n")
        node.stdout.readline()
        assert included_directives({**info, "process_id": str(node.pid)}) == {
            "user": (str(tmp_path / "one.users"),),
            "loadmodule": (str(tmp_path / "one.users"), str(tmp_path / "site.conf")),
        }
    assert included_directives({**info, "process_id": str(node.pid)}) == {}


@pytest.mark.parametrize(
    ("text", "paths"),
    [
        ("port 1", ()),
        ("LoadModule /a.so x\n# loadmodule /b.so\n loadmodule '/c d.so'", ("/a.so", "/c d.so")),
        ("include /other.conf", None),
    ],
)
def test_loadmodule_lines_are_trusted_only_if_config_is_unchanged_since_server_start(
    tmp_path: Path, text: str, paths: object
) -> None:
    file = tmp_path / "main.conf"
    file.write_text(text)
    with subprocess.Popen(
        ["redis-server *:6379"], executable="cat", stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as node:
        os.write(node.stdin.fileno(), b"runs\n")
        node.stdout.readline()
        info = {"config_file": str(file), "tcp_port": "6379", "process_id": str(node.pid)}
        assert modules_in_file(info) == paths
        # Files and processes are dated only to a clock tick.
        started_s = file.stat().st_ctime
        while modules_in_file(info) is not None and file.stat().st_ctime < started_s + 60:
            file.write_text(text)
        assert modules_in_file(info) is None
