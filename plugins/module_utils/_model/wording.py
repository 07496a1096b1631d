# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lists and plurals for messages.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence

ACTION_WORDS = {
    "nothing": "leave the master where it is",
    "repair": "only make repairs",
    "join": "wait for the failover in progress",
    "finish": "complete an unfinished switchover",
}
"""How "a run would" continues, for each action of a plan that starts no switchover."""

NODE, SENTINEL = "node", "Sentinel"
PLURALS = {NODE: "nodes", SENTINEL: "Sentinels"}
"""The nouns of findings in the form ``NOUN ADDRESS: FAULT``, which ``joined_by_fault`` can merge."""


def joined(items: Iterable[object]) -> str:
    """Join several things with commas."""
    return ", ".join(str(item) for item in items)


def counted(number: int, noun: str) -> str:
    """Format a number with its noun, for example ``1 replica`` or ``2 replicas``."""
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


def with_verb(items: Collection[object], singular: str, plural: str, noun: str = "") -> str:
    """Join items and add the verb that agrees with them, for example ``Sentinel A is`` or ``Sentinels A, B are``."""
    is_one = len(items) == 1
    return f"{noun}{'s' if noun and not is_one else ''} {joined(items)} {singular if is_one else plural}".lstrip()


def joined_by_fault(texts: Iterable[str]) -> str:
    """Join findings with semicolons. Servers with the same fault share one, as in ``nodes A, B refuse the login``."""
    servers: dict[tuple[str, str], list[str]] = {}
    for text in dict.fromkeys(texts):
        found = re.fullmatch(rf"({NODE} |{SENTINEL} |)(\S+:\d+): (.+)", text)
        servers.setdefault((found[1], found[3]) if found else ("", text), []).extend([found[2]] if found else [])
    return "; ".join(_about(noun, addresses, fault) for (noun, fault), addresses in servers.items())


def _about(noun: str, servers: Sequence[str], fault: str) -> str:
    if len(servers) < 2:
        return "".join(f"{noun}{server}: " for server in servers) + fault
    plural = re.sub("^: it (ask|refuse)s ", r" \1 ", f": {fault}")
    nouns = f"{PLURALS[noun.rstrip()]} " if noun else ""
    return nouns + joined(servers) + re.sub("^: it ", ": each ", plural)


def without_servers(text: str) -> str:
    """Remove the addresses from a message, so that the same fault of two masters compares equal."""
    return re.sub(r"\S+:\d+(, )?", "", text)
