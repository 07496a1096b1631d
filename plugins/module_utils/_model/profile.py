# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A node's profile: its settings, ACL users, modules, clients and used commands, to compare master and replica.

A profile holds no secret, only fingerprints that can be compared within one process. Pure. This module is private to
the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Callable, NamedTuple

from .replies import ClientRow, parse_client_list
from .rolling_lock import maintained_nodes

Fingerprint = Callable[[str], str]

RULES_AS_GIVEN = (7, 2, 0)
"""From this version on, ``ACL LIST`` shows command rules as they were entered.

Older servers reconstruct the rules from their own command table, so the text differs between versions.
"""

_WORD = re.compile(r"\(.*?\)(?= |$)|\S+")
"""One rule of ``ACL LIST``. A selector has blanks within its brackets."""
_NO_RULES = frozenset({"on", "off", "nopass", "resetchannels", "sanitize-payload", "skip-sanitize-payload", "alldbs"})
_SEARCH_WRITES = re.compile(
    r"^cmdstat_(_?ft\._?(?:dict|alias)(?:add|del|update)\w*):calls=([1-9]\d{0,19})", re.I | re.M
)
"""The commands that RediSearch 2 flags as read-only although they write, and the forms in which it replicates them."""
SEARCH_MODULES = frozenset({"search", "searchlight"})


class User(NamedTuple):
    """One line of ``ACL LIST``.

    Attributes:
        enabled: Whether it may log in.
        passwords: The fingerprints of its passwords; ``None`` if it needs none.
        keys: Its key patterns, each with its sign.
        channels: Its channel patterns; ``None`` before Redis 6.2, which has no such rules.
        commands: Its rules for commands, in their order.
        more: Selectors, and rules that are not known here.
    """

    enabled: bool
    passwords: frozenset[str] | None
    keys: frozenset[str]
    channels: frozenset[str] | None
    commands: tuple[str, ...]
    more: frozenset[str]


class Clients(NamedTuple):
    """A summary of a node's ``CLIENT LIST``.

    ``by_user`` counts the application connections of each ACL user, ``subscribers`` has the users that use pub/sub, and
    ``highest_database`` is the highest database that an application has selected.

    ``of_sentinels`` has the ACL users that Sentinels log in with. ``rows`` has one entry for each application
    connection. ``replica_hosts`` has the addresses from which replicas connect, and ``maintained`` the nodes that a
    rolling maintenance may take down at any moment.
    """

    by_user: Mapping[str, int]
    subscribers: frozenset[str]
    highest_database: int
    of_sentinels: frozenset[str] = frozenset()
    rows: tuple[ClientRow, ...] = ()
    replica_hosts: frozenset[str] = frozenset()
    maintained: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Profile:
    """The properties that are compared between a master and a replica. ``None`` means that one could not be read.

    Attributes:
        settings: Every setting of ``CONFIG GET *``, by its canonical name. A value that may be a secret is replaced by
            its fingerprint.
        users: The users, by name.
        roles: The ACL roles, by name. Valkey has them from 9.2 on, with the same rules as users.
        modules: The version of each module, by its name in lower case.
        clients: The connections of applications. Only a master is asked.
        commands: The commands that it has run since its statistics were reset, in lower case. Only a master is asked.
        write_count: How many common write commands it has run since then. Only ``recover`` asks.
        unflagged_writes: How often it has run each command that writes, but is not known to be flagged as a write.
            Only a master is asked.
        rising_writes: Those of these commands whose count rose while the node was watched, in upper case.
        has_only_failed_rewrites: Whether it has run ``CONFIG REWRITE``, and never with success. Only a master is asked,
            and it tells from Redis 7.0 on.
        keyspace_channels: The channels of keyspace events that have a subscriber. Only a master that sends such events
            is asked. No command shows the patterns of ``PSUBSCRIBE``.
        missing_commands: The commands that its master has and has run, and that it does not know by that name, each
            with whether a client was calling it during the checks. Only a replica has some.
    """

    settings: Mapping[str, str] | None = field(default=None, repr=False)
    users: Mapping[str, User] | None = field(default=None, repr=False)
    modules: Mapping[str, str] | None = None
    clients: Clients | None = None
    commands: frozenset[str] = frozenset()
    write_count: int = 0
    roles: Mapping[str, User] = field(default_factory=dict, repr=False)
    unflagged_writes: Mapping[str, int] = field(default_factory=dict)
    has_only_failed_rewrites: bool = False
    rising_writes: tuple[str, ...] = ()
    keyspace_channels: tuple[str, ...] = field(default=(), repr=False)
    missing_commands: Mapping[str, bool] = field(default_factory=dict)

    @property
    def has_flagged_search_writes(self) -> bool:
        """Return whether the search module is 8.0.0 or later. Development builds of any age call themselves 99."""
        version = (self.modules or {}).get("search", "")
        return version.isdecimal() and 80000 <= int(version) < 990000


def parse_users(lines: Iterable[object], fingerprint: Fingerprint, kind: str = "user") -> dict[str, User]:
    """Parse the lines of ``ACL LIST`` that begin with ``kind``, which is ``user`` or ``role``, by name.

    ``fingerprint`` replaces each password hash with a comparable digest.
    """
    rows = (_WORD.findall(str(line)) for line in lines)
    return {words[1]: _user(words[2:], fingerprint) for words in rows if len(words) > 1 and words[0] == kind}


def as_acl_line(name: str, reply: Sequence[Any], version: tuple[int, int, int]) -> str:
    """Spell a reply to ``ACL GETUSER`` as the user's line in ``ACL LIST``, for a ``version`` before Redis 7.2."""

    def permissions(pairs: Sequence[Any]) -> list[str]:
        fields = dict(zip(pairs[::2], pairs[1::2]))
        # Before Redis 7.0, the patterns are a list, and lack their sign.
        keys, channels = (
            patterns.split() if isinstance(patterns, str) else [sign + pattern for pattern in patterns]
            for sign, patterns in (("~", fields["keys"]), ("&", fields.get("channels", ())))
        )
        reset = ["resetchannels"] if version >= (6, 2, 2) and channels != ["&*"] else []
        return [*keys, *reset, *channels, fields["commands"]]

    user = dict(zip(reply[::2], reply[1::2]))
    flags = [flag for flag in user["flags"] if flag not in ("allkeys", "allchannels", "allcommands")]
    selectors = [f"({' '.join(permissions(selector))})" for selector in user.get("selectors", ())]
    return " ".join(
        ["user", name, *flags, *(f"#{digest}" for digest in user["passwords"]), *permissions(reply), *selectors]
    )


def _user(rules: list[str], fingerprint: Fingerprint) -> User:
    def starting(*signs: str) -> list[str]:
        return [rule for rule in rules if rule.startswith(signs)]

    channels = frozenset(starting("&"))
    return User(
        enabled="on" in rules,
        passwords=None if "nopass" in rules else frozenset(map(fingerprint, starting("#", ">"))),
        keys=frozenset(starting("~", "%")),
        channels=channels if channels or "resetchannels" in rules else None,
        commands=tuple(starting("+", "-")),
        more=frozenset(rule for rule in rules if rule[0] not in "#>~%&+-" and rule not in _NO_RULES),
    )


def parse_clients(text: str, own_id: object) -> Clients:
    """Summarize a node's application connections from its ``CLIENT LIST`` reply.

    Replicas, Sentinels and this collection do not count as applications. ``own_id`` is our own ``CLIENT ID``.
    """
    others = [row for row in parse_client_list(text) if row.user and row.id != own_id]
    applications = tuple(row for row in others if row.is_application)
    return Clients(
        by_user=Counter(row.user for row in applications),
        subscribers=frozenset(row.user for row in applications if row.is_subscriber),
        highest_database=max((row.database for row in applications), default=0),
        of_sentinels=frozenset(row.user for row in others if row.is_sentinel),
        rows=applications,
        maintained=maintained_nodes(others),
        replica_hosts=frozenset(row.host for row in others if "S" in row.flags),
    )


def parse_commands(text: str) -> frozenset[str]:
    """Return the names of the commands that a node has executed, from ``INFO commandstats``.

    A command that was only ever rejected is listed there with zero calls, and is left out.
    """
    return frozenset(name.lower() for name in re.findall(r"^cmdstat_([^:\s]+):calls=[1-9]", text, re.M))


def count_calls(text: str) -> Counter[str]:
    """Return how often each command has run, with its subcommands, from ``INFO commandstats``."""
    calls: Counter[str] = Counter()
    for name, count in re.findall(r"^cmdstat_([^:|\s]+)\S*?:calls=(\d{1,20})", text, re.M):
        calls[name.lower()] += int(count)
    return calls


def has_only_failed_rewrites(text: str) -> bool:
    """Return whether ``INFO commandstats`` shows calls of ``CONFIG REWRITE``, and as many failures."""
    return bool(re.search(r"^cmdstat_config\|rewrite:calls=([1-9]\d*),.*failed_calls=\1\b", text, re.M))


def parse_search_writes(text: str) -> dict[str, int]:
    """Return how often each command that changes a search dictionary or alias has run, from ``INFO commandstats``."""
    return {name.lower(): int(calls) for name, calls in _SEARCH_WRITES.findall(text)}


def keys_by_database(info: Mapping[str, str]) -> dict[int, int]:
    """Return how many keys each database holds, from a parsed ``INFO``. Empty databases are not listed."""
    found = ((name[2:], re.match(r"keys=(\d+)", value)) for name, value in info.items() if name.startswith("db"))
    return {int(number): int(keys[1]) for number, keys in found if keys and number.isdecimal()}
