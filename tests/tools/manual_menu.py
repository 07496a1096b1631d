# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the menu of the documentation site from the indexes of the manual and of the generated reference."""

from __future__ import annotations

import os
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
INDEX = "docs/README.md"
REFERENCE_INDEX = "docs/reference/README.md"

Entry = tuple[str, str]
"""The title of a page in the menu, and its path in the checkout."""


def parse_index(text: str, folder: str) -> dict[str, list[Entry]]:
    """Return the pages under each `##` heading. A link counts if it starts a table row or a list item."""
    found = {}
    for part in text.split("\n## ")[1:]:
        heading, _newline, body = part.partition("\n")
        links = re.findall(r"^[|-] \[([^]]+)\]\(([^)#:]+\.md)\)", body, re.MULTILINE)
        found[heading] = [(title.replace("`", ""), os.path.normpath(f"{folder}/{path}")) for title, path in links]
    return found


def sections(index: str = INDEX) -> dict[str, list[Entry]]:
    """Return the pages of an index by section."""
    return parse_index((ROOT / index).read_text(), os.path.dirname(index))


def reference_entries() -> list[Entry]:
    """Return the generated pages. Their titles include the kind, since a module and a role can share a name."""
    return [
        (f"{name} {heading.lower().removesuffix('s')}", page)
        for heading, pages in sections(REFERENCE_INDEX).items()
        for name, page in pages
    ]
