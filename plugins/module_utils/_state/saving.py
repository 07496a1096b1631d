# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a remedy tells the operator to make a change survive a restart.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from .._model.notes import LOADMODULE_PAGE
from .._model.profile import RULES_AS_GIVEN
from .._model.snapshot import NodeView
from .._model.wording import joined

_MOST_USERS_IN_A_FILE = 200
FIRST_TO_FAIL_ON_INCLUDED_LINES = (7, 0, 0)
_PATH_OF_THE_IMAGE = re.compile(r"/modules//[^/]+\.so$")
"""The entry point of the official Redis 8 image passes its modules to ``--loadmodule`` with this double slash."""
_FITS_BETWEEN_QUOTES = re.compile(r'(?:[^"\\]|\\.)*', re.DOTALL)


def lacks_config_file(node: NodeView | None) -> bool:
    """Return whether a node reports that it was started without a configuration file."""
    return node is not None and node.info.get("config_file") == ""


def modules_from_arguments(node: NodeView) -> tuple[str, ...]:
    """Return the paths of the modules that a node got on its command line, which no Redis command shows."""
    if lacks_config_file(node):
        return node.module_paths
    paths = tuple(path for path in node.module_paths if path not in (node.modules_in_file or ()))
    # Only the command line is left if neither the file nor MODULE LOAD can have loaded a module.
    if node.modules_in_file is not None:
        return paths
    return tuple(filter(_PATH_OF_THE_IMAGE.search, paths))


def included_twice(node: NodeView) -> Mapping[str, tuple[str, ...]]:
    """Return, by directive, the included files with lines that would keep a node from starting after a rewrite."""
    return node.included if node.compatible_version >= FIRST_TO_FAIL_ON_INCLUDED_LINES else {}


def needs_escaping(name: str, value: str) -> bool:
    """Return whether a node would fail to start, or to log in to its master, if this value were saved unescaped."""
    if name == "requirepass":
        # This line only has to be readable, because the default user's own line or the aclfile overrides the value.
        return not _FITS_BETWEEN_QUOTES.fullmatch(value)
    return "\\" in value or '"' in value


def is_broken_by_rewrite(node: NodeView | None) -> bool:
    """Return whether a node is known not to start, or not to replicate, once ``CONFIG REWRITE`` has replaced its file."""
    if node is None or lacks_config_file(node):
        return False
    return bool(modules_from_arguments(node) or included_twice(node) or node.spoiled_by_rewrite)


def is_slow_to_rewrite(node: NodeView | None) -> bool:
    """Return whether ``CONFIG REWRITE`` may block a node for seconds. Before Redis 7.2, each user costs 1 to 3 ms."""
    if node is None or node.profile is None or node.compatible_version >= RULES_AS_GIVEN:
        return False
    return len(node.profile.users or ()) > _MOST_USERS_IN_A_FILE and not (node.profile.settings or {}).get("aclfile")


def how_to_load_from_file(paths: Iterable[str]) -> str:
    """Return the steps that move these modules from a stopped node's command line to its configuration file."""
    lines = ", ".join(f"'loadmodule {path.replace('//', '/')}'" for path in paths)
    return (
        f"give its file exactly one line for each module, with any arguments: {lines}. Then start it without"
        " --loadmodule. In the official Redis image, set the user to redis, and replace the entrypoint and the command"
        " with sh -c 'umask 077 && exec redis-server FILE', which keeps the file private as the image does."
    )


def with_loadmodule_step(remedy: str, *nodes: NodeView | None) -> str:
    """Complete a remedy after which these nodes rewrite their files, if that would keep one from starting again."""
    paths = sorted({path for node in nodes if node is not None for path in modules_from_arguments(node)})
    if not paths:
        return remedy
    return (
        f"{remedy} A node with --loadmodule on its command line may fail to start once its configuration file has been"
        f" rewritten. So before its next start, {how_to_load_from_file(paths)}"
    )


def how_to_rewrite(*nodes: NodeView | None) -> str:
    """Return ``CONFIG REWRITE`` for use within a sentence, with a caution if it would keep a node from starting."""
    if spoiling := [node.address for node in nodes if node and node.spoiled_by_rewrite]:
        return f"CONFIG REWRITE (on {joined(spoiling)}, edit the file instead, because a rewrite spoils a password)"
    at_risk = [node.address for node in nodes if node and not lacks_config_file(node) and modules_from_arguments(node)]
    if not at_risk:
        return "CONFIG REWRITE"
    return f"CONFIG REWRITE (after that, {joined(at_risk)} can start only without --loadmodule: see {LOADMODULE_PAGE})"


def how_to_save(*nodes: NodeView | None) -> str:
    """Return a phrase that tells the operator how to make a ``CONFIG SET`` on these nodes survive a restart.

    The phrase is worded to follow "and" or "then". It advises ``CONFIG REWRITE`` where possible, but that command fails
    on a node without a configuration file.
    """
    known = [node for node in nodes if node is not None and node.reachable]
    without = [node.address for node in known if lacks_config_file(node)]
    if not without:
        return how_to_rewrite(*known)
    if len(without) == len(known):
        return "make the same change in the server's start-up arguments"
    return f"{how_to_rewrite(*known)} (on {joined(without)}, change the start-up arguments instead)"
