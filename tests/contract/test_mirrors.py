# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab finds a mirror of Debian, or says how to name one."""

from __future__ import annotations

import pytest

from lab.servers import MIRROR_VARIABLE, debian_mirrors, mirrors_in


def uris(*suites: str) -> str:
    return "\n".join(f"'http://example.org/{suite}/InRelease' file 0" for suite in suites)


def test_the_archive_of_debian_comes_before_those_of_other_makers() -> None:
    printed = uris("browser/dists/stable", "security/dists/bookworm-security", "debian/dists/bookworm")
    assert mirrors_in(printed, "VERSION_CODENAME=bookworm") == [
        "http://example.org/debian",
        "http://example.org/browser",
    ]


def test_a_mirror_of_ubuntu_is_none_of_debian() -> None:
    assert mirrors_in(uris("ubuntu/dists/noble"), "VERSION_CODENAME=noble\nUBUNTU_CODENAME=noble") == []


def test_a_mirror_can_be_named(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(MIRROR_VARIABLE, "http://example.org/debian")
    assert debian_mirrors() == ["http://example.org/debian"]
