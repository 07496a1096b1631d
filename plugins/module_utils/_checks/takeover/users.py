# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ``takeover_users`` check, which compares the ACL users of a replica and its master.

Passwords are compared by their fingerprints, and never shown.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator

from ..._model.profile import RULES_AS_GIVEN, Profile, User
from ..._model.snapshot import NodeView, is_loopback
from ..._state.saving import how_to_save
from ..replica_difference import Pair, ReplicaDifference, Weight, shown

USERS = "takeover_users"

_PUBSUB_RULES = frozenset(
    f"+{name}"
    for name in ("@all", "@pubsub", "@fast", "@slow", "publish", "spublish", "subscribe", "psubscribe", "ssubscribe")
)
"""The rules that let a user publish or subscribe."""

_MONITORING_RULES = frozenset({"+info", "+ping", "+role", "+config|get", "+client", "+slowlog", "+latency"})
"""Rules that reach no key, whatever the user's key patterns are."""
_HARDENING = frozenset({"flushall", "flushdb", "keys", "debug", "shutdown", "monitor"})
"""The commands that operators commonly deny to an application."""

Finding = tuple[bool, str, str, str]
"""A tuple of: whether the replica permits less, the attribute that differs, the master's value, the replica's value."""


def compare_users(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield the differences between the two nodes' ACL users. If those cannot be read, compare ``requirepass``."""
    ours, theirs = pair.of_master.users, pair.of_replica.users
    if ours is None or theirs is None:
        master, replica = pair.values("requirepass")
        if master != replica and pair.of_master.settings and pair.of_replica.settings:
            finding = (True, "requirepass", "set" if master else "none", "another" if replica else "none")
            # The password of this user may also have been set by ACL SETUSER, so this shows nothing for certain.
            yield _difference(pair, "default", finding)._replace(weight=Weight.HARMFUL)
        return
    for name in sorted({*ours, *theirs}):
        if ours.get(name) != theirs.get(name):
            yield from (
                _difference(pair, name, found) for found in _findings(pair, name, ours.get(name), theirs.get(name))
            )
    yield from _compare_roles(pair)


def _compare_roles(pair: Pair) -> Iterator[ReplicaDifference]:
    """Yield a difference for each ACL role of the master that has other rules on the replica.

    A missing role is not reported here: it cannot have users, so those who hold it on the master differ themselves.
    """
    for name, ours in sorted(pair.of_master.roles.items()):
        theirs = pair.of_replica.roles.get(name, ours)
        master, replica = (_role_rules(roles) for roles in (ours, theirs))
        if master != replica:
            remedy = (
                f"On {pair.replica.address}: give the role {shown(name)} the rules that ACL LIST shows on the master,"
                f" with ACL SETROLE. {_how_to_save_users(pair)}"
            )
            consequence = "the users of that role might have other permissions"
            yield ReplicaDifference(
                USERS, Weight.HARMFUL, f"role {shown(name)}", shown(master), shown(replica), consequence, remedy
            )


def _role_rules(role: User) -> str:
    patterns = sorted({*role.keys, *(role.channels or ())})
    return " ".join([*patterns, *_sort_rules(role.commands), *sorted(map(_sort_selector, role.more))])


def _difference(pair: Pair, name: str, finding: Finding) -> ReplicaDifference:
    less, what, master, replica = finding
    connections = pair.of_master.clients.by_user.get(name, 0) if pair.of_master.clients else 0
    user = shown(name)
    consequence = (
        "that user might have other permissions"
        if what in ("keys", "channels", "commands", "rules")
        else "that user could not log in"
    )
    if what == "passwords":
        consequence = "that user could not log in with at least one password that the master accepts"
    elif what == "requirepass":
        consequence = "that user might be unable to log in"
    # A user without a connection may belong to an application that connects for each request.
    weight = Weight.CRITICAL
    if not less:
        denies = what == "commands" and any(
            f"-{command}" in set(replica.split()) - set(master.split()) for command in _HARDENING
        )
        effect = "could not use a command that nobody has called" if denies else "might have more access than now"
        weight, consequence = Weight.SLIGHT, f"that user {effect}"
    elif connections:
        consequence += ", and has connections to the master now"
    remedy = (
        f"On {pair.replica.address}: ACL SETUSER {user} reset, followed by the rules that ACL LIST shows for that user"
        " on the master"
        if master != "missing"
        else f"Create the user on the master, too. Or on {pair.replica.address}: ACL DELUSER {user}"
    )
    if less and is_agent(name, pair.master, pair.of_master) and name != pair.values("masteruser")[1]:
        # Such a user often has another password on each host. Copying the master's password would lock the agent out.
        weight, consequence = Weight.SLIGHT, f"{consequence}, but it may touch no key"
        remedy = (
            f"If each host has its own login for {user}, as for monitoring, change nothing. Otherwise, o{remedy[1:]}"
        )
    setting = f"{what} of user {user}" if what else f"user {user}"
    return ReplicaDifference(
        USERS, weight, setting, master, replica, consequence, f"{remedy}. {_how_to_save_users(pair)}"
    )


def is_agent(name: str, master: NodeView, profile: Profile) -> bool:
    """Return whether a user of the master can reach no data, and is not the login of anyone who follows the master."""
    user, clients = (profile.users or {}).get(name), profile.clients
    if user is None or clients is None:
        return False
    if _may_reach_data(user):
        return False
    is_of_sentinels = name in clients.of_sentinels
    is_of_replicas = name == (profile.settings or {}).get("masteruser")
    if is_of_sentinels or is_of_replicas:
        return False
    tcp_hosts = (row.host for row in clients.rows if row.user == name and "U" not in row.flags)
    return not any(_may_follow_the_master(host, master) for host in tcp_hosts)


def _may_reach_data(user: User) -> bool:
    """Return whether a user may use keys or channels. Further rules, such as selectors, are assumed to allow that."""
    if user.more:
        return True
    grants = _granted(user.commands)
    only_monitors = bool(grants) and all({grant, grant.partition("|")[0]} & _MONITORING_RULES for grant in grants)
    may_use_keys = bool(user.keys) and not only_monitors
    may_use_channels = user.channels != frozenset() and not _PUBSUB_RULES.isdisjoint(user.commands)
    return may_use_keys or may_use_channels


def _may_follow_the_master(client_host: str, master: NodeView) -> bool:
    """Return whether a client may move to a new master. One on the master's own host, such as an exporter, stays."""
    master_host = master.address.host
    if is_loopback(master_host):
        return True
    is_on_masters_host = is_loopback(client_host) or client_host == master_host
    return not is_on_masters_host


def _how_to_save_users(pair: Pair) -> str:
    # With an aclfile, CONFIG REWRITE succeeds, but saves no user.
    return f"Then send ACL SAVE. Only if that says the node has no ACL file, {how_to_save(pair.replica)}."


def _login_state(user: User | None) -> str:
    if user is None:
        return "missing"
    return "on" if user.enabled else "off"


def _findings(pair: Pair, name: str, master: User | None, replica: User | None) -> Iterator[Finding]:
    if master is None or replica is None or not (master.enabled and replica.enabled):
        here, there = _login_state(master), _login_state(replica)
        if "on" in (here, there):
            yield here == "on", "", here, there
        return
    if master.passwords != replica.passwords:
        yield _passwords(name, master.passwords, replica.passwords)
    yield from _patterns("keys", master.keys, replica.keys, "~*")
    subscribes = pair.of_master.clients is not None and name in pair.of_master.clients.subscribers
    # From Redis 7.0 on, users get no channels by default. Across versions, compare them only for subscribers.
    if pair.same_series or subscribes:
        ours, theirs = (frozenset({"&*"}) if user.channels is None else user.channels for user in (master, replica))
        yield from _patterns("channels", ours, theirs, "&*")
    yield from _commands(pair, master.commands, replica.commands)
    master, replica = (user._replace(more=frozenset(map(_sort_selector, user.more))) for user in (master, replica))
    if master.more != replica.more:
        yield (
            not _allows_everything(replica) and _other_rules_permit_less(master, replica),
            "rules",
            _listed(master.more),
            _listed(replica.more),
        )


def _passwords(name: str, master: frozenset[str] | None, replica: frozenset[str] | None) -> Finding:
    if master is None:
        return True, "passwords", "none needed", "one needed"
    if replica is None:
        # AUTH with a password alone is an error where the user default has none.
        return name == "default", "passwords", "one needed", "none needed"
    same, other = len(master & replica), len(replica - master)
    return not master <= replica, "passwords", str(len(master)), f"{same} of these and {other} more"


def _patterns(what: str, master: frozenset[str], replica: frozenset[str], everything: str) -> Iterator[Finding]:
    if master != replica:
        covered = everything in replica or all(
            any(_covers(pattern, wanted) for pattern in replica) for wanted in master
        )
        yield not covered, what, _listed(master), _listed(replica)


def _covers(pattern: str, wanted: str) -> bool:
    """Return whether an ACL pattern certainly matches everything that ``wanted`` matches.

    Only two cases are recognized: the same pattern, and a prefix of ``wanted`` followed by ``*``.
    """
    if pattern.startswith("~") and wanted.startswith("%"):
        wanted = wanted[wanted.find("~") :]
    plain_prefix = pattern.endswith("*") and not set(pattern[:-1]) & set("[\\?")
    return pattern == wanted or (plain_prefix and wanted.startswith(pattern[:-1]))


def _commands(pair: Pair, master: tuple[str, ...], replica: tuple[str, ...]) -> Iterator[Finding]:
    if _group_by_sign(master) == _group_by_sign(replica):
        return
    master, replica = _sort_rules(master), _sort_rules(replica)
    ours, theirs = _group_by_sign(master), _group_by_sign(replica)
    as_given = min(pair.master.compatible_version, pair.replica.compatible_version) >= RULES_AS_GIVEN
    comparable = pair.same_series or as_given or ("+@all",) in (master, replica) or not _granted(replica)
    if ours != theirs and comparable:
        # A busy master may not have run a command yet, so only the usual hardening counts as harmless.
        unused = {f"-{name}" for name in _HARDENING - pair.of_master.commands} if pair.of_master.commands else set()
        is_enough = _permits_as_much(master, tuple(rule for rule in replica if rule not in unused))
        yield not is_enough, "commands", shown(" ".join(master)), shown(" ".join(replica))


def _sort_rules(rules: Iterable[str]) -> tuple[str, ...]:
    """Sort ACL command rules into a canonical order without changing their effect.

    Before Redis 7.2, each process lists individual commands in a different order.

    Between two categories, rules for different commands do not affect each other. A subcommand keeps its place before
    or after its command.
    """
    seen: Counter[str] = Counter()
    keyed = []
    for rule in rules:
        command, _bar, subcommand = rule[1:].partition("|")
        name = "@" if command.startswith("@") else command
        seen[name] += not subcommand
        # A category sorts before the commands that follow it.
        keyed.append(((seen["@"], name != "@", name, seen[name], subcommand), rule))
    return tuple(rule for _key, rule in sorted(keyed))


def _sort_selector(rule: str) -> str:
    """Sort the command rules inside an ACL selector. Return any other rule unchanged."""
    if not rule.startswith("("):
        return rule
    words = rule[1:-1].split()
    commands = [word for word in words if word[0] in "+-"]
    return f"({' '.join([*(word for word in words if word[0] not in '+-'), *_sort_rules(commands)])})"


def _group_by_sign(rules: Iterable[str]) -> list[set[str]]:
    """Group consecutive ACL rules that have the same sign (+ or -). The order within a group has no effect."""
    groups: list[set[str]] = []
    sign = ""
    for rule in rules:
        if rule[0] != sign:
            groups.append(set())
        sign = rule[0]
        groups[-1].add(rule)
    return groups


def _granted(rules: Iterable[str]) -> set[str]:
    return {rule for rule in rules if rule.startswith("+")}


def _permits_as_much(master: tuple[str, ...], replica: tuple[str, ...]) -> bool:
    """Return whether the replica's command rules only add grants to the master's, or omit denials."""
    denials = [rule for position, rule in enumerate(replica) if rule.startswith("-") and _granted(replica[:position])]
    if "+@all" not in replica and not _granted(master) <= _granted(replica):
        return False
    # A denial takes nothing away if the master has it, too, and grants nothing after it that the replica does not grant
    # after it.
    return all(
        rule in master and _granted(master[master.index(rule) :]) <= _granted(replica[replica.index(rule) :])
        for rule in denials
    )


def _allows_everything(user: User) -> bool:
    return user.commands == ("+@all",) and "~*" in user.keys and "&*" in (user.channels or ()) and not user.more


def _other_rules_permit_less(master: User, replica: User) -> bool:
    """Return whether a user's selectors and unrecognized rules may permit less on the replica than on the master.

    An extra selector only adds permissions, but an extra rule that we do not recognize may remove some.
    """
    return bool(master.more - replica.more) or any(not rule.startswith("(") for rule in replica.more - master.more)


def _listed(rules: Iterable[str]) -> str:
    return shown(" ".join(sorted(rules)) or "none")
