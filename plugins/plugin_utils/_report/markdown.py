# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Escapes text so that Markdown shows it literally.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re


class Safe(str):
    """Markdown that is already escaped."""


_MARKS = re.compile(r"([\\`*\[\]#~|$]|(?<![^\W_])_|_(?![^\W_]))")
"""Characters with a meaning in Markdown. An underscore within a word has none, so it is not among them."""

_ENTITIES = {"&": "&amp;", "<": "&lt;", ">": "&gt;", "@": "&#64;"}

_HTML_MARKS = re.compile("[&<>@]")

_WWW = re.compile(r"(?i)\bwww\.")

_LINE_MARK = re.compile(r"^(\s*)([-+=]|\d+(?=[.)](?:\s|$)))")
"""At the start of a line, these characters would begin a list or draw a rule."""


def escape_markdown(value: object) -> str:
    """Escape a text for a paragraph, a list or a table cell: it cannot become markup, HTML, a link or a mention."""
    if value is None:
        return ""
    text = _MARKS.sub(lambda found: f"\\{found[0]}", str(value))
    text = _HTML_MARKS.sub(lambda found: _ENTITIES[found[0]], text).replace("://", ":&#47;/")
    text = _WWW.sub(lambda found: f"{found[0][:3]}&#46;", text)
    return _LINE_MARK.sub(lambda found: f"{found[1]}{_escape_first_character(found[2])}", text)


def _escape_first_character(mark: str) -> str:
    return f"&#{ord(mark[0])};{mark[1:]}"


def code(value: object) -> Safe:
    """Format a text as inline code, also within a table cell. An empty text stays empty."""
    text = str(value).replace("|", "¦").strip()
    if not text:
        return Safe("")
    fence = "`" * (max((len(run) for run in re.findall("`+", text)), default=0) + 1)
    pad = " " if "`" in text else ""
    return Safe(f"{fence}{pad}{text}{pad}{fence}")


def bounded(page: str, most_bytes: int) -> str:
    """Truncate a Markdown page to the size limit, with a notice at the end if anything was cut.

    The cut is made after a whole line, and never inside a code block.
    """
    if len(page.encode()) <= most_bytes:
        return page
    ending = "\nThe rest of the report is left out, because it is too long.\n"
    lines = page.encode()[: most_bytes - len(ending)].decode(errors="ignore").splitlines(keepends=True)[:-1]
    fences = [number for number, line in enumerate(lines) if line.startswith("```")]
    return "".join(lines[: fences[-1]] if len(fences) % 2 else lines) + ending


def block(value: str, language: str = "") -> Safe:
    """Wrap text in a fenced Markdown code block."""
    fence = "`" * max(3, max((len(run) for run in re.findall("`+", value)), default=0) + 1)
    return Safe(f"{fence}{language}\n{value.rstrip()}\n{fence}")
