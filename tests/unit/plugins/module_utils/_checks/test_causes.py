# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rare causes that a general remedy would hide. The replies of Valkey 9.2.2 and Redis 8.12.2 are recorded ones."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.diagnosis import diagnose
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.membership import check_duplicate_addresses
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.sentinel_votes import check_sentinel_votes
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.votes import refused_announcer
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind, ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import AttachedReplica
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Expiry, NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.versions import (
    needs_direct_hellos,
    skipped_commands,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.who_promotes import choose_promoter
from ansible_collections.redis_ha.sentinel.plugins.module_utils._wait.replicas import replication_progress
from unit.builders import L0, OM, R, S, master_entry, master_node, replica_entry, replica_node, snapshot
from unit.scripted import ScriptedFleet
from unit.situations import nodes, views


def listed_twice(other, settings=None, **changes):
    rows = (replica_entry(R), replica_entry(other, run_id=replica_entry(R).run_id))
    master = master_node(link={"attached": (AttachedReplica(R, "online", 1000, 0),)})
    replica = replica_node(R, profile=Profile(settings=settings), **changes)
    (check,) = check_duplicate_addresses(snapshot(views(replicas=rows), [master, replica], identities={other: R}))
    return check


def test_node_that_is_listed_by_ipv4_and_ipv6_keeps_the_masters_kind_of_address():
    check = listed_twice(Address("fd00::2", R.port))
    assert check.detail.endswith("by IPv4 and by IPv6")
    assert f"CONFIG SET replica-announce-ip {R.host}," in check.remedy


@pytest.mark.parametrize(
    ("dual", "version", "remedy"),
    [
        ("yes", (8, 1, 1), "CONFIG SET dual-channel-replication-enabled no"),
        ("yes", (9, 1, 2), "announce that address already"),
        ("no", (8, 1, 1), "announce that address already"),
    ],
)
def test_node_that_is_listed_twice_is_not_told_to_set_what_it_has(dual, version, remedy):
    settings = {"replica-announce-ip": R.host, "dual-channel-replication-enabled": dual}
    found = listed_twice(Address("10.9.0.2", R.port), settings, product="valkey", version=version).remedy
    assert (remedy in found, "SET replica-announce-ip" in found) == (True, False)


@pytest.mark.parametrize(("followed", "is_replaced"), [(Address("?", 0), True), (OM, False)])
def test_busy_node_is_given_up_only_if_it_has_never_followed_the_working_master(followed, is_replaced):
    busy = NodeView(S, error="BUSY", error_code="error_reply", error_kind=ErrorKind.BUSY)
    rows = (replica_entry(R), replica_entry(S, master=followed))
    progress = replication_progress(snapshot(views(replicas=rows), nodes(busy)), 1000)
    assert (progress.settled, "SHUTDOWN NOSAVE" in progress.followers[-1].remedy) == (is_replaced, is_replaced)


NO_CHANNEL = "User peer has no permissions to access the '__sentinel__:hello' channel"


@pytest.mark.parametrize(("answer", "user"), [(NO_CHANNEL, "peer"), ("OK", ""), (ReplyError("s", "NOPERM", "no"), "")])
def test_sentinels_that_may_not_send_each_other_hellos_get_the_rule_to_add(answer, user):
    pool = ScriptedFleet([], {L0: lambda words: answer if words[0] == "ACL" else ""})
    assert refused_announcer(pool.sentinel(L0), [], ["sentinel-user", "peer"]) == user
    (check,) = check_sentinel_votes(snapshot(views(refused_voter="", refused_announcer=user)))
    assert (
        ("ACL SETUSER peer +publish &__sentinel__:hello" in check.remedy) == (check.status == "warning") == bool(user)
    )


def test_only_valkey_with_the_security_fix_needs_direct_hellos():
    versions = [(8, 1, 12), (8, 1, 13), (9, 1, 2), (9, 1, 5), (9, 2, 1), (9, 2, 2), (10, 0, 0)]
    assert [it for it in versions if needs_direct_hellos("valkey", it)] == [
        (8, 1, 13),
        (9, 1, 5),
        (9, 2, 2),
        (10, 0, 0),
    ]
    assert not needs_direct_hellos("redis", (8, 12, 2))


def test_reason_why_sentinel_promotes_names_the_channel_even_without_events():
    promoter = choose_promoter(snapshot(views(hello_refused="NOPERM no channel")), R, [L0], "auto", [L0])
    assert ("could not subscribe" in promoter.reason, "__sentinel__:hello" in promoter.reason) == (True, True)


@pytest.mark.parametrize(
    ("changes", "option", "is_named"),
    [
        ({}, "tls_check_hostname", True),
        ({}, "tls", False),
        ({"version": (8, 10, 5)}, "tls_check_hostname", False),
        ({"product": "valkey", "version": (9, 2, 2)}, "tls_check_hostname", False),
        ({"certificate": None}, "tls_check_hostname", False),
        ({"master": master_entry()}, "tls_check_hostname", False),
    ],
)
def test_sentinel_of_redis_8_12_without_a_connection_is_told_of_the_certificate(changes, option, is_named):
    cut_off = master_entry(flags=frozenset({"master", "disconnected", "s_down"}))
    seen = views(**{"version": (8, 12, 2), "certificate": Expiry("", 10**6), "master": cut_off, **changes})
    found = diagnose(snapshot(seen, connection={option: "false"}))
    assert (found is not None and "sentinel tls-verify-hostnames no" in found.remedy) is is_named


def test_replica_before_valkey_9_2_skips_path_hashes():
    master = master_node(product="valkey", version=(9, 2, 2))
    assert skipped_commands(replace(master, version=(9, 1, 2)), master, ["set", "phset"]) == ["PHSET"]
    assert skipped_commands(master, master, ["phset"]) == []
