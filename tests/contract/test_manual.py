# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each page of the manual can be found, and no link or message leads to a page or heading that is gone."""

from __future__ import annotations

import ast
import os
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from tools.manual_menu import INDEX, reference_entries, sections

from lab.checkout import CHECKOUT, tracked_files
from lab.runners.manual_pages import PAGES


def read(page: str) -> str:
    return (CHECKOUT / page).read_text()


def prose(text: str) -> str:
    """A text without its code blocks, where `#` begins a comment and brackets are no link."""
    return re.sub(r"^```.*?^```$", "", text, flags=re.MULTILINE | re.DOTALL)


def anchors(text: str) -> set[str]:
    """The anchors that GitHub makes of the headings."""
    headings = re.findall(r"^#+ (.+)$", prose(text), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def links(page: str, text: str) -> Iterator[tuple[str, str]]:
    """The links of a page to the checkout, each as a path from its root and an anchor, which may be empty."""
    for path, anchor in re.findall(r"\]\((?![a-z]+:)([^)#\s]*)#?([^)\s]*)\)", prose(text)):
        yield os.path.normpath(os.path.join(os.path.dirname(page), path)) if path else page, anchor


def dead(targets: Iterator[tuple[str, str]]) -> list[tuple[str, str]]:
    return [
        (path, anchor)
        for path, anchor in targets
        if not (CHECKOUT / path).exists() or (anchor and anchor not in anchors(read(path)))
    ]


@pytest.mark.parametrize("page", [*PAGES, "examples/README.md", "examples/compose/README.md"])
def test_no_link_is_dead(page: str) -> None:
    assert dead(links(page, read(page))) == []


def test_link_checker_detects_missing_pages_and_anchors() -> None:
    text = "[a](gone.md) [b](../../README.md#gone) [c](#gone) [d](#shared) [e](../../COPYING) [f](https://example.org/gone.md)"
    page = "docs/reference/variables.md"
    assert dead(links(page, text)) == [("docs/reference/gone.md", ""), ("README.md", "gone"), (page, "gone")]


def test_the_menu_has_every_page_once() -> None:
    """A role's README is not listed, because the menu has the role's reference page."""
    listed = [page for pages in (*sections().values(), reference_entries()) for _title, page in pages]
    assert len(listed) == len(set(listed))
    assert {page for page in PAGES if not page.startswith("roles/")} - set(listed) == {"README.md", INDEX}


def named_pages(file: Path) -> set[tuple[str, str]]:
    """The pages that a file names, each with its anchor. Python's strings count as printed, with their parts joined."""
    texts = [file.read_text()]
    if file.suffix == ".py":
        strings = (it.value for it in ast.walk(ast.parse(texts[0])) if isinstance(it, ast.Constant))
        texts = [*(it for it in strings if isinstance(it, str)), *re.findall(r"# .*", texts[0])]
    return {found for text in texts for found in re.findall(r"\b(docs/[\w/.-]+\.md)(?:#([\w-]+))?", text)}


def test_doc_pages_referenced_in_messages_and_comments_exist() -> None:
    folders = ("plugins", "roles", "playbooks", "awx", "examples")
    named = {found for folder in folders for file in tracked_files(CHECKOUT, folder) for found in named_pages(file)}
    assert ("docs/guides/deployments.md", "one-replica") in named
    assert dead(iter(sorted(named))) == []


def test_a_path_that_is_split_over_two_lines_of_a_message_is_found(tmp_path: Path) -> None:
    file = tmp_path / "message.py"
    file.write_text('say(f"{it}: see docs/guides/"\n    "gone.md#a-" "part.")  # docs/other.md\n')
    assert named_pages(file) == {("docs/guides/gone.md", "a-part"), ("docs/other.md", "")}


def test_paths_mentioned_to_contributors_exist() -> None:
    named = re.findall(
        r"`((?:_[a-z]+|plugins|tests)/[a-z_/.]+)`", read("CONTRIBUTING.md") + read("docs/internals/code.md")
    )
    assert named
    folders = (CHECKOUT, CHECKOUT / "plugins/module_utils")
    assert [path for path in named if not any((folder / path).exists() for folder in folders)] == []
