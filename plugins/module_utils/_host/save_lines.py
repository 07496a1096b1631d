# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Joins the ``save`` lines of a redis.conf, if the node would otherwise keep only the last.

A rewrite gives each point a line of its own. But after an include, Redis 7.0 to 8.2 let each line replace the one before.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from typing import List, Optional

from .config import Files
from .directives import Line, numbered_lines, values_of
from .saved_values import Node, saved_values


def with_one_save_line(files: Files, node: Node) -> Optional[List[Line]]:
    """Return the lines with one ``save`` in the main file, if only that gives the node its running points."""
    runs = node.values.get("save")
    in_main_file = [index for index, line in enumerate(files.lines) if line[0] == "save"]
    in_main_file = [index for index in in_main_file if files.places[index].path == files.paths[0]]
    if not (runs and in_main_file[1:] and files.paths[1:]):
        return None
    if values_of((files.lines[index] for index in in_main_file), "")["save"] != runs:
        return None
    joined = list(files.lines)
    joined[in_main_file[-1]] = ("save", runs.split())
    joined = [line for index, line in enumerate(joined) if index not in in_main_file[:-1]]
    as_typed, as_joined = (saved_values(lines, node, node.salt)["save"] for lines in (files.lines, joined))
    return joined if as_typed != runs == as_joined else None


def joined_text(text: str, save_line: str) -> str:
    """Return the text of a file with this line in place of its last ``save``, and without the others."""
    *earlier, last = (number for number, _typed, (name, _words) in numbered_lines(text) if name == "save")
    lines = text.split("\n")
    lines[last - 1] = save_line
    return "\n".join(line for number, line in enumerate(lines, 1) if number not in earlier)
