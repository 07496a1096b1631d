# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where other Pythons come from, and that the tools for their environments are installed once."""

from __future__ import annotations

import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from threading import Barrier, BrokenBarrierError

import pytest

from lab.errors import NotAvailableError
from lab.runners import interpreters
from lab.servers import binaries

pytestmark = pytest.mark.tooling


def test_concurrent_callers_install_pip_tools_only_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    made: list[Path] = []
    both_want_it, both_make_it = Barrier(2), Barrier(2)

    def install(_requirements: object, folder: Path, *_others: object) -> None:
        made.append(folder)
        folder.mkdir(parents=True, exist_ok=True)
        # Without a lock the second thread comes here, too, and installs the tools again.
        with suppress(BrokenBarrierError):
            both_make_it.wait(1)

    def want(_number: int) -> list[str]:
        both_want_it.wait(60)
        return interpreters.pip_for_other_python(tmp_path / "log")

    monkeypatch.setenv(binaries.CACHE_VARIABLE, str(tmp_path / "servers"))
    monkeypatch.setattr(interpreters, "CACHE", tmp_path)
    monkeypatch.setattr(interpreters, "_install", install)
    with ThreadPoolExecutor(max_workers=2) as pool:
        first, second = pool.map(want, range(2))
    assert first == second
    assert made == [tmp_path / "tools"]


@pytest.mark.parametrize(("version", "of_debian"), [("3.12", "Debian has no Python 3.12"), ("3.13", "needs apt-get")])
def test_python_lookup_ignores_system_python_and_error_names_debian_and_conda_forge(
    version: str, of_debian: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / f"python{version}").symlink_to(sys.executable)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv(binaries.CACHE_VARIABLE, str(tmp_path / "servers"))
    monkeypatch.setattr(interpreters, "CACHE", tmp_path)
    with pytest.raises(NotAvailableError, match=f"{of_debian}.*; python={version} of conda-forge needs .*micromamba"):
        interpreters.interpreter(version, tmp_path / "log")
