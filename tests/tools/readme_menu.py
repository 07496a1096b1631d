# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the README's table of the manual, which is the menu of the site."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CAPTIONS = {
    "docs/getting-started": "Start",
    "docs/guides/switchover": "Guides",
    "docs/guides/connecting": "Set-up",
    "docs/reference/errors": "Reference",
    "CONTRIBUTING": "Project",
}
"""The pages of the README's table at which a section of the menu begins."""


def sections() -> dict[str, list[tuple[str, str]]]:
    """The pages of the README's table by caption, each as its title and its path without `.md`."""
    table = (ROOT / "README.md").read_text().partition("## The manual")[2].partition("\n## ")[0]
    found: dict[str, list[tuple[str, str]]] = {}
    caption = ""
    # In a release the links are absolute.
    for title, page in links_to_pages(re.sub(r"https://\S+?/blob/[^/]+/", "", table)):
        caption = CAPTIONS.get(page, caption)
        found.setdefault(caption, []).append((title, page))
    return found


def links_to_pages(text: str) -> list[tuple[str, str]]:
    """The links of a text to other pages, each as its words and the page without `.md`."""
    return re.findall(r"\[([^]]+)\]\(([^)#:]+)\.md\)", text)
