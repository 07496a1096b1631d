# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Questions beyond a snapshot: is anything held, may Sentinel do its work, could a replica log in, and do writes come."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.replication_login import failed_logins
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.clock import Clock
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.logins import possible_links, try_logins
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.tls import Tls
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.probes import (
    FAILOVER_ABORT,
    SAMPLING_LIMIT_S,
    SAMPLING_POLL_S,
    SAMPLING_S,
    SENTINEL_COMMANDS,
    run_probes,
    save_role,
    save_sentinel_configs,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import AuthError, LinkError, ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, Snapshot
from unit.builders import L0, L1, L2, OM, S2, R, S, master_node, replica_node, snapshot
from unit.scripted import Answer, ScriptedFleet
from unit.situations import nodes, unreachable, views

SENTINEL_ROW = "id=4 addr=10.0.0.1:1 name=sentinel-a0a0a0a0-cmd age=9 flags=N cmd=publish user=watcher"
NOT_PERMITTED = ReplyError("it", "NOPERM", "this user has no permissions")
RATE_BYTES_S = 4000


class Hand(Clock):
    """A clock that only ``sleep`` moves on."""

    def __init__(self) -> None:
        self.at_s = 50.0

    def now_s(self) -> float:
        return self.at_s

    def sleep(self, seconds: float) -> None:
        self.at_s += seconds


@dataclass
class NodeScript:
    """Answers as a data node whose offset grows with the clock."""

    clock: Hand
    is_master: bool = False
    lag_s: float = 0.0
    link: str = "up"
    clients: Any = f"{SENTINEL_ROW}\n"
    held: Any = 0
    """The answer to PFCOUNT: a number, an error, or silence if a pause holds the command."""
    forbidden: frozenset[str] = frozenset()
    """The first words of the commands that Sentinel's user may not send."""
    dry_run: Any = None
    """The answer to every ACL DRYRUN; if it is ``None``, ``forbidden`` decides."""
    settings: dict[str, str] = field(default_factory=dict)
    rewrite: Any = "OK"
    began_s: float = 50.0

    def __call__(self, command: Sequence[object]) -> Any:
        words = [str(word) for word in command]
        answers: dict[str, Callable[[list[str]], Any]] = {
            "PING": lambda _words: "PONG",
            "CLIENT LIST": lambda _words: self.clients,
            "INFO replication": lambda _words: self._replication(),
            "PFCOUNT": lambda _words: self._count(),
            "ACL DRYRUN": self._dry_run,
            "CONFIG GET": lambda words: [words[2], self.settings[words[2]]] if words[2] in self.settings else [],
            "COMMAND INFO": lambda words: [[name.lower()] for name in words[2:]],
            "CONFIG REWRITE": lambda _words: self.rewrite,
        }
        for start, answer in answers.items():
            if words[: len(start.split())] == start.split():
                return answer(words)
        if words == ["INFO"]:
            return "total_error_replies:0\r\n"
        raise AssertionError(f"nobody asks {words}")

    def _replication(self) -> str:
        offset = 1000 + round(RATE_BYTES_S * max(0.0, self.clock.at_s - self.lag_s - self.began_s))
        if self.is_master:
            return f"role:master\r\nmaster_repl_offset:{offset}"
        return (
            f"role:slave\r\nmaster_host:{OM.host}\r\nmaster_port:{OM.port}\r\nmaster_link_status:{self.link}\r\n"
            f"master_repl_offset:{offset}\r\nslave_repl_offset:{offset}"
        )

    def _count(self) -> Any:
        if isinstance(self.held, Exception) and not isinstance(self.held, ReplyError):
            raise self.held
        return self.held

    def _dry_run(self, words: list[str]) -> Any:
        if self.dry_run is not None:
            return self.dry_run
        return f"User {words[2]} has no permissions to run it" if words[3] in self.forbidden else "OK"


HELD = LinkError("it", "the reply timed out", sent=True)


class ProbedFleet(ScriptedFleet):
    """A healthy deployment with a master that takes writes and two replicas. It also records who logs in to them."""

    def __init__(self) -> None:
        self.clock = Hand()
        self.nodes = {
            OM: NodeScript(self.clock, is_master=True),
            R: NodeScript(self.clock),
            S: NodeScript(self.clock),
        }
        servers: dict[Address, Answer | None] = {**self.nodes}
        servers.update(dict.fromkeys((L0, L1, L2), self._flush))
        super().__init__([L0], servers)
        self.logged_in: list[Access] = []
        self.login: Callable[[Address, Access], Any] = lambda _leader, _access: "PONG"

    def _flush(self, command: Sequence[object]) -> Any:
        assert command == ("SENTINEL", "FLUSHCONFIG")
        return "OK"

    def with_node_access(self, access: Access) -> ConnectionPool:
        self.logged_in.append(access)
        leaders: dict[Address, Answer | None] = {}
        for leader in self.nodes:
            leaders[leader] = partial(self._at_login, leader, access)
        return ScriptedFleet([], leaders)

    def _at_login(self, leader: Address, access: Access, _command: Sequence[object]) -> Any:
        return self.login(leader, access)


@pytest.fixture
def pool() -> Iterator[ProbedFleet]:
    pool = ProbedFleet()
    yield pool
    pool.close()


def seen_with(*changed: NodeView, version: tuple[int, int, int] = (7, 0, 15)) -> Snapshot:
    return snapshot(views(version=version), nodes(*changed))


def evidence(pool: ProbedFleet, seen: Snapshot | None = None, moving_soon: bool = True, **more: Any) -> Any:
    return run_probes(pool, seen or snapshot(), pool.clock, moving_soon, **more)


# ---- a healthy deployment --------------------------------------------------------------------------------------------


def test_probes_find_no_problem_in_healthy_deployment(pool: ProbedFleet) -> None:
    found = evidence(pool)
    assert found.held == {OM: "", R: "", S: ""}
    assert found.logins == {(OM, R): "", (OM, S): "", (R, S): "", (S, R): ""}
    assert found.sentinel_refused == {node: {"watcher": ()} for node in (OM, R, S)}
    assert found.write_rate_bytes_s == pytest.approx(RATE_BYTES_S, rel=0.01)


def test_post_check_skips_login_and_permission_probes(pool: ProbedFleet) -> None:
    found = evidence(pool, moving_soon=False)
    assert (found.logins, found.sentinel_refused) == ({}, {})
    assert not [command for node in (OM, R, S) for command in pool.sent(node) if command[0] == "ACL"]
    assert pool.logged_in == []


def test_unreachable_node_is_not_probed(pool: ProbedFleet) -> None:
    pool.servers[S] = None
    found = evidence(pool, seen_with(unreachable(S)))
    assert found.held.keys() == found.sentinel_refused.keys() == {OM, R}
    assert found.logins == {(OM, R): ""}
    assert pool.asked(S) == 0


def test_node_of_another_deployment_is_not_probed(pool: ProbedFleet) -> None:
    apart = {"replid": "c" * 40, "master": Address("10.0.9.9", 6379)}
    found = evidence(pool, seen_with(replica_node(S, link=apart)))
    assert found.held.keys() == {OM, R}
    assert pool.asked(S) == 0


def test_probe_results_are_unknown_for_node_that_becomes_unreachable(pool: ProbedFleet) -> None:
    pool.servers[S] = None
    found = evidence(pool)
    assert (found.held[S], found.sentinel_refused[S]) == (None, None)
    assert (found.logins[S, R], found.logins[R, S]) == (None, "")
    assert S not in found.later


# ---- is anything held ------------------------------------------------------------------------------------------------


def test_write_pause_is_detected_when_pfcount_times_out_twice_but_ping_works(pool: ProbedFleet) -> None:
    pool.nodes[OM].held = HELD
    found = evidence(pool)
    assert "PFCOUNT, which a write pause blocks, twice got no reply in 0.5 s" in found.held[OM]
    assert [command[0] for command in pool.sent(OM)].count("PFCOUNT") == 2
    assert (found.held[R], found.held[S]) == ("", "")


def test_single_pfcount_timeout_is_not_reported_as_write_pause(pool: ProbedFleet) -> None:
    answers = iter([HELD, 0])

    def answer(command: Sequence[object]) -> Any:
        pool.nodes[OM].held = next(answers) if command[0] == "PFCOUNT" else pool.nodes[OM].held
        return pool.nodes[OM](command)

    pool.servers[OM] = answer
    assert evidence(pool).held[OM] == ""


def test_pause_state_is_unknown_if_connection_fails_before_probe_is_sent(pool: ProbedFleet) -> None:
    pool.nodes[OM].held = LinkError(str(OM), "Connection refused", sent=False)
    assert evidence(pool).held[OM] is None


@pytest.mark.parametrize(
    ("info", "held"),
    [
        ({"paused_actions": "none"}, ""),
        (
            {"paused_actions": "write", "paused_timeout_milliseconds": "4000"},
            "INFO says paused_actions write for 4000 ms more",
        ),
        ({"paused_actions": "all"}, "INFO says paused_actions all for ? ms more"),
    ],
    ids=["nothing", "writes", "all"],
)
def test_pfcount_probe_is_skipped_when_info_reports_pause_state(
    pool: ProbedFleet, info: dict[str, str], held: str
) -> None:
    assert evidence(pool, seen_with(master_node(info={"loading": "0", **info}))).held[OM] == held
    assert "PFCOUNT" not in [command[0] for command in pool.sent(OM)]


def test_responding_server_before_6_2_counts_as_unpaused_without_probe(pool: ProbedFleet) -> None:
    old = master_node(version=(6, 0, 16), compatible_version=(6, 0, 16))
    assert evidence(pool, seen_with(old)).held[OM] == ""
    assert "PFCOUNT" not in [command[0] for command in pool.sent(OM)]


@pytest.mark.parametrize(
    ("row", "held"),
    [
        (
            "id=4 name=sentinel-a0a0a0a0-cmd flags=b cmd=publish",
            "CLIENT LIST shows a blocked PUBLISH from sentinel-a0a0a0a0-cmd",
        ),
        ("id=5 name= flags=bM cmd=set", "CLIENT LIST shows a blocked SET from its master"),
        ("id=6 name=worker flags=b cmd=blpop", ""),
        ("id=7 name=sentinel-a0a0a0a0-cmd flags=N cmd=publish", ""),
    ],
    ids=["hello of a Sentinel", "what the master sends", "a client that waits for a list", "a Sentinel at work"],
)
def test_write_pause_is_detected_from_blocked_sentinel_or_master_in_client_list(
    pool: ProbedFleet, row: str, held: str
) -> None:
    pool.nodes[R].clients = f"{row}\n"
    assert evidence(pool).held[R] == held


@pytest.mark.parametrize(
    ("clients", "held"),
    [(f"{SENTINEL_ROW}\n", ""), ("id=9 name=worker flags=N cmd=get\n", None), (NOT_PERMITTED, None)],
    ids=["a Sentinel is connected", "nobody watches", "the list is not permitted"],
)
def test_unblocked_sentinel_client_rules_out_pause_when_pfcount_is_denied(
    pool: ProbedFleet, clients: Any, held: str | None
) -> None:
    pool.nodes[OM].clients = clients
    pool.nodes[OM].held = NOT_PERMITTED
    assert evidence(pool).held[OM] == held


# ---- may Sentinel do its work ----------------------------------------------------------------------------------------


def test_probe_lists_denied_commands_per_sentinel_user(pool: ProbedFleet) -> None:
    pool.nodes[R].clients = f"{SENTINEL_ROW}\n{SENTINEL_ROW.replace('user=watcher', 'user=default')}\n"
    pool.nodes[R].forbidden = frozenset({"SLAVEOF", "CONFIG"})
    found = evidence(pool).sentinel_refused[R]
    assert found == {"default": ("SLAVEOF", "CONFIG REWRITE"), "watcher": ("SLAVEOF", "CONFIG REWRITE")}


@pytest.mark.parametrize(
    ("answer", "found"),
    [
        (NOT_PERMITTED, None),
        (ReplyError("it", "ERR", "unknown command 'ACL'"), None),
        (ReplyError("it", "ERR", "Command 'SLAVEOF' not found"), {"watcher": ()}),
    ],
    ids=["not to us", "before 7.0", "renamed"],
)
def test_acl_dryrun_errors_are_not_reported_as_missing_sentinel_permissions(
    pool: ProbedFleet, answer: Any, found: Any
) -> None:
    pool.nodes[R].dry_run = answer
    assert evidence(pool).sentinel_refused[R] == found


@pytest.mark.parametrize(
    ("version", "asked"), [((9, 0, 0), True), ((9, 0, 1), False), ((7, 0, 15), False)], ids=["9.0.0", "9.0.1", "7.0"]
)
def test_failover_abort_permission_is_probed_only_for_sentinel_9_0_0(
    pool: ProbedFleet, version: tuple[int, int, int], asked: bool
) -> None:
    pool.nodes[R].forbidden = frozenset({"FAILOVER"})
    refused = evidence(pool, seen_with(version=version)).sentinel_refused[R]
    assert refused == {"watcher": tuple(FAILOVER_ABORT) if asked else ()}
    dry = [command for command in pool.sent(R) if command[:3] == ("ACL", "DRYRUN", "watcher")]
    assert len(dry) == len(SENTINEL_COMMANDS) + asked


# ---- could a replica log in ------------------------------------------------------------------------------------------


def test_login_probe_tries_each_distinct_replication_credential_once(pool: ProbedFleet) -> None:
    for node in (OM, R):
        pool.nodes[node].settings = {"masteruser": "repl", "masterauth": "hidden"}
    pool.nodes[S].settings = {"masteruser": "left over", "masterauth": ""}
    evidence(pool)
    assert pool.logged_in == [Access("repl", "hidden"), Access(None, None)], "a user name counts with a password only"


def test_failed_replication_login_is_reported_per_node_pair(pool: ProbedFleet) -> None:
    pool.nodes[OM].settings = {"masterauth": "wrong"}

    def login(leader: Address, access: Access) -> Any:
        if access.password != "wrong":
            return "PONG"
        if leader == S:
            raise LinkError(str(S), "the connection timed out")
        raise AuthError(str(leader), "it refuses the login: WRONGPASS")

    pool.login = login
    found = evidence(pool).logins
    assert found == {(OM, R): "it refuses the login: WRONGPASS", (OM, S): None, (R, S): "", (S, R): ""}
    assert "ACL SETUSER" not in failed_logins(snapshot(), found)[0].remedy


def test_login_probe_names_user_lacking_psync_permission(pool: ProbedFleet) -> None:
    pool.nodes[OM].settings = {"masteruser": "repl", "masterauth": "hidden"}
    pool.nodes[R].forbidden = frozenset({"PSYNC"})
    found = evidence(pool).logins
    assert found[OM, R] == "user repl may not send PSYNC there"
    assert found[S, R] == "user default may not send PSYNC there"
    assert found[OM, S] == ""
    assert all("ACL SETUSER" in check.remedy for check in failed_logins(snapshot(), found))


def test_an_error_after_the_login_is_no_failed_login(pool: ProbedFleet) -> None:
    pool.login = lambda _leader, _access: NOT_PERMITTED
    pool.servers[R] = None
    found = try_logins(pool, [OM], [R, S])
    assert found == {(OM, R): "", (OM, S): ""}, "what it may send there cannot be queried of R, and that is no failure"


def test_login_result_is_unknown_when_config_get_is_denied(pool: ProbedFleet) -> None:
    node = pool.nodes[OM]
    pool.servers[OM] = lambda command: NOT_PERMITTED if command[:2] == ("CONFIG", "GET") else node(command)
    found = evidence(pool).logins
    assert (found[OM, R], found[OM, S], found[R, S]) == (None, None, "")


def test_login_probe_uses_module_tls_settings_but_not_module_credentials(pool: ProbedFleet) -> None:
    tls = Tls(ca_certs="/ca.pem")
    pool.options = replace(pool.options, node_access=Access("ops", "ours", tls))
    try_logins(pool, [OM], [R])
    assert pool.logged_in == [Access(None, None, tls)], "our own user has nothing to do with it"


def test_login_probe_covers_promotable_replicas_and_explicit_target() -> None:
    seen = snapshot(nodes=nodes(replica_node(R, link={"priority": 0}), replica_node(S2)))
    assert possible_links(seen, None) == ([OM, R, S, S2], [S, S2])
    assert possible_links(seen, S)[1] == [S, S2]
    assert possible_links(seen, R)[1] == [S, S2, R]


# ---- are writes coming -----------------------------------------------------------------------------------------------


def test_offset_sampling_waits_for_lagging_replica(pool: ProbedFleet) -> None:
    pool.nodes[R].lag_s = 1.0
    pool.clock.at_s += 2.0
    found = evidence(pool)
    assert found.later[R].applied_offset >= found.later[OM].offset - RATE_BYTES_S * 1.01
    assert pool.clock.at_s - 52.0 == pytest.approx(1.0, abs=2 * SAMPLING_POLL_S)
    assert found.write_rate_bytes_s == pytest.approx(RATE_BYTES_S, rel=0.01)


def test_offset_sampling_has_time_limit_and_skips_replica_with_link_down(pool: ProbedFleet) -> None:
    pool.nodes[R].lag_s = 1e6
    began_s = pool.clock.at_s = 52.0
    evidence(pool)
    assert pool.clock.at_s - began_s == pytest.approx(SAMPLING_LIMIT_S, abs=2 * SAMPLING_POLL_S)
    began_s = pool.clock.at_s
    pool.nodes[R].link = "down"
    evidence(pool)
    assert pool.clock.at_s - began_s == pytest.approx(SAMPLING_S, abs=2 * SAMPLING_POLL_S)


def test_write_rate_is_zero_when_master_offset_decreases(pool: ProbedFleet) -> None:
    looks = iter([5000, 100, 100, 100, 100, 100, 100, 100])
    node = pool.nodes[OM]

    def answer(command: Sequence[object]) -> Any:
        return f"role:master\r\nmaster_repl_offset:{next(looks)}" if command[0] == "INFO" else node(command)

    pool.servers[OM] = answer
    pool.nodes[R].lag_s = pool.nodes[S].lag_s = 1e6
    pool.nodes[R].link = pool.nodes[S].link = "down"
    assert evidence(pool, moving_soon=False).write_rate_bytes_s == 0


@pytest.mark.parametrize("master", [unreachable(OM), replica_node(OM)], ids=["cannot be queried", "is none"])
def test_offset_sampling_is_skipped_without_master(pool: ProbedFleet, master: NodeView) -> None:
    found = evidence(pool, seen_with(master), moving_soon=False)
    assert (found.later, found.write_rate_bytes_s) == ({}, None)
    assert pool.clock.at_s == 50.0


def test_write_rate_is_unknown_when_master_becomes_unreachable(pool: ProbedFleet) -> None:
    pool.servers[OM] = None
    found = evidence(pool, moving_soon=False)
    assert found.later.keys() == {R, S}
    assert found.write_rate_bytes_s is None


# ---- configuration files ---------------------------------------------------------------------------------------------


def test_flushconfig_probe_reports_error_per_sentinel(pool: ProbedFleet) -> None:
    pool.servers[L1] = lambda _command: ReplyError(str(L1), "ERR", "Failed to save config file: Permission denied")
    pool.servers[L2] = None
    assert save_sentinel_configs(pool, snapshot()) == {
        L0: "",
        L1: "ERR Failed to save config file: Permission denied",
        L2: "Connection refused",
    }


def test_config_rewrite_probe_reports_error_per_node(pool: ProbedFleet) -> None:
    pool.nodes[R].rewrite = ReplyError(str(R), "ERR", "The server is running without a config file")
    assert save_role(pool, [OM, R]) == {OM: "", R: "ERR The server is running without a config file"}
    assert pool.asked(S) == 0
