# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judges whether a restart takes from a node something that the master has now and needs.

The plan asks with the values that the files predict, and the step after each host with the real ones. An edit that the
operator is known to have made is not judged here: the first host shows what it does.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ....module_utils._host.directives import USER
from ....module_utils._host.pending_or_unsaved import UNKNOWN, UNSAVED
from ....module_utils._host.saved_values import is_before_7_0
from ....module_utils._input.secrets import printable
from ....module_utils._model.abridged import abridged, grouped
from ....module_utils._model.no_log import is_masked
from ....module_utils._model.settings_table import MATTERS
from ....module_utils._model.snapshot import is_loopback
from ....module_utils._model.usage import Usage, has_no_effect, proof_of_harm
from ..._common.host_match import host_part
from ..._records.health import Health
from ..._records.parser import parse
from ..difference_text import HOW_TO_SAVE_A_USER, as_typed, described
from ..file_answers import FileDifference
from .losses import PERSISTENCE, Change

Values = Mapping[str, str]
SETTINGS, USERS = "takeover_settings", "takeover_users"
NO_PASSWORD = "nopass"
_MEMORY = ("maxmemory", "maxmemory-policy", "replica-ignore-maxmemory")
_EVICTS = {"allkeys": 2, "volatile": 1}
"""The first word of a policy -> how many keys it may evict: all, only those that expire, or else none."""


@dataclass(frozen=True)
class NodeRestart:
    """A node's values ``before`` and ``after`` its restart, beside those of its ``master`` and what that carries.

    ``is_done`` says that the restart has happened. With ``can_save_users``, ``ACL SAVE`` would erase no edit.
    ``has_deleted_user`` says that the node has run ``ACL DELUSER``.
    """

    host: str
    address: str
    differences: Sequence[FileDifference]
    before: Values
    after: Values
    master: Values
    usage: Usage
    is_done: bool = False
    can_save_users: bool = False
    has_deleted_user: bool = False


@dataclass(frozen=True)
class Harm:
    """What a restart on a host does to a node.

    Attributes:
        cause: What follows "On HOST, " in a message.
        waivers: Each of them consents, and the first is shown.
        lines: The lines of redis.conf that prevent it. Otherwise ``remedy`` says what does.
        may_be_edit: Whether the operator may have meant the change.
    """

    host: str
    cause: str
    waivers: tuple[str, ...]
    lines: tuple[str, ...] = ()
    remedy: str = ""
    may_be_edit: bool = False


def harms_of(restart: NodeRestart) -> Iterator[Harm]:
    """Yield the harm that a restart does by dropping values which are, or may be, unsaved."""
    for difference in restart.differences:
        if difference.name.startswith(USER) and difference.kind == UNSAVED:
            yield from _of_login(restart, difference)
        elif difference.name.startswith(USER) and difference.kind == UNKNOWN:
            yield from _of_possibly_revoked_user(restart, difference)
        elif difference.name in MATTERS and difference.kind in (UNSAVED, UNKNOWN):
            yield from _of_setting(restart, difference)


def unjudged(restart: NodeRestart) -> Iterator[Harm]:
    """Yield a possible harm for each login and setting that matters, and that no comparison can read."""
    for name, value in restart.before.items():
        is_login = name.startswith(USER)
        # Many give a user its own name as the password, and a node that loses its masteruser shows that itself.
        matters = is_login or (name in MATTERS and name != "masteruser")
        if matters and is_masked(value):
            cause = (
                f"the run cannot tell whether a restart keeps {printable(name)}, because Ansible has masked its value"
            )
            yield Harm(restart.host, cause, (USERS if is_login else SETTINGS,))


def usage_by_master(health: Iterable[Health]) -> dict[str, Usage]:
    return {result.item: parse(Usage, result.raw.get("usage")) for result in health}


def unwaived(harms: Iterable[Harm], waivers: Collection[str]) -> list[Harm]:
    return [harm for harm in harms if set(harm.waivers).isdisjoint(waivers)]


def causes(harms: Iterable[Harm]) -> list[str]:
    """Return a sentence for each cause, with the hosts that share it."""
    hosts_by_cause = grouped(dict.fromkeys((harm.host, harm.cause) for harm in harms))
    return [f"On {abridged(hosts)}, {cause}." for cause, hosts in hosts_by_cause.items()]


def advice(harms: Sequence[Harm]) -> str:
    """Say how to prevent these harms, and how to consent to them."""
    sentences = []
    if any(harm.may_be_edit for harm in harms):
        sentences.append("The run cannot tell your edit from a change that was made at run time.")
    if lines := dict.fromkeys(f"'{line}'" for harm in harms for line in harm.lines):
        sentences.append(
            "To keep the running values, add these lines to the end of each node's redis.conf, or of its template: "
            f"{', '.join(lines)}."
        )
    sentences += dict.fromkeys(harm.remedy for harm in harms if harm.remedy)
    if waivers := dict.fromkeys(harm.waivers[0] for harm in harms if harm.waivers):
        sentences.append(f"To go on all the same, add {' and '.join(waivers)} to waivers.")
    return " ".join(sentences)


def passwords_of(login: str) -> set[str]:
    """Return the hashes with which a user can log in, or ``NO_PASSWORD``; none if it is off or absent."""
    state, _space, passwords = login.partition(" ")
    return set(passwords.split()) if state == "on" else set()


def _cause(restart: NodeRestart, difference: FileDifference, consequence: str) -> str:
    verb = "the restart has changed" if restart.is_done else "a restart would change"
    return f"{verb} {described(difference)}: {consequence}"


def _of_setting(restart: NodeRestart, difference: FileDifference) -> Iterator[Harm]:
    name = difference.name
    if not (difference.runs and difference.saved):
        return
    saving = next((row for row in PERSISTENCE if row.kind == name), None)
    if saving:
        # One replica may be the only node that saves, so the master's value does not matter.
        change = Change(_ways_to_save(restart.before), _ways_to_save(restart.after), ())
        consequence = MATTERS[name].consequence if saving.lost(change) else ""
    elif restart.before.get(name) != restart.master.get(name):
        consequence = ""
    elif name in _MEMORY:
        consequence = _of_memory(restart, difference)
    else:
        consequence = _of_other_setting(restart, name) if difference.kind == UNSAVED else ""
    if consequence:
        cause, lines = _cause(restart, difference, consequence), _lines_that_keep(restart, difference)
        waivers = saving.waivers if saving else (SETTINGS,)
        yield Harm(restart.host, cause, waivers, lines, may_be_edit=difference.kind == UNKNOWN)


def _lines_that_keep(restart: NodeRestart, difference: FileDifference) -> tuple[str, ...]:
    value = as_typed(difference.name, difference.runs)
    if difference.name == "save" and is_before_7_0(restart.after):
        # Such a node skips a line with several points.
        return tuple(f"save {point}" for point in re.findall(r"\d+ \d+", value))
    return (f"{difference.name} {value}",)


def _ways_to_save(values: Values) -> dict[str, tuple[str, ...]]:
    return {row.kind: () if values.get(row.kind) in ("", "no") else (row.kind,) for row in PERSISTENCE}


def _of_memory(restart: NodeRestart, difference: FileDifference) -> str:
    """Return the consequence of losing a setting about memory; empty if the loss is harmless."""
    name, master, after = difference.name, restart.master, restart.after
    knows_limits = master.get("maxmemory", "").isdecimal() and after.get("maxmemory", "").isdecimal()
    if not knows_limits:
        return ""
    if has_no_effect(name, master, after):
        return ""
    masters_limit, limit = int(master["maxmemory"]), int(after["maxmemory"])
    is_first_limit = not masters_limit and restart.usage.used_memory_bytes < limit
    if difference.kind == UNKNOWN and is_first_limit:
        return ""
    is_cache = bool(masters_limit and _evicts(master))
    if name == "maxmemory-policy":
        return _of_policy(master, after, is_cache)
    if name == "maxmemory" and is_cache and not limit:
        return "the cache would grow without a limit"
    setting = MATTERS[name]
    return setting.consequence if setting.harms(master[name], after[name]) else ""


def _of_policy(master: Values, after: Values, is_cache: bool) -> str:
    evicted_before, evicted_after = _evicts(master), _evicts(after)
    if evicted_after > evicted_before:
        return "keys would be evicted that the master never evicts"
    if is_cache and evicted_after < evicted_before:
        return "writes could be refused once the cache is full"
    return ""


def _evicts(values: Values) -> int:
    return _EVICTS.get(values.get("maxmemory-policy", "").partition("-")[0], 0)


def _of_other_setting(restart: NodeRestart, name: str) -> str:
    on_master, after, setting = restart.master[name], restart.after[name], MATTERS[name]
    if not setting.harms(on_master, after):
        return ""
    proof = proof_of_harm(name, on_master, after, restart.usage) or _further_proof(restart, name)
    return proof and f"{setting.consequence}, and {proof}"


def _further_proof(restart: NodeRestart, name: str) -> str:
    """Return a proof of harm that the pre-check does not use; empty if there is none.

    The pre-check can see that a replica locks clients out or refuses writes. Before a restart, that must be foreseen.
    """
    after, usage = restart.after, restart.usage
    if name == "notify-keyspace-events" and usage.has_pattern_subscriber:
        return "a client has subscribed to a pattern on the master, which may be for such events"
    if name == "stop-writes-on-bgsave-error" and usage.has_failed_save and after.get("save"):
        return "the master's last save has failed"
    if name == "protected-mode" and not is_loopback(host_part(restart.address)):
        is_open = NO_PASSWORD in passwords_of(after.get(f"{USER}default", ""))
        is_bound_before_7_0 = is_before_7_0(after) and after.get("bind")
        return "the user default has no password" if is_open and not is_bound_before_7_0 else ""
    return ""


def _of_login(restart: NodeRestart, difference: FileDifference) -> Iterator[Harm]:
    user = difference.name.removeprefix(USER)
    logins = [values.get(difference.name, "") for values in (restart.master, restart.before, restart.after)]
    if any(map(is_masked, logins)) or f"{USER}default" not in restart.after:
        return
    on_master, before, after = map(passwords_of, logins)
    # AUTH with a password alone is an error where the user default has none.
    accepts_any = NO_PASSWORD in after and user != "default"
    is_lost = bool((on_master & before) - after) and not accepts_any
    is_connected = user in restart.usage.connected_users
    returns = bool(after - before - on_master) and NO_PASSWORD not in before | on_master
    if is_lost and is_connected:
        consequence = f"clients that are logged in as {printable(user)} could not log in again"
    elif is_lost and user not in restart.usage.agents:
        consequence = "a login that the master accepts would no longer work"
    elif returns:
        consequence = "a login that was revoked would work again"
    else:
        return
    cause = _cause(restart, difference, consequence)
    if restart.is_done and is_lost and is_connected:
        remedy = f"{_how_to_save_users(restart)} No waiver applies while those clients are connected."
        yield Harm(restart.host, cause, (), remedy=remedy)
    else:
        yield Harm(restart.host, cause, (USERS,), remedy=_how_to_save_users(restart))


def _of_possibly_revoked_user(restart: NodeRestart, difference: FileDifference) -> Iterator[Harm]:
    """Without a note, a user that only the file has is most likely new, unless the node shows that one was revoked."""
    on_master, before, after = (
        values.get(difference.name, "") for values in (restart.master, restart.before, restart.after)
    )
    may_be_revoked = before.startswith("off") or (not before and restart.has_deleted_user)
    if may_be_revoked and passwords_of(after) and not passwords_of(on_master):
        cause = _cause(restart, difference, "a user that may have been revoked could log in again")
        yield Harm(restart.host, cause, (USERS,), remedy=_how_to_save_users(restart), may_be_edit=True)


def _how_to_save_users(restart: NodeRestart) -> str:
    if restart.can_save_users:
        return "To keep the running users, send each node ACL SAVE."
    return f"Give each node's files, or their template, the users that the master has. {HOW_TO_SAVE_A_USER}."
