# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares what a node's files say with what the node runs, and tells on which side a change was made.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from enum import Enum
from typing import Collection, List, NamedTuple, Optional, Sequence, Set

from .._model.no_log import is_masked
from .directives import HASH, RULES, USER, Line, Values, fingerprint
from .saved_values import Node, login_by_option, saved_values, values_after_restart

PENDING, UNSAVED, UNKNOWN, OVERRIDDEN = "pending", "unsaved", "unknown", "overridden"
_OF_THE_UNIT = ("daemonize", "supervised")
"""Packages override these on a command line that we may not see, and nobody can set them at run time."""


class DifferenceRow(NamedTuple):
    """A setting that a restart would change from ``runs`` to ``saved``. Both are empty if they may not be shown."""

    name: str
    kind: str
    runs: str = ""
    saved: str = ""


class State(NamedTuple):
    """The last known state: what the files said when they last had no pending edit, as salted hashes.

    The ``settings`` or the ``users`` are ``None`` if they are not known. With an aclfile, they are in different files.
    If it ``is_partial``, only the listed settings are known: the node was seen to run them, but a line may be deleted.

    Attributes:
        knows_renames: Whether it knows with which ``rename-command`` lines the node has started. No rewrite shows that.
        wordings: A hash for each line that is known to give the running value, although the node spells that otherwise.
    """

    salt: str
    settings: Optional[Values] = None
    users: Optional[Values] = None
    is_partial: bool = False
    knows_renames: bool = True
    wordings: Sequence[str] = ()

    @property
    def is_whole(self) -> bool:
        """Whether it knows every line, so that even a deleted one shows."""
        return self.settings is not None and self.users is not None and self.knows_renames and not self.is_partial

    def of(self, name: str) -> Optional[Values]:
        """Return the part that knows about a name."""
        if is_of_user(name):
            return self.users
        return None if self.is_partial and name not in (self.settings or ()) else self.settings


def is_of_user(name: str) -> bool:
    return name.startswith((USER, RULES))


def state_of(lines: Sequence[Line], options: Collection[str], node: Node, salt: str) -> State:
    """Return the state of files with these ``lines``, for a command line that has these ``options``."""
    values = {**saved_values(lines, node, salt), **{f"--{name}": "" for name in options}}
    values.update(login_by_option(lines, options, "--requirepass"))
    digests = {name: fingerprint(salt, value) for name, value in values.items()}
    settings = {name: digest for name, digest in digests.items() if not is_of_user(name)}
    users = {name: digest for name, digest in digests.items() if is_of_user(name)}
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
        # One side lacks the user. The user's login tells that difference, so the rules need not.
        return Agreement.SAME
    if value is None and runs == "":
        # A rewrite leaves out an empty value, because it is the default.
        return Agreement.SAME
    if value is None or runs is None or is_masked(runs):
        return Agreement.NOT_KNOWN
    if value == runs:
        return Agreement.SAME
    return Agreement.NOT_KNOWN if _may_be_reworded(name, value, runs) else Agreement.DIFFERENT


def _may_be_reworded(name: str, saved: str, runs: str) -> bool:
    if name == "notify-keyspace-events":
        # Beside A, most versions do not report the classes that it leaves out.
        return "A" in runs and set(runs) == set(saved) - set("noc")
    return name.startswith(RULES) and not _differ_for_sure(saved.split(), runs.split())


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
) -> List[DifferenceRow]:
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
            found.append(DifferenceRow(name, kind, *shown(name, node.values.get(name), sides.saved.get(name))))
    return found


class _Sides:
    """The three sides of a comparison: the files, the node, and the last known state."""

    def __init__(
        self, lines: Sequence[Line], options: Collection[str], node: Node, known: State, rewritten: Sequence[Line]
    ) -> None:
        self.options, self.node, self.known = options, node, known
        self.saved = values_after_restart(lines, options, node)
        self.now = state_of(lines, options, node, known.salt)
        self.wordings = set(known.wordings)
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
        seen = agreement(name, self.saved, self.node.values)
        if seen is Agreement.SAME or _wording(name, self.now, seen, self.node) in self.wordings:
            return Agreement.SAME
        return Agreement.NOT_KNOWN if name == "maxclients" and self._has_lowered_maxclients() else seen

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
    known: State, now: State, saved: Values, node: Node, found: Sequence[DifferenceRow], is_rewritten: bool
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
    wordings = sorted({*known.wordings, *_proven_wordings(known, now, saved, node, found)})
    if is_whole and not has_edited_setting:
        knows_renames = was_whole and known.knows_renames
        return State(now.salt, now.settings, users, knows_renames=knows_renames, wordings=wordings)
    settings = dict(known.settings or {})
    for name, digest in (now.settings or {}).items():
        if name in saved and agreement(name, saved, node.values) is Agreement.SAME:
            settings[name] = digest
    return State(now.salt, settings, users, not was_whole, known.knows_renames, wordings)


def _proven_wordings(known: State, now: State, saved: Values, node: Node, found: Sequence[DifferenceRow]) -> Set[str]:
    """Return the wordings of the lines that give their running values, although the node does not show that.

    Later a rewrite may put the node's wording into the file, and a template this one again. Neither is an edit.
    """
    wordings = set()
    for name in {*saved, *node.values} - {difference.name for difference in found}:
        seen = agreement(name, saved, node.values)
        is_overridden = f"--{name.partition(' ')[0]}" in (now.settings or ())
        is_secret = seen is Agreement.DIFFERENT and HASH in node.values.get(name, "")
        if seen is not Agreement.SAME and known.of(name) is not None and not (is_overridden or is_secret):
            wordings.add(_wording(name, now, seen, node))
    return wordings


def _wording(name: str, now: State, seen: Agreement, node: Node) -> str:
    """Return a hash of a setting's line together with its running value."""
    runs = node.values.get(name, "")
    if HASH in runs and seen is Agreement.NOT_KNOWN:
        # The running value is a hash with the salt of this run, so no later run would find the wording again.
        runs = ""
    return fingerprint(now.salt, repr((name, (now.of(name) or {}).get(name), runs)))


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


def shown(name: str, *values: Optional[str]) -> List[str]:
    """Return values of a setting as a ``DifferenceRow`` has them."""
    if name.startswith(USER):
        return [_login(value or "") for value in values]
    if name.startswith(RULES) or any(value.startswith(HASH) or is_masked(value) for value in values if value):
        return ["" for _value in values]
    return ["" if value is None else value or '""' for value in values]


def _login(value: str) -> str:
    if not value.startswith("on"):
        return "off" if value else "absent"
    count = value.count(HASH)
    return {0: "no password", 1: "1 password"}.get(count, f"{count} passwords")
