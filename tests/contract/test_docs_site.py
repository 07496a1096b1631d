# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The check of the documentation site finds links that lead nowhere."""

from __future__ import annotations

from pathlib import Path

import pytest
from tools.docs_site import check_links, for_the_site, menu
from tools.manual_menu import parse_index

pytestmark = pytest.mark.tooling


def test_link_checker_flags_only_dead_links(tmp_path: Path) -> None:
    (tmp_path / "docs").mkdir()
    (tmp_path / "picture.svg").touch()
    (tmp_path / "docs/other.html").write_text('<h1 id="here">x</h1><a href="../index.html">x</a>')
    (tmp_path / "index.html").write_text(
        '<a href="docs/other.html#here">x</a><img src="picture.svg"><a href="#top"></a><p id="top"></p>'
        '<a href="docs/other.html#gone">x</a><a href="gone.html">x</a><img src="gone.svg"><a href="#gone">x</a>'
        '<a href="https://example.org/x">x</a>'
    )
    dead, external = check_links(tmp_path)
    assert dead == ["index.html: " + target for target in ("#gone", "docs/other.html#gone", "gone.html", "gone.svg")]
    assert external == ["https://example.org/x"]


def test_the_menu_has_the_pages_that_the_index_lists() -> None:
    text = (
        "# Manual\n- [Before any section](x.md)\n"
        "## Start\n| [A page](a.md) | See also [this](b.md) |\n| [Elsewhere](https://example.org/c.md) | |\n"
        "## Project\n- [`Notes`](../CHANGELOG.md): words\n- [A heading](b.md#x)\n"
    )
    found = parse_index(text, "docs")
    assert found == {"Start": [("A page", "docs/a.md")], "Project": [("Notes", "CHANGELOG.md")]}
    assert menu("Start", found["Start"]) == "\n```{toctree}\n:hidden:\n:caption: Start\nA page </docs/a>\n```\n"


def test_only_links_to_top_level_readme_are_rewritten_to_site_index() -> None:
    text = "[manual](../README.md) [top](../../README.md#install)"
    assert for_the_site(Path("docs/guides/a.md"), text) == "[manual](../README.md) [top](../../index.md#install)"
