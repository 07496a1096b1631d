# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares what a node's files say with what the node runs, and tells on which side a change was made.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from enum import Enum
from typing import Collection, Iterator, List, NamedTuple, Optional, Sequence, Set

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

    @property
    def is_whole(self) -> bool:
        """Whether it knows every line, so that even a deleted one shows."""
        return self.settings is not None and not self.is_partial and self.users is not None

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


class Agreement(Enum):
    """Whether a node runs the value that its files have."""

    SAME = "same"
    DIFFERENT = "different"
    NOT_KNOWN = "not known"


class _Line(Enum):
    """What has happened to a setting's line since the last known state."""

    KEPT = "kept"
    EDITED = "edited"
    NOT_KNOWN = "not known"


def agreement(name: str, saved: Values, running: Values) -> Agreement:
    """Return whether the node runs what its files say."""
    value, runs = saved.get(name), running.get(name)
    has_told_users = f"{USER}default" in running
    if name.startswith(USER) and has_told_users:
        value, runs = value or "", runs or ""
    if name.startswith(RULES) and has_told_users and None in (value, runs):
        # The user's login tells that difference.
        return Agreement.SAME
    if value is None and runs == "":
        # A rewrite leaves out an empty value, because it is the default.
        return Agreement.SAME
    if value is None or runs is None or is_masked(runs):
        return Agreement.NOT_KNOWN
    if value == runs:
        return Agreement.SAME
    if name.startswith(RULES) and not _differ_for_sure(value.split(), runs.split()):
        return Agreement.NOT_KNOWN
    return Agreement.DIFFERENT


def _differ_for_sure(saved: Sequence[str], running: Sequence[str]) -> bool:
    """A node rewords the categories, channels and selectors of a user, but not its keys and its single commands."""
    rules = (*saved, *running)
    if any(rule.startswith(("(", "%")) for rule in rules):
        return False
    has_categories = any(rule[1:2] == "@" and rule != "+@all" for rule in rules)
    reliable_signs = "~" if has_categories else ("~", "+", "-")
    return any(rule.startswith(reliable_signs) for rule in set(saved) ^ set(running))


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
    sides = _Sides(lines, options, node, known, rewritten)
    names = {*sides.saved, *node.values, *(known.settings or ()), *(known.users or ())}
    found = []
    for name in sorted(names):
        kind = sides.kind(name)
        if kind:
            found.append(Difference(name, kind, *_shown(name, node.values.get(name), sides.saved.get(name))))
    return found


class _Sides:
    """The three sides of a comparison: the files, the node, and the last known state."""

    def __init__(
        self, lines: Sequence[Line], options: Collection[str], node: Node, known: State, rewritten: Sequence[Line]
    ) -> None:
        self.options, self.node, self.known = options, node, known
        self.saved = values_after_restart(lines, options, node)
        self.now = state_of(lines, options, node, known.salt)
        self.in_files = {name for name, _words in lines}
        in_rewrite = {name for name, _words in rewritten if name in node.values}
        self.only_in_rewrite = in_rewrite - {*self.saved, "dir", "pidfile"}

    def kind(self, name: str) -> str:
        """Return the kind of difference that a setting has; empty if it has none."""
        node_side, line = self._agreement(name), self._line(name)
        directive = name.partition(" ")[0]
        if node_side is Agreement.SAME or name.startswith("--"):
            return ""
        if name in _OF_THE_UNIT:
            return PENDING if line is _Line.EDITED and name not in self.options else ""
        if directive in self.options:
            may_be_edit = line is _Line.NOT_KNOWN and node_side is Agreement.DIFFERENT
            is_news = line is _Line.EDITED or may_be_edit
            return OVERRIDDEN if is_news and directive in self.in_files else ""
        return self._changed_side(name, line, is_different=node_side is Agreement.DIFFERENT)

    def _agreement(self, name: str) -> Agreement:
        if name in self.only_in_rewrite:
            return Agreement.DIFFERENT
        if name == "maxclients" and self._has_lowered_maxclients():
            return Agreement.NOT_KNOWN
        return agreement(name, self.saved, self.node.values)

    def _has_lowered_maxclients(self) -> bool:
        """A node lowers ``maxclients`` to what the system allows."""
        wanted, runs = self.saved.get("maxclients", ""), self.node.values.get("maxclients", "")
        return runs == self.node.most_clients and wanted.isdecimal() and int(wanted) > int(runs)

    def _line(self, name: str) -> _Line:
        before, after = self.known.of(name), self.now.of(name) or {}
        if before is None:
            return _Line.NOT_KNOWN
        is_edited = any(before.get(key) != after.get(key) for key in (name, f"--{name}"))
        return _Line.EDITED if is_edited else _Line.KEPT

    def _changed_side(self, name: str, line: _Line, is_different: bool) -> str:
        """Return the kind of a setting for which the node is not seen to run the files' value."""
        has_been_sent = self.node.may_have_set_users if is_of_user(name) else self.node.may_have_set
        may_be_unsaved = is_different and has_been_sent
        if line is _Line.KEPT:
            return UNSAVED if may_be_unsaved else ""
        if line is _Line.EDITED:
            # If the node runs neither the old value nor the new one, both sides have changed.
            return UNKNOWN if may_be_unsaved and not self._runs_old_value(name) else PENDING
        if may_be_unsaved:
            return UNKNOWN
        return PENDING if is_different else ""

    def _runs_old_value(self, name: str) -> bool:
        old = (self.known.of(name) or {}).get(name)
        runs = fingerprint(self.known.salt, self.node.values.get(name, ""))
        return old in (None, runs) or name.startswith(RULES)


def learned(
    known: State, now: State, saved: Values, node: Node, found: Sequence[Difference], is_rewritten: bool
) -> State:
    """Return the last known state after a comparison that has ``found`` these differences.

    ``now`` is the state of the files, and ``saved`` their values. If the comparison has seen that the file
    ``is_rewritten``, it has found every deleted line.
    """
    edited = {difference.name for difference in found if difference.kind != UNSAVED}
    users = _learned_users(known, now, saved, node, edited)
    has_edited_setting = not all(map(is_of_user, edited))
    was_whole = known.settings is not None and not known.is_partial
    is_whole = was_whole or (is_rewritten and not _has_unseen_line(now, saved, node))
    if is_whole and not has_edited_setting:
        return State(now.salt, now.settings, users)
    settings = dict(known.settings or {})
    for name, digest in (now.settings or {}).items():
        if name in saved and agreement(name, saved, node.values) is Agreement.SAME:
            settings[name] = digest
    return State(now.salt, settings, users, is_partial=not was_whole)


def _learned_users(known: State, now: State, saved: Values, node: Node, edited: Set[str]) -> Optional[Values]:
    if any(map(is_of_user, edited)):
        return known.users
    # A node shows all its users, so none can be deleted unseen.
    names = filter(is_of_user, {*saved, *node.values})
    runs_saved_users = all(agreement(name, saved, node.values) is Agreement.SAME for name in names)
    return now.users if known.users is not None or runs_saved_users else None


def _has_unseen_line(now: State, saved: Values, node: Node) -> bool:
    """Return whether the files have a line that a rewrite may erase, and that the node is not seen to run."""
    for name in saved:
        node_side = agreement(name, saved, node.values)
        # A rewrite keeps a rename-command, but no other line that the node does not report.
        if node_side is Agreement.NOT_KNOWN and name != "rename-command" and not is_of_user(name):
            return True
        if node_side is Agreement.DIFFERENT and name in _OF_THE_UNIT and f"--{name}" not in (now.settings or ()):
            return True
    return False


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
    edited = (name for name in running if agreement(name, saved, running) is Agreement.DIFFERENT)
    return [Difference(name, PENDING, running[name], saved[name]) for name in edited]
