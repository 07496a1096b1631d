# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab finds a mirror of Debian, or says how to name one."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from lab.servers.binaries import MIRROR_VARIABLE, debian_mirrors, find_mirror_for_suite, parse_apt_mirrors

pytestmark = pytest.mark.tooling


def uris(*suites: str) -> str:
    return "\n".join(f"'http://example.org/{suite}/InRelease' file 0" for suite in suites)


def test_debian_mirror_is_listed_before_third_party_repositories() -> None:
    printed = uris("browser/dists/stable", "security/dists/bookworm-security", "debian/dists/bookworm")
    assert parse_apt_mirrors(printed, "VERSION_CODENAME=bookworm") == [
        "http://example.org/debian",
        "http://example.org/browser",
    ]


def test_a_mirror_of_ubuntu_is_none_of_debian() -> None:
    assert parse_apt_mirrors(uris("ubuntu/dists/noble"), "VERSION_CODENAME=noble\nUBUNTU_CODENAME=noble") == []


def test_debian_mirror_can_be_set_by_environment_variable(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(MIRROR_VARIABLE, "http://example.org/debian")
    assert debian_mirrors() == ["http://example.org/debian"]


@pytest.mark.skipif(not shutil.which("apt-get"), reason="needs apt")
def test_old_debian_release_falls_back_to_archive_mirror(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for folder in ("debian/dists/new", "debian-archive/debian/dists/old"):
        (tmp_path / folder).mkdir(parents=True)
        (tmp_path / folder / "InRelease").write_text("a release")
    monkeypatch.setenv(MIRROR_VARIABLE, f"copy:{tmp_path}/debian")
    found = [find_mirror_for_suite(suite).removeprefix(f"copy:{tmp_path}") for suite in ("new", "old", "none")]
    assert found == ["/debian", "/debian-archive/debian", ""]
