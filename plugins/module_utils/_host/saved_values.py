# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a node would run after a restart: the lines of its files over the defaults of its version.

Pure. This module is private to the collection redis_ha.sentinel.
"""

import functools
from typing import Collection, Dict, Iterator, List, Mapping, NamedTuple, Sequence, Set, Tuple

from .._model.defaults import COMMON, SINCE
from .directives import DISABLED, END_OF_INCLUDE, USER, Line, Values, fingerprint, values_of

OTHER_LINES = "lines that the node does not report"
"""One name for all such lines, because the first word of a bad line may be a password."""
_NOT_REPORTED = ("user", "loadmodule", "rename-command")
_Version = Tuple[str, int, int]
_LAST_BEFORE_VALKEY, _FIRST_TESTED_VALKEY = ("redis", 7, 2), ("valkey", 8, 1)


class Node(NamedTuple):
    """What a node has reported. _client/running.py reads it.

    Attributes:
        salt: The salt of the hashes in ``values``.
        version: Its major and minor version. The product is a flag, because Ansible masks a name that is also a password.
        may_have_set: Whether anybody may have changed a setting since its start. ``may_have_set_users`` is for the users.
        has_deleted_user: Whether it is known to have run ``ACL DELUSER`` since its start.
        may_spoil_passwords: Whether its ``CONFIG REWRITE`` writes a backslash or a double quote wrongly.
        login_by_requirepass: How the user default would log in with the ``requirepass`` that the node runs.
        host: The host of its address, spelled as a value of ``replica-announce-ip``.
        most_clients: The ``maxclients`` that its limit of open files allows. Its host adds that, and ``is_in_container``.
    """

    run_id: str
    salt: str
    values: Values
    version: Sequence[int]
    may_have_set: bool
    may_have_set_users: bool
    is_valkey: bool = False
    has_deleted_user: bool = False
    may_spoil_passwords: bool = False
    login_by_requirepass: str = ""
    host: str = ""
    most_clients: str = "0"
    is_in_container: bool = False


def is_before_7_0(values: Mapping[str, str]) -> bool:
    """Return whether the node that runs these values is older than Redis 7.0."""
    return "shutdown-timeout" not in values


def has_aclfile(lines: Sequence[Line]) -> bool:
    return any(name == "aclfile" and any(words) for name, words in lines)


def sets_default_user(lines: Sequence[Line]) -> bool:
    """Return whether an aclfile or a line ``user default`` takes the place of ``requirepass``."""
    return has_aclfile(lines) or any(name == "user" and words[:1] == ["default"] for name, words in lines)


def known_directives(node: Node) -> Set[str]:
    """Return the directives that the node is seen to know."""
    return {name.partition(" ")[0] for name in node.values}.union(_NOT_REPORTED)


def saved_values(lines: Sequence[Line], node: Node, salt: str) -> Values:
    """Return what the node would run after a restart with these lines, as far as it reports that. Leave out its role."""
    reported = known_directives(node)

    def is_reported(line: Line) -> bool:
        name, words = line
        # On a line that lacks the user's name, a password takes its place.
        return name in reported and not (name == "user" and "".join(words).startswith((">", "<", "#", "!")))

    has_all_channels = node.values.get("acl-pubsub-default") == "allchannels"
    read = [_default_user(lines, node), *filter(is_reported, _as_read(lines, node))]
    found = {**_defaults(node, salt), **values_of(read, salt, has_all_channels)}
    others = [line for line in lines if not is_reported(line) and line[0] not in ("replicaof", "include")]
    if others:
        found[OTHER_LINES] = fingerprint(salt, "".join(sorted(repr(line).replace(DISABLED, "") for line in others)))
    return found


def values_after_restart(lines: Sequence[Line], options: Collection[str], node: Node) -> Values:
    """Return the ``saved_values`` with the node's salt, for a command line that has these ``options``."""
    return {**saved_values(lines, node, node.salt), **login_by_option(lines, options, node.login_by_requirepass)}


def login_by_option(lines: Sequence[Line], options: Collection[str], login: str) -> Values:
    """Give the user default this ``login`` if the command line decides its password."""
    return {f"{USER}default": login} if "requirepass" in options and not sets_default_user(lines) else {}


def _default_user(lines: Sequence[Line], node: Node) -> Line:
    """Return the line that the user default has unless the files have one."""
    passwords = [word for name, words in lines if name == "requirepass" for word in words]
    # With an aclfile, requirepass has no effect on the user default.
    has_password = any(passwords[-1:]) and not has_aclfile(lines)
    login = f">{passwords[-1]}" if has_password else "nopass"
    channels = ["&*"] if "acl-pubsub-default" in node.values else []
    return "user", ["default", "on", login, "~*", *channels, "+@all"]


def _defaults(node: Node, salt: str) -> Values:
    product = "valkey" if node.is_valkey else "redis"
    of_version = _defaults_of_version((product, node.version[0], node.version[1]), salt)
    defaults = {name: value for name, value in of_version.items() if name in node.values}
    if node.is_in_container:
        # The official images are built with another default.
        defaults.pop("protected-mode", None)
    return defaults


@functools.lru_cache(maxsize=None)
def _defaults_of_version(version: _Version, salt: str) -> Values:
    return values_of(((name, [value]) for name, value in typed_defaults(version).items()), salt)


def typed_defaults(version: _Version) -> Dict[str, str]:
    """Return the defaults of a product's major and minor version. An untested version has the defaults of the one before."""
    if version[0] == "valkey" and version < _FIRST_TESTED_VALKEY:
        earlier, later = typed_defaults(_LAST_BEFORE_VALKEY), typed_defaults(_FIRST_TESTED_VALKEY)
        return {name: value for name, value in later.items() if earlier.get(name) == value}
    typed = dict(COMMON)
    for since, changed in SINCE.items():
        if since[0] == version[0] and since <= version:
            typed.update(changed)
    return typed


def _as_read(lines: Sequence[Line], node: Node) -> Iterator[Line]:
    """Yield the lines, with an empty ``save`` before each ``save`` that replaces the earlier points.

    On Redis 6.2, the first ``save`` of each file replaces them. From 7.0 on, each ``save`` after the end of an include does.
    """
    is_from_7_0, is_from_6_2 = not is_before_7_0(node.values), "acl-pubsub-default" in node.values
    has_save_by_open_file: List[bool] = [False]
    is_after_include = False
    for line in lines:
        if line == END_OF_INCLUDE:
            has_save_by_open_file.pop()
            is_after_include = True
        elif line[0] == "include":
            has_save_by_open_file.append(False)
            is_after_include = False
        elif line[0] == "save":
            is_first_of_file = not has_save_by_open_file[-1]
            replaces = is_after_include if is_from_7_0 else is_from_6_2 and is_first_of_file
            if replaces:
                yield "save", []
            has_save_by_open_file[-1] = True
        if is_from_7_0 or not _has_several_points(line):
            yield line


def _has_several_points(line: Line) -> bool:
    """Return whether a ``save`` has a form that Redis 6 skips without a word: it reads only two numbers, or ``""``."""
    name, words = line
    return name == "save" and len(words) != 2 and any(words)
