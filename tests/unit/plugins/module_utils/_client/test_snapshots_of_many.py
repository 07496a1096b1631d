# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Questions about many masters at once: which servers are asked, how often, and what is found."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client import snapshots
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.error_translation import ClosedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.snapshots import (
    ask_sentinels,
    take_snapshot,
    take_snapshots,
    watched_masters,
    with_settings,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.views import MASTERS_AT_ONCE
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError, ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Host
from unit.scripted import Answer, ScriptedFleet

S1, S2, S3 = (Address(f"10.0.1.{number}", 26379) for number in (1, 2, 3))
UNKNOWN = "No such master with that name"


def node_of(name: str, number: int = 0) -> Address:
    """The address of a master (``number`` 0) or of one of its replicas. Each has its own port."""
    return Address("10.0.0.1", 7000 + 10 * int(name.removeprefix("cache-")) + number)


class SentinelScript:
    """Answers as a Sentinel that watches these masters, each with one replica."""

    def __init__(self, address: Address, names: Sequence[str], peers: dict[str, list[Address]], **changes: Any) -> None:
        self.address = address
        self.names = names
        self.peers = peers
        self.changes = changes

    def __call__(self, command: Sequence[object]) -> Any:
        if command == ("INFO",):
            return self.changes.get(
                "info", f"run_id:process-{self.address}\r\nredis_version:7.0.15\r\nsentinel_masters:9"
            )
        if command == ("SENTINEL", "MYID"):
            return self.changes.get("my_id", f"id-{self.address}")
        if command == ("SENTINEL", "MASTERS"):
            return [self._about("MASTER", name) for name in self.names]
        return self._about(str(command[1]), str(command[2]))

    def _about(self, question: str, name: str) -> Any:
        if name not in self.names:
            return ReplyError(str(self.address), "ERR", UNKNOWN)
        master, replica = node_of(name), node_of(name, 1)
        rows = {
            "MASTER": ["name", name, "ip", master.host, "port", str(master.port), "flags", "master", "quorum", "2"],
            "GET-MASTER-ADDR-BY-NAME": [master.host, str(master.port)],
            "REPLICAS": [["ip", replica.host, "port", str(replica.port), "flags", "slave"]],
            "SENTINELS": [
                ["ip", peer.host, "port", str(peer.port), "runid", f"id-{peer}", "flags", "sentinel"]
                for peer in self.peers.get(name, [])
            ],
            "CKQUORUM": "OK 3 usable Sentinels.",
            "INFO-CACHE": [name, [[0, None]]],
        }
        return self.changes.get(question, rows[question])


def answer_as_node(follower: Address | None, command: Sequence[object]) -> Any:
    """Answers as a master that has one replica, or none."""
    if command == ("ROLE",):
        return ["master", 7, []]
    if command[:2] == ("CLIENT", "LIST"):
        return ""
    if command != ("INFO",):
        return []
    attached = f"\r\nslave0:ip={follower.host},port={follower.port},state=online,offset=7,lag=0" if follower else ""
    return f"redis_version:7.0.15\r\nrun_id:\r\nrole:master\r\nmaster_repl_offset:7{attached}"


def answer_as_replica(master: Address, command: Sequence[object]) -> Any:
    """Answers as a replica whose link is up."""
    if command == ("ROLE",):
        return ["slave", master.host, master.port, "connected", 7]
    if command != ("INFO",):
        return answer_as_node(None, command)
    link = f"master_host:{master.host}\r\nmaster_port:{master.port}\r\nmaster_link_status:up"
    return f"redis_version:7.0.15\r\nrun_id:\r\nrole:slave\r\n{link}\r\nslave_repl_offset:7\r\nmaster_repl_offset:7"


class ManyMastersPool(ScriptedFleet):
    """A pool with the Sentinels that are given. Every other address is a healthy node."""

    def __init__(self, given: Sequence[Address], sentinels: dict[Address, Answer | None], **options: Any) -> None:
        self.dead: set[Address] = options.pop("dead", set())
        self.attached: dict[Address, Address] = options.pop("attached", {})
        super().__init__(given, sentinels, **options)

    def answer(self, address: Address) -> Answer | None:
        if address in self.servers or address in self.dead:
            return self.servers.get(address)
        if address.port % 10:
            return partial(answer_as_replica, Address("10.0.0.1", address.port // 10 * 10))
        return partial(answer_as_node, self.attached.get(address))


def names(number: int) -> list[str]:
    return [f"cache-{index}" for index in range(number)]


def three(watched: Sequence[str], **changes: Any) -> dict[Address, Answer | None]:
    """Three Sentinels that know each other and watch the same masters."""
    return {
        own: SentinelScript(
            own, watched, {name: [peer for peer in (S1, S2, S3) if peer != own] for name in watched}, **changes
        )
        for own in (S1, S2, S3)
    }


def test_sentinels_are_queried_in_batches_of_masters_and_each_node_once() -> None:
    watched = names(2 * MASTERS_AT_ONCE + 1)
    pool = ManyMastersPool([S1, S2, S3], three(watched))
    found = take_snapshots(pool, watched, settings=False)
    assert found.keys() == set(watched)
    assert {sentinel: pool.asked(sentinel) for sentinel in (S1, S2, S3)} == dict.fromkeys((S1, S2, S3), 3)
    for name in watched:
        assert [view.address for view in found[name].sentinels] == [S1, S2, S3]
        assert [node.address for node in found[name].nodes] == [node_of(name), node_of(name, 1)]
        assert found[name].master_address == node_of(name)
        assert [pool.asked(node.address) for node in found[name].nodes] == [1, 1]


class ProbedSentinel(SentinelScript):
    """A Sentinel that also says which masters it watches, and what it permits."""

    def __call__(self, command: Sequence[object]) -> Any:
        if command == ("SENTINEL", "MASTERS"):
            return [self._about("MASTER", name) for name in self.names]
        if command[:2] == ("SENTINEL", "FAILOVER"):
            known = command[-1] != "COORDINATED"
            return ReplyError(str(self.address), "ERR", UNKNOWN if known else "wrong number of arguments")
        if command[0] in ("PUBLISH", "ACL") or command[:2] == ("SENTINEL", "CONFIG"):
            return ReplyError(str(self.address), "NOPERM", "no permission")
        return super().__call__(command)


def test_sentinel_permissions_are_probed_once_for_all_masters() -> None:
    sentinel = ProbedSentinel(S1, names(3), {})
    pool = ManyMastersPool([S1], {S1: sentinel})
    found = take_snapshots(pool, names(3), settings=False, probe=True, hosts=["10.0.0.1"])
    assert pool.asked(S1) == 2
    for name in names(3):
        (view,) = found[name].sentinels
        assert (view.failover_refused, view.hello_refused, view.coordinated) == ("", "NOPERM no permission", False)
        # A snapshot names only the masters on its own servers. Of the others it has only their hosts.
        assert [entry.name for entry in view.masters] == [name]
        assert found[name].master_hosts == {each: Host(node_of(each).host, node_of(each).host) for each in names(3)}
        assert found[name].on_host(node_of(name), ["10.0.0.1"])


def test_target_host_name_is_resolved_to_listed_replica() -> None:
    replica, by_name = node_of("cache-1", 1), Address("db-2.example", node_of("cache-1", 1).port)
    pool = ManyMastersPool([S1], three(names(2)), address_map={by_name.host: replica.host})
    found = take_snapshots(pool, names(2), settings=False, targets={"cache-1": by_name})
    assert found["cache-1"].same(by_name, replica)


def test_node_connections_are_closed_after_snapshots() -> None:
    pool = ManyMastersPool([S1], three(names(2)))
    take_snapshots(pool, names(2), settings=False)
    assert sorted(pool.closed) == sorted(node_of(name, number) for name in names(2) for number in (0, 1))


def test_discovered_peer_sentinels_are_queried_only_about_their_own_masters() -> None:
    own = names(2)
    sentinels: dict[Address, Answer | None] = {
        S1: SentinelScript(S1, own, {own[0]: [S2], own[1]: [S3]}),
        S2: SentinelScript(S2, own[:1], {own[0]: [S1]}),
        S3: SentinelScript(S3, own[1:], {own[1]: [S1]}),
    }
    pool = ManyMastersPool([S1], sentinels)
    found = ask_sentinels(pool, own)
    assert {name: [view.address for view in views] for name, views in found.items()} == {
        own[0]: [S1, S2],
        own[1]: [S1, S3],
    }
    about = {
        server: {command[2] for command in commands if len(command) > 2}
        for server, commands in pool.exchanges
        if server != S1
    }
    assert about == {S2: {own[0]}, S3: {own[1]}}


def test_sentinel_with_two_addresses_is_listed_once() -> None:
    inner = Address("127.0.0.1", 26379)
    sentinels = three(names(1))
    pool = ManyMastersPool([inner, S1], {**sentinels, inner: sentinels[S1]})
    assert [view.address for view in ask_sentinels(pool, names(1))["cache-0"]] == [inner, S2, S3]


def test_unreachable_address_unknown_to_peers_is_not_counted_as_sentinel() -> None:
    gone = Address("10.0.1.9", 26379)
    pool = ManyMastersPool([gone, S1], {**three(names(1)), gone: None})
    (found,) = list(take_snapshots(pool, names(1), settings=False).values())
    assert [view.address for view in found.sentinels] == [S1, S2, S3]
    assert [view.address for view in found.unlisted_sentinels] == [gone]


def test_unreachable_sentinel_is_counted_if_peers_list_it_or_only_minority_replies() -> None:
    was_reset = {S1: SentinelScript(S1, names(1), {}), S2: None, S3: None}
    for sentinels in ({**three(names(1)), S3: None}, was_reset):
        (found,) = list(take_snapshots(ManyMastersPool([S1, S2, S3], sentinels), names(1), settings=False).values())
        assert (len(found.sentinels), found.unlisted_sentinels) == (3, ())


def test_too_many_masters_blocks_listing_but_not_single_master_snapshot() -> None:
    script = SentinelScript(S1, names(1), {}, info="redis_version:7.0.15\r\nsentinel_masters:6000")

    def answer(command: Sequence[object]) -> Any:
        if command == ("SENTINEL", "MASTERS"):
            raise ClosedError(str(S1), "its reply has more than 200,000 elements", sent=True)
        return script(command)

    pool = ManyMastersPool([S1], {S1: answer})
    with pytest.raises(RefusedError, match="6000 masters") as refused:
        watched_masters(pool)
    assert refused.value.code == "too_many_servers"
    assert take_snapshot(pool, "cache-0").master_address == node_of("cache-0")


def test_sentinel_given_by_ip_and_mapped_name_is_listed_once() -> None:
    other = Address("sentinel-1", 26379)
    pool = ManyMastersPool([S1, other], three(names(1)), address_map={"sentinel-1": S1.host})
    assert [view.address for view in ask_sentinels(pool, names(1))["cache-0"]] == [S1, S2, S3]


@pytest.mark.parametrize(
    ("answer", "code", "error"),
    [
        (None, "unreachable", "Connection refused"),
        (SentinelScript(S2, [], {}, info="redis_version:7.0.15"), "unreachable", "this is a data node, not a Sentinel"),
        (SentinelScript(S2, [], {}, info=ReplyError(str(S2), "NOPERM", "no")), "not_permitted", "NOPERM no"),
        (SentinelScript(S2, names(3), {}, REPLICAS=ReplyError(str(S2), "NOPERM", "no")), "not_permitted", "NOPERM no"),
        (SentinelScript(S2, names(3), {}, REPLICAS=ReplyError(str(S2), "ERR", "no")), "error_reply", "ERR no"),
    ],
    ids=["dead", "data node", "INFO not permitted", "REPLICAS not permitted", "REPLICAS refused"],
)
def test_failed_sentinel_query_is_recorded_with_reason_for_every_master(
    answer: Answer | None, code: str, error: str
) -> None:
    found = ask_sentinels(ManyMastersPool([S1], {**three(names(3)), S2: answer}), names(3))
    for name in names(3):
        views = {view.address: view for view in found[name]}
        assert (views[S2].error_code, views[S2].error) == (code, error)
        assert (views[S1].reachable, views[S3].reachable) == (True, True)


def test_sentinel_not_monitoring_requested_master_still_counts_as_reachable() -> None:
    pool = ManyMastersPool([S1], {S1: SentinelScript(S1, ["cache-0"], {})})
    (view,) = ask_sentinels(pool, ["cache-1"])["cache-1"]
    assert (view.reachable, view.master, view.current, view.quorum_ok) == (True, None, None, False)
    assert (UNKNOWN in view.quorum_detail, view.known_names) == (True, ("cache-0",))


def test_noquorum_reply_is_recorded_as_lost_quorum_on_reachable_sentinel() -> None:
    lost = ReplyError(str(S1), "NOQUORUM", "1 usable Sentinels.")
    (view,) = ask_sentinels(
        ManyMastersPool([S1], {S1: SentinelScript(S1, ["cache-0"], {}, CKQUORUM=lost)}), ["cache-0"]
    )["cache-0"]
    assert (view.reachable, view.current) == (True, node_of("cache-0"))
    assert (view.quorum_ok, view.quorum_detail) == (False, "1 usable Sentinels.")


def test_empty_master_list_sends_no_queries() -> None:
    pool = ManyMastersPool([S1], three([]))
    assert take_snapshots(pool, []) == {}
    assert pool.exchanges == []


def test_unreachable_node_is_listed_with_reason() -> None:
    pool = ManyMastersPool([S1], three(names(1)), dead={node_of("cache-0", 1)})
    found = take_snapshots(pool, names(1))["cache-0"]
    assert {node.address: (node.error, node.error_code) for node in found.nodes} == {
        node_of("cache-0"): ("", ""),
        node_of("cache-0", 1): ("Connection refused", "unreachable"),
    }


def test_settings_are_queried_only_on_reachable_nodes() -> None:
    pool = ManyMastersPool([S1], three(names(2)), dead={node_of("cache-0", 1)})
    found = take_snapshots(pool, names(2))
    assert found["cache-1"].nodes[0].modules == ()
    assert {pool.asked(node_of(name)) for name in names(2)} == {2}
    assert pool.asked(node_of("cache-0", 1)) == 0


def test_replica_known_only_to_master_is_included_in_snapshot() -> None:
    hidden = Address("10.0.0.9", 7001)
    pool = ManyMastersPool([S1], three(names(1)), attached={node_of("cache-0"): hidden})
    found = take_snapshots(pool, names(1), settings=False)["cache-0"]
    assert hidden in {node.address for node in found.nodes}
    assert pool.asked(hidden) == 1


# ---- which masters there are -----------------------------------------------------------------------------------------

NOT_PERMITTED = ReplyError(str(S1), "NOPERM", "no permission")


def watching(*masters: str) -> Answer:
    return ProbedSentinel(S1, masters, {})


def test_master_names_from_all_sentinels_are_merged_without_duplicates() -> None:
    pool = ManyMastersPool(
        [S1, S2, S3], {S1: watching("cache-2", "cache-0"), S2: watching("cache-0", "cache-1"), S3: None}
    )
    assert watched_masters(pool) == ["cache-0", "cache-1", "cache-2"], "one that is down hides nothing"


@pytest.mark.parametrize(
    ("answer", "code", "words"),
    [
        (None, "sentinel_unreachable", "Connection refused"),
        (lambda _command: NOT_PERMITTED, "sentinel_not_permitted", "NOPERM no permission"),
        (
            lambda _command: ReplyError(str(S1), "ERR", "unknown command 'SENTINEL'"),
            "sentinel_unreachable",
            "this is a data node, not a Sentinel",
        ),
        (lambda _command: ReplyError(str(S1), "ERR", "no"), "sentinel_unreachable", "ERR no"),
    ],
    ids=["dead", "not permitted", "data node", "refused"],
)
def test_listing_masters_reports_first_error_if_all_sentinels_fail(
    answer: Answer | None, code: str, words: str
) -> None:
    with pytest.raises(RefusedError) as caught:
        watched_masters(ManyMastersPool([S1, S2], {S1: answer, S2: None}))
    assert caught.value.code == code
    assert str(S1) in caught.value.sentence
    assert words in caught.value.sentence


def test_node_lost_before_settings_query_is_listed_as_unreachable() -> None:
    pool = ManyMastersPool([S1], three(names(1)))
    seen = take_snapshots(pool, names(1), settings=False)
    pool.dead.add(node_of("cache-0", 1))
    found = with_settings(pool, seen)["cache-0"]
    assert {node.address: node.error_code for node in found.nodes} == {
        node_of("cache-0"): "",
        node_of("cache-0", 1): "unreachable",
    }


def test_nodes_with_two_names_are_asked_for_their_commands_by_one_thread(monkeypatch: pytest.MonkeyPatch) -> None:
    asked = []
    monkeypatch.setattr(snapshots, "missing_on_replicas", lambda _replicas, master, _of: asked.append(master) or {})
    pool = ManyMastersPool([S1], three(names(1)))
    (seen,) = take_snapshots(pool, names(1), settings=False).values()
    with_settings(pool, {"old": seen, "new": seen}, probe={"PING": ("PING",)})
    assert [it.address for it in asked] == [node_of("cache-0")]
