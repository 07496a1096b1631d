# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A master that Sentinel knows by name must announce that name."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import CheckContext
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from unit.builders import R, S, master_entry, master_node, replica_entry, replica_node
from unit.situations import Case, before, unreachable, views

NAMED = Address("db1", 6379)


def announcing(host: str, flags: tuple[str, ...] = ()) -> CheckContext:
    rows = tuple(replica_entry(it, master=NAMED) for it in (R, S))
    master = master_node(NAMED, profile=Profile(settings={"replica-announce-ip": host}))
    replicas = [replica_node(it, link={"master": NAMED}) for it in (R, S)]
    entry = master_entry(address=NAMED, flags=frozenset({"master", *flags}))
    return before(views(master=entry, current=NAMED, replicas=rows), [master, *replicas])


def unresolved(*replicas: Address, flags: tuple[str, ...] = ()) -> CheckContext:
    rows = tuple(replica_entry(it, master=NAMED) for it in replicas)
    entry = master_entry(address=NAMED, flags=frozenset({"master", *flags}))
    nodes = [unreachable(NAMED), *(replica_node(it, link={"master": NAMED}) for it in replicas)]
    return before(views(master=entry, current=NAMED, replicas=rows), nodes)


def warning(what: str) -> tuple[str]:
    return (
        f"Sentinel knows the master as db1:6379, but the master {what}. After a switchover Sentinel would list it"
        " twice, which blocks the failback and can stall a later automatic failover",
    )


CHECK = "announced_name"
NOT_READ = ("not known: the master's settings could not be read",)
CASES = [
    Case("monitored by address", CHECK, before(), "ok", ("Sentinel does not report the master by host name",)),
    Case("the same name", CHECK, announcing("db1"), "ok", ("the master announces itself as db1",)),
    Case("no name", CHECK, announcing(""), "critical", warning("has no replica-announce-ip")),
    Case("an address", CHECK, announcing("10.0.0.1"), "critical", warning("announces itself as 10.0.0.1")),
    Case("seen down", CHECK, announcing("", ("s_down", "o_down")), "warning", warning("has no replica-announce-ip")),
    Case(
        "not resolved here, and the replicas announce no names",
        CHECK,
        unresolved(R, S),
        "warning",
        (
            "Sentinel knows the master as db1:6379, but a replica by its IP address, and the master's"
            " replica-announce-ip cannot be read. Unless it is that name, after a switchover Sentinel would list it"
            " twice, which blocks the failback and can stall a later automatic failover",
        ),
    ),
    Case("not resolved here, and the replicas announce names", CHECK, unresolved(Address("db2", 6379)), "ok", NOT_READ),
    Case("dead", CHECK, unresolved(R, S, flags=("s_down",)), "ok", NOT_READ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_fails_if_master_does_not_announce_its_monitored_hostname(case: Case) -> None:
    case.verify()
