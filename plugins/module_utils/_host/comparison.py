# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares what a node's files say with what the node runs, and tells on which side a change was made.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from typing import Collection, Iterator, List, NamedTuple, Optional, Sequence

from .._model.no_log import is_masked
from .._model.settings_table import DEFAULTS
from .directives import DISABLED, END_OF_INCLUDE, HASH, RULES, USER, Line, Values, fingerprint, values_of

PENDING, UNSAVED, UNKNOWN, OVERRIDDEN = "pending", "unsaved", "unknown", "overridden"
OTHER_LINES = "lines that the node does not report"
"""One name for all such lines, because the first word of a bad line may be a password."""
_NOT_REPORTED = ("user", "loadmodule", "rename-command")
_OF_THE_UNIT = ("daemonize", "supervised")
"""Packages override these on a command line that we may not see, and nobody can set them at run time."""


class Difference(NamedTuple):
    """A setting that a restart would change from ``runs`` to ``saved``. These are empty if they may not be shown."""

    name: str
    kind: str
    runs: str = ""
    saved: str = ""


class Node(NamedTuple):
    """What a node has reported. _client/running.py reads it.

    Attributes:
        salt: The salt of the hashes in ``values``.
        defaults: Those defaults of its version that ``DEFAULTS`` does not have.
        may_have_set: Whether anybody may have changed a setting since its start. ``may_have_set_users`` is for the users.
        login_by_requirepass: How the user default would log in with the ``requirepass`` that the node runs.
        most_clients: The ``maxclients`` that its limit of open files allows. Its host adds that.
    """

    run_id: str
    salt: str
    values: Values
    defaults: Values
    may_have_set: bool
    may_have_set_users: bool
    login_by_requirepass: str = ""
    most_clients: str = "0"


class State(NamedTuple):
    """The last known state: what the files said when they last had no pending edit, as salted hashes.

    The ``settings`` or the ``users`` are ``None`` if they are not known. With an aclfile, they are in different files.
    If it ``is_partial``, only the listed settings are known: the node was seen to run them, but a line may be deleted.
    """

    salt: str
    settings: Optional[Values] = None
    users: Optional[Values] = None
    is_partial: bool = False

    def of(self, name: str) -> Optional[Values]:
        """Return the part that knows about a name."""
        if is_of_user(name):
            return self.users
        return None if self.is_partial and name not in (self.settings or ()) else self.settings


def is_of_user(name: str) -> bool:
    return name.startswith((USER, RULES))


def sets_default_user(lines: Sequence[Line]) -> bool:
    """Return whether an aclfile or a line ``user default`` takes the place of ``requirepass``."""
    return any((name == "aclfile" and any(it)) or (name == "user" and it[:1] == ["default"]) for name, it in lines)


def saved_values(lines: Sequence[Line], node: Node, salt: str) -> Values:
    """Return what the node would run after a restart with these lines, as far as it reports that. Leave out its role."""
    reported = {name.partition(" ")[0] for name in node.values}.union(_NOT_REPORTED)
    # With an aclfile, requirepass has no effect on the user default.
    has_own_file = any(name == "aclfile" and any(words) for name, words in lines)
    password = [] if has_own_file else [f">{it}" for name, words in lines if name == "requirepass" for it in words][-1:]
    channels = ["&*"] if "acl-pubsub-default" in node.values else []
    default = ("user", ["default", "on", *(set(password) - {">"} or ["nopass"]), "~*", *channels, "+@all"])
    has_all_channels = node.values.get("acl-pubsub-default") == "allchannels"

    def is_reported(name: str, words: Sequence[str]) -> bool:
        # On a line that lacks the user's name, a password takes its place.
        return name in reported and not (name == "user" and "".join(words).startswith((">", "<", "#", "!")))

    found = values_of([default, *(it for it in _as_read(lines, node) if is_reported(*it))], salt, has_all_channels)
    others = sorted(
        repr(it).replace(DISABLED, "") for it in lines if not (is_reported(*it) or it[0] in ("replicaof", "include"))
    )
    found.update({OTHER_LINES: fingerprint(salt, "".join(others))} if others else {})
    defaults = {name: value for name, value in {**DEFAULTS, **node.defaults}.items() if name in node.values}
    return {**defaults, **found}


def values_after_restart(lines: Sequence[Line], options: Collection[str], node: Node) -> Values:
    """Return the ``saved_values`` with the node's salt, for a command line that has these ``options``."""
    return {**saved_values(lines, node, node.salt), **_login_by_option(lines, options, node.login_by_requirepass)}


def _login_by_option(lines: Sequence[Line], options: Collection[str], login: str) -> Values:
    """Give the user default this ``login`` if the command line decides its password."""
    return {f"{USER}default": login} if "requirepass" in options and not sets_default_user(lines) else {}


def _as_read(lines: Sequence[Line], node: Node) -> Iterator[Line]:
    """Yield the lines, with an empty ``save`` before each one that replaces the earlier ones instead of adding to them.

    On Redis 6.2 that is the first of each file. From 7.0 on, it is each one after the end of an include.
    """
    is_7_0, is_6_2 = (it in node.values for it in ("shutdown-timeout", "acl-pubsub-default"))
    has_saved, is_after_include = [False], False
    for line in lines:
        if line[0] == "include":
            is_after_include = line == END_OF_INCLUDE
            has_saved = has_saved[:-1] if is_after_include else [*has_saved, False]
        elif line[0] == "save":
            if is_after_include if is_7_0 else is_6_2 and not has_saved[-1]:
                yield "save", []
            has_saved[-1] = True
        yield line


def state_of(lines: Sequence[Line], options: Collection[str], node: Node, salt: str) -> State:
    """Return the state of files with these ``lines``, for a command line that has these ``options``."""
    values = {**saved_values(lines, node, salt), **{f"--{name}": "" for name in options}}
    values.update(_login_by_option(lines, options, "--requirepass"))
    hashes = {name: fingerprint(salt, value) for name, value in values.items()}
    settings, users = ({k: it for k, it in hashes.items() if is_of_user(k) == part} for part in (False, True))
    return State(salt, settings, users)


def agrees(name: str, saved: Values, running: Values) -> Optional[bool]:
    """Return whether the node runs what its files say; ``None`` if that cannot be told."""
    value, runs = saved.get(name), running.get(name)
    if name.startswith(USER) and f"{USER}default" in running:
        value, runs = value or "", runs or ""
    if name.startswith(RULES) and f"{USER}default" in running and None in (value, runs):
        # The user's login tells that difference.
        return True
    if value is None and runs == "":
        # A rewrite leaves out an empty value, because it is the default.
        return True
    if value is None or runs is None or is_masked(runs):
        return None
    if value != runs and name.startswith(RULES):
        return False if _differ_for_sure(value.split(), runs.split()) else None
    return value == runs


def _differ_for_sure(saved: Sequence[str], running: Sequence[str]) -> bool:
    """A node rewords the categories, channels and selectors of a user, but not its keys and its single commands."""
    changed = set(saved) ^ set(running)
    if any(it.startswith(("(", "%")) for it in (*saved, *running)):
        return False
    has_categories = any(it[1:2] == "@" and it != "+@all" for it in (*saved, *running))
    return any(it.startswith("~" if has_categories else ("~", "+", "-")) for it in changed)


def compare(
    lines: Sequence[Line], options: Collection[str], node: Node, known: State, rewritten: Sequence[Line] = ()
) -> List[Difference]:
    """Return each difference between a node and its files.

    Args:
        lines: The directives of all its files.
        options: The settings on its command line, which overrides the files.
        node: What it runs.
        known: The last known state of the files.
        rewritten: The node's own rewrite of its file, if there is one. It shows which values are not the defaults.
    """
    saved, now = values_after_restart(lines, options, node), state_of(lines, options, node, known.salt)
    not_default = {name for name, _words in rewritten if name in node.values} - {*saved, "dir", "pidfile"}
    # A node lowers maxclients to what the system allows.
    wanted, runs = (it.get("maxclients", "") for it in (saved, node.values))
    lowered = "maxclients" if runs == node.most_clients and wanted.isdecimal() and int(wanted) > int(runs) else ""
    named = {name for name, _words in lines}
    ignored = set(_OF_THE_UNIT).intersection(options)
    found = []
    for name in sorted({*saved, *node.values, *(known.settings or ()), *(known.users or ())} - ignored):
        before, after = known.of(name), now.of(name) or {}
        is_edited = None if before is None else any(before.get(it) != after.get(it) for it in (name, f"--{name}"))
        is_same = False if name in not_default else None if name == lowered else agrees(name, saved, node.values)
        directive = name.partition(" ")[0]
        if directive in options:
            is_news = is_edited or (is_edited is None and is_same is False)
            kind = OVERRIDDEN if is_news and not is_same and directive in named else ""
        elif name in _OF_THE_UNIT:
            kind = PENDING if is_edited and not is_same else ""
        else:
            kind = "" if is_same or name.startswith("--") else _kind(name, is_edited, is_same, saved, node, known)
        found += [Difference(name, kind, *_shown(name, node.values.get(name), saved.get(name)))] if kind else []
    return found


def _kind(
    name: str, is_edited: Optional[bool], is_same: Optional[bool], saved: Values, node: Node, known: State
) -> str:
    """Return the kind of a setting for which the node is not seen to run the files' value; empty if it has none."""
    may_be_set = is_same is False and (node.may_have_set_users if is_of_user(name) else node.may_have_set)
    runs = node.values.get(name, "")
    if is_edited is None:
        return UNKNOWN if may_be_set else PENDING if is_same is False else ""
    if is_edited:
        before = (known.of(name) or {}).get(name)
        # If the node runs neither the old value nor the new one, both sides have changed.
        runs_old_value = before in (None, fingerprint(known.salt, runs)) or name.startswith(RULES)
        return UNKNOWN if may_be_set and not runs_old_value else PENDING
    return UNSAVED if may_be_set else ""


def learned(
    known: State, now: State, saved: Values, node: Node, found: Sequence[Difference], is_rewritten: bool
) -> State:
    """Return the last known state after a comparison that has ``found`` these differences.

    ``now`` is the state of the files, and ``saved`` their values. If the comparison has seen that the file
    ``is_rewritten``, it has found every deleted line.
    """
    edited = {is_of_user(it.name) for it in found if it.kind != UNSAVED}
    verdicts = {name: agrees(name, saved, node.values) for name in {*saved, *filter(is_of_user, node.values)}}
    # A node shows all its users, so none can be deleted unseen.
    are_users_known = known.users is not None or all(it for name, it in verdicts.items() if is_of_user(name))
    users = now.users if are_users_known and True not in edited else known.users
    is_whole = known.settings is not None and not known.is_partial
    # A rewrite keeps a rename-command, but no other line that the node does not report.
    unseen = [name for name, it in verdicts.items() if it is None and name != "rename-command" and not is_of_user(name)]
    unseen += [it for it in _OF_THE_UNIT if verdicts.get(it) is False and f"--{it}" not in (now.settings or ())]
    if False not in edited and (is_whole or (is_rewritten and not unseen)):
        return State(now.salt, now.settings, users)
    running = {name: it for name, it in (now.settings or {}).items() if verdicts.get(name)}
    return State(now.salt, {**(known.settings or {}), **running}, users, not is_whole)


def _shown(name: str, *values: Optional[str]) -> List[str]:
    if name.startswith(USER):
        return [_login(it or "") for it in values]
    is_hidden = name.startswith(RULES) or any(it and (it.startswith(HASH) or is_masked(it)) for it in values)
    return ["" if is_hidden or it is None else it or '""' for it in values]


def _login(value: str) -> str:
    count = value.count(HASH)
    if not value.startswith("on"):
        return "off" if value else "absent"
    return "no password" if not count else "1 password" if count == 1 else f"{count} passwords"


def sentinel_edits(lines: Sequence[Line], running: Values) -> List[Difference]:
    """Return the pending edits of a sentinel.conf. A Sentinel saves each ``SENTINEL SET``, so nothing is unsaved.

    The names, also those of ``running``, are ``MASTER OPTION``, as that command takes them.
    """
    saved: Values = {}
    for words in (words for name, words in lines if name == "sentinel" and len(words) > 2):
        if words[0].lower() == "monitor":
            usual = {"down-after-milliseconds": "30000", "failover-timeout": "180000", "parallel-syncs": "1"}
            saved.update({f"{words[1]} {option}": it for option, it in {**usual, "quorum": words[-1]}.items()})
        else:
            saved[f"{words[1]} {words[0].lower()}"] = words[2]
    edited = (name for name in running if agrees(name, saved, running) is False)
    return [Difference(name, PENDING, running[name], saved[name]) for name in edited]
