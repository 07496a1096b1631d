# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab still gets its servers when a Debian suite has moved on, or is gone."""

from __future__ import annotations

import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from lab.errors import NotAvailableError
from lab.servers import binaries
from lab.servers.binaries import cache_folder, find_server


def offering(spec: str) -> binaries._Source:
    """A place that has this server, under whatever name it is asked for."""
    find_server(spec)
    installed = cache_folder() / spec
    return binaries._Source(
        "redis-6.2", spec, lambda to: shutil.copytree(installed, to, symlinks=True, dirs_exist_ok=True)
    )


def _fail(_folder: Path) -> None:
    raise NotAvailableError("it is gone")


GONE = binaries._Source("redis-6.2", "a suite that is gone", _fail)


@pytest.mark.parametrize(
    ("first", "fallback", "found"),
    [("", "redis-6.2", (6, 2)), ("redis-7.0", "redis-6.2", (6, 2)), ("redis-7.0", "", (7, 0))],
    ids=["gone", "moved on", "only the successor is left"],
)
def test_server_download_prefers_requested_version_and_falls_back_to_newer(
    first: str, fallback: str, found: tuple[int, int], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    usual, other = (offering(spec) if spec else GONE for spec in (first, fallback))
    monkeypatch.setattr(binaries, "_SOURCES", (replace(usual, fallback=other),))
    monkeypatch.setenv(binaries.CACHE_VARIABLE, str(tmp_path))
    assert find_server("redis-6.2").version[:2] == found


@pytest.mark.parametrize("spec", ["redis-7.0", "valkey-9.1"])
def test_server_is_installed_from_conda_forge_when_debian_mirror_is_unavailable(
    spec: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv(binaries.CACHE_VARIABLE, str(tmp_path))
    monkeypatch.setenv(binaries.MIRROR_VARIABLE, f"file:{tmp_path}/debian")
    assert find_server(spec).name.startswith(f"{spec}.")
