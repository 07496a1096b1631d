# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a replica can take over from the master: one comparison of data, users, replication, modules and settings."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import CheckContext
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import CHECKS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.replica_difference import Weight
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.takeover.replica_comparison import (
    ReplicaComparison,
    compare,
    foresee_failback,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.profile import profile_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind, RefusedError, ReplyError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.notes import warnings_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView, Snapshot
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.decide import decide
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.ranking import equally_suited
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.access import node_check
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.eligibility import assess_replicas
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.parse import read_run
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.render import render
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.checks import check_lines
from unit.builders import NAME, OM, R, S, master_entry, master_node, replica_entry, replica_node, snapshot
from unit.report_runs import SWITCHED
from unit.situations import Case, before, unreachable, views

SLIGHT, HARMFUL, CRITICAL, LOSS = Weight

DEFAULT_USER = "user default on nopass ~* &* +@all"

APP = "id=9 addr=x name= age=1 flags=N capa= db=0 sub=0 user=app\n"

NEWER: dict[str, Any] = {"version": (8, 0, 2), "compatible_version": (8, 0, 2)}

DENIED = ReplyError("x", "NOPERM", "no")

Node = Mapping[str, Any]


def told(
    node: NodeView,
    settings: Mapping[str, str] | None = None,
    users: Sequence[str] | ReplyError = (),
    modules: Mapping[str, int] | None = None,
    clients: str = "",
    ran: Sequence[str] = (),
    **changes: Any,
) -> NodeView:
    """A node with the profile that these replies make."""
    replies = [
        [word for pair in {"port": "6379", **(settings or {})}.items() for word in pair],
        1,
        clients,
        "".join(f"cmdstat_{name}:calls=1,usec=1\r\n" for name in ran),
    ]
    loaded = [["name", name, "ver", number] for name, number in (modules or {}).items()]
    profile = profile_of(replies, loaded, None if isinstance(users, ReplyError) else [DEFAULT_USER, *users])
    return replace(node, profile=profile, **changes)


def deployment(master: Node, first: Node, second: Node | None = None, **changes: Any) -> Snapshot:
    others = [told(replica_node(R), **first), told(replica_node(S), **(first if second is None else second))]
    return snapshot(nodes=[told(master_node(), **master), *others], **changes)


def compared(master: Node, replica: Node) -> ReplicaComparison:
    return compare(deployment(master, replica), R)


def weights(master: Node, replica: Node) -> list[Weight]:
    return [it.weight for it in compared(master, replica).differences]


WITH_USER: Node = {"users": ["user app on #a"], "clients": APP, "settings": {"hz": "10", "appendonly": "yes"}}

WITHOUT_USER: Node = {**WITH_USER, "users": []}


def context(master: Node, first: Node, second: Node) -> CheckContext:
    return before(
        nodes=[told(master_node(), **master), told(replica_node(R), **first), told(replica_node(S), **second)]
    )


def cases(name: str, alike: str, master: Node, replica: Node, differs: str, remedy: str) -> Iterator[Case]:
    """No replica differs, one does, and the only one that may be promoted does."""
    detail = f"{R} differs from the master in {differs}"
    never = {**master, "replication": replica_node(S, link={"priority": 0}).replication}
    override = f"To move anyway, add {name} to waivers."
    if name == "takeover_data":
        override = "Only if these data do not matter, set accept_loss to true."
    yield Case("alike", name, context(master, master, master), "ok", (alike,))
    proviso = "If you are rolling out this change, finish the rollout. Otherwise: "
    advice = proviso + remedy if name in ("takeover_users", "takeover_settings") else remedy
    yield Case("another will do", name, context(master, replica, master), "warning", (detail,), advice)
    yield Case("none will do", name, context(master, replica, never), "critical", (detail,), f"{remedy} {override}")


CASES = [
    *cases(
        "takeover_data",
        "no difference was found between the data of the compared replicas and the master",
        {"info": {"db0": "keys=5"}},
        {"info": {"db0": "keys=3"}},
        "keys (master: 5, replica: 3): the replica has fewer keys at the same offset, and what it lacks would be lost",
        f"Check the log of {R}. Then force a full sync: stop the replica, remove its data files, start it as a replica.",
    ),
    *cases(
        "takeover_users",
        "no difference was found between the ACL users of the compared replicas and the master",
        {"users": ["user app on #a"], "clients": APP},
        {},
        "user app (master: on, replica: missing): that user could not log in, and has connections to the master now",
        f"On {R}: ACL SETUSER app reset, followed by the rules that ACL LIST shows for that user on the master."
        " Then send ACL SAVE. Only if that says the node has no ACL file, CONFIG REWRITE.",
    ),
    *cases(
        "takeover_replication",
        "no setting was found that would keep the master from following a replica after a switchover",
        {"settings": {"port": "6379", "tls-port": "6380", "tls-replication": "no"}},
        {"settings": {"port": "6380", "tls-port": "6379", "tls-replication": "yes"}},
        "tls-replication (master: no, replica: yes): the old master could not follow this replica, whose port 6379 speaks only TLS",
        f"On {OM}: CONFIG SET tls-replication yes, and CONFIG REWRITE.",
    ),
    *cases(
        "takeover_modules",
        "no relevant difference was found between the modules of the compared replicas and the master",
        {"modules": {"bf": 2}, "ran": ["BF.ADD"]},
        {},
        "module bf (master: version 2, replica: missing): the module's commands would be unknown, and the master has run some",
        f"Load the same modules on {R} as on the master (loadmodule).",
    ),
    *cases(
        "takeover_settings",
        "no relevant difference was found between the settings of the compared replicas and the master",
        {"settings": {"maxclients": "500"}, "info": {"connected_clients": "200"}},
        {"settings": {"maxclients": "100"}},
        "maxclients (master: 500, replica: 100): fewer clients could connect, and the master has 200 connections",
        f"On {R}: CONFIG SET maxclients 500, and CONFIG REWRITE.",
    ),
    Case(
        "not permitted",
        "takeover_users",
        context({"users": DENIED}, {}, {}),
        "ok",
        ("not known: not all users were compared, because ACL LIST is refused (docs/reference/permissions.md)",),
    ),
    Case(
        "no replica answers",
        "takeover_data",
        before(nodes=[told(master_node()), unreachable(R), unreachable(S)]),
        "ok",
        ("not known: no replica could be compared with the master",),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_takeover_checks_report_differences_between_replica_and_master(case: Case) -> None:
    case.verify()


@pytest.mark.parametrize(
    ("name", "master", "replica", "within", "between"),
    [
        ("dir", "/a", "/b", None, None),
        ("port", "6379", "6380", None, None),
        ("slave-priority", "1", "2", None, None),
        ("requirepass", "a", "b", None, None),
        ("save", "900 1", "3600 1", None, None),
        ("notify-keyspace-events", "xE", "Ex", None, None),
        ("min-replicas-to-write", "2000000001", "1", None, None),
        ("save", "900 1", "", HARMFUL, HARMFUL),
        ("tls-port", "6380", "0", HARMFUL, HARMFUL),
        ("appendonly", "yes", "no", CRITICAL, CRITICAL),
        ("appendonly", "no", "yes", SLIGHT, SLIGHT),
        ("appendfsync", "always", "no", SLIGHT, SLIGHT),
        ("maxmemory", "0", "1000", HARMFUL, HARMFUL),
        ("maxmemory", "1000", "0", SLIGHT, SLIGHT),
        ("maxmemory-clients", "0", "10%", HARMFUL, HARMFUL),
        ("maxmemory-policy", "noeviction", "allkeys-lru", HARMFUL, HARMFUL),
        ("notify-keyspace-events", "xE", "AE", SLIGHT, SLIGHT),
        ("notify-keyspace-events", "AE", "xE", HARMFUL, HARMFUL),
        ("protected-mode", "no", "yes", HARMFUL, HARMFUL),
        ("lazyfree-lazy-expire", "no", "yes", SLIGHT, None),
        ("of-tomorrow", "1", "2", SLIGHT, None),
    ],
)
def test_severity_of_differing_setting_depends_on_setting_and_server_versions(
    name: str, master: str, replica: str, within: Weight | None, between: Weight | None
) -> None:
    ours, theirs = {"settings": {name: master}}, {"settings": {name: replica}}
    assert weights(ours, theirs) == ([within] if within else [])
    assert weights(ours, {**theirs, **NEWER}) == ([between] if between else [])


@pytest.mark.parametrize(
    ("name", "master", "replica", "info"),
    [
        ("maxclients", "10000", "100", {"connected_clients": "99", "connected_slaves": "2"}),
        ("client-query-buffer-limit", "9000000", "2000000", {"client_recent_max_input_buffer": "3000000"}),
        ("maxmemory-policy", "noeviction", "allkeys-lru", {"used_memory": "950"}),
    ],
)
def test_replica_limit_below_current_master_usage_is_critical(
    name: str, master: str, replica: str, info: dict[str, str]
) -> None:
    theirs = {"settings": {name: replica}, "config": {"maxmemory": "1000"}}
    assert weights({"settings": {name: master}}, theirs) == [HARMFUL]
    assert weights({"settings": {name: master}, "info": info}, theirs) == [CRITICAL]


@pytest.mark.parametrize(
    ("name", "master", "replica", "remedy"),
    [
        ("appendonly", "yes", "no", f"On {R}: CONFIG SET appendonly yes,"),
        ("appendonly", "no", "yes", f"On {OM}: CONFIG SET appendonly yes,"),
        ("save", "", "60 1", f"On {OM}: CONFIG SET save '60 1',"),
        ("maxmemory", "10", "20", f"On {OM}: CONFIG SET maxmemory 20,"),
        ("masterauth", "", "secret", f"On {OM}: CONFIG SET masterauth <the replica's value>,"),
        ("masterauth", "former", "secret", "Either value may be wrong."),
        ("databases", "16", "32", f"Put databases 32 into the configuration file of {OM}; restart it only once"),
        ("hz", "10", "50", f"On {R}: CONFIG SET hz 10,"),
    ],
)
def test_remedy_for_differing_setting_never_reduces_persistence_or_limits(
    name: str, master: str, replica: str, remedy: str
) -> None:
    (difference,) = compared({"settings": {name: master}}, {"settings": {name: replica}}).differences
    assert difference.remedy.startswith(remedy)


def test_aliased_setting_is_reported_once_under_name_known_to_replica() -> None:
    old = {"version": (6, 2, 6), "compatible_version": (6, 2, 6)}
    ours, theirs = ({"settings": {"lua-time-limit": it, "busy-reply-threshold": it}} for it in ("1", "2"))
    (difference,) = compared(ours, {**theirs, **old}).differences
    assert "CONFIG SET lua-time-limit 1," in difference.remedy


@pytest.mark.parametrize("name", ["masterauth", "primaryauth", "tls-key-file-pass", "ldap.servers", "x.token"])
def test_secret_setting_values_are_hidden_in_differences(name: str) -> None:
    seen = deployment({"settings": {name: "first-secret"}}, {"settings": {name: "second-secret"}})
    (difference,) = compare(seen, R).differences
    assert (difference.master, difference.replica) == ("a hidden value", "another")
    assert "-secret" not in repr((seen, difference, [node.profile.settings for node in seen.nodes if node.profile]))
    assert "\0" not in "".join(map(str, difference))


def test_unsafe_setting_value_is_sanitized_truncated_and_omitted_from_remedy() -> None:
    (difference,) = compared(
        {"settings": {"tls-ciphers": "\x1b[2J'; " + "x" * 500}}, {"settings": {"tls-ciphers": ""}}
    ).differences
    assert difference.master.startswith("?[2J")
    assert len(difference.master) < 130
    assert "tls-ciphers <the master's value>" in difference.remedy


@pytest.mark.parametrize(
    ("master", "replica", "weight"),
    [
        ("on #a ~* +@all", None, CRITICAL),
        ("on #a ~* +@all", "off #a ~* +@all", CRITICAL),
        ("off #a ~* +@all", None, None),
        (None, "on #a ~* +@all", SLIGHT),
        ("on #a", "on #b", CRITICAL),
        ("on #a #b", "on #a", CRITICAL),
        ("on #a #b", "on #b #a", None),
        ("on #a", "on #a #b", SLIGHT),
        ("on nopass", "on #a", CRITICAL),
        ("on #a", "on nopass", SLIGHT),
        ("on #a ~a:* ~b:*", "on #a ~b:* ~a:*", None),
        ("on #a ~a:* ~b:*", "on #a ~a:*", CRITICAL),
        ("on #a %R~a:b:*", "on #a ~a:*", SLIGHT),
        ("on #a ~a:*", "on #a %R~a:*", CRITICAL),
        ("on #a &news", "on #a resetchannels", CRITICAL),
        ("on #a -@all +get +set", "on #a sanitize-payload -@all +set +get", None),
        ("on #a -@all +@read -keys +info -flushdb", "on #a -@all +@read -flushdb -keys +info", None),
        ("on #a +@all -acl +acl|log +acl|cat -keys", "on #a +@all -keys -acl +acl|cat +acl|log", None),
        ("on #a -@all +config -config|set", "on #a -@all -config|set +config", SLIGHT),
        ("on #a -@all -config|set +config", "on #a -@all +config -config|set", CRITICAL),
        ("on #a -@all +@read +info -keys", "on #a -@all +@read -keys +set +info", SLIGHT),
        ("on #a (~a:* -@all +@read -keys +set)", "on #a (~a:* -@all +@read +set -keys)", None),
        ("on #a -@all +get +set", "on #a -@all +get", CRITICAL),
        ("on #a -@all +get", "on #a -@all +get +set", SLIGHT),
        ("on #a -@all +get", "on #a +@all", SLIGHT),
        ("on #a +@all -keys", "on #a +@all", SLIGHT),
        ("on #a +@all", "on #a +@all -keys", CRITICAL),
        ("on #a +@all -@write +set", "on #a +@all +set -@write", CRITICAL),
        ("on #a -@all (~a:* resetchannels +get)", "on #a -@all", CRITICAL),
        ("on #a -@all", "on #a -@all (~a:* resetchannels +get)", SLIGHT),
    ],
)
def test_acl_difference_is_critical_if_a_user_would_lose_access(
    master: str | None, replica: str | None, weight: Weight | None
) -> None:
    ours, theirs = ({"users": [f"user app {it} ~k"] if it else []} for it in (master, replica))
    assert weights({**ours, "clients": APP}, theirs) == ([weight] if weight else [])
    assert weights(ours, theirs) == ([weight] if weight else [])


@pytest.mark.parametrize(
    "client",
    [
        "id=1 name= flags=N db=0 user=app",
        "id=9 name= flags=S db=0 user=app",
        "id=9 name=sentinel-0123abcd-cmd flags=N db=0 user=app",
        "id=9 name=redis_ha.sentinel:failover flags=N db=0 user=app",
    ],
)
def test_own_replica_and_sentinel_connections_are_not_called_connections_of_a_user(client: str) -> None:
    (difference,) = compared({"users": ["user app on #a ~*"], "clients": client}, {}).differences
    assert difference.consequence == "that user could not log in"


def test_acl_channel_difference_across_versions_matters_only_for_subscribers() -> None:
    ours, theirs = {"users": ["user app on #a &*"]}, {"users": ["user app on #a resetchannels"], **NEWER}
    assert weights({**ours, "clients": APP}, theirs) == []
    assert weights({**ours, "clients": APP.replace("flags=N", "flags=P")}, theirs) == [CRITICAL]


def test_requirepass_is_compared_when_acl_list_is_denied() -> None:
    ours, theirs = ({"users": DENIED, "settings": {"requirepass": it}} for it in ("a", "b"))
    found = compared(ours, theirs)
    assert [it.setting for it in found.differences] == ["requirepass of user default"]
    assert [check for check, _why in found.unread] == ["takeover_users"]


@pytest.mark.parametrize(
    ("master", "replica", "weight"),
    [
        ({"modules": {"ReJSON": 1}}, {}, HARMFUL),
        ({"modules": {"ReJSON": 1}, "ran": ["JSON.SET"]}, {}, CRITICAL),
        ({"modules": {"own": 1}, "ran": ["own.do"]}, NEWER, CRITICAL),
        ({"modules": {"ReJSON": 1}, "ran": ["json.set"]}, {"modules": {"json": 2}, **NEWER}, None),
        ({"modules": {"bf": 1}}, {"modules": {"bf": 2}}, SLIGHT),
        ({"modules": {"bf": 1}}, {"modules": {"bf": 2}, **NEWER}, None),
        ({}, {"modules": {"bf": 1}}, SLIGHT),
        ({}, {"modules": {"vectorset": 1}, **NEWER}, None),
        ({"modules": {"vectorset": 1}, "ran": ["vadd"], **NEWER}, {}, CRITICAL),
    ],
)
def test_module_missing_on_replica_is_critical_if_used_on_master(
    master: Node, replica: Node, weight: Weight | None
) -> None:
    assert weights(master, replica) == ([weight] if weight else [])


@pytest.mark.parametrize(
    ("keys", "behind_bytes", "info", "setting", "weight"),
    [
        (100, 0, {"evicted_keys": "5"}, "replica-ignore-maxmemory", None),
        (90, 500, {}, "", None),
        (90, 500, {"evicted_keys": "5"}, "", None),
        (90, 500, {"evicted_keys": "5"}, "replica-ignore-maxmemory", LOSS),
        (99, 0, {}, "", LOSS),
        (100, 0, {"unexpected_error_replies": "0"}, "", None),
        (100, 0, {"unexpected_error_replies": "3"}, "", LOSS),
        (110, 500, {}, "replica-read-only", None),
        (200, 500, {}, "replica-read-only", CRITICAL),
        (200, 500, {}, "", None),
    ],
)
def test_key_count_difference_is_reported_unless_explained_by_lag(
    keys: int, behind_bytes: int, info: dict[str, str], setting: str, weight: Weight | None
) -> None:
    settings = {setting: "no"} if setting else {}
    link = replica_node(R, link={"applied_offset": 1000 - behind_bytes}).replication
    replica = {"settings": settings, "info": {"db0": f"keys={keys},expires=0", **info}, "replication": link}
    assert weights({"settings": settings, "info": {"db0": "keys=100"}}, replica) == ([weight] if weight else [])


def test_plan_skips_and_deprioritizes_replica_lacking_connected_acl_user() -> None:
    plan = decide(deployment(WITH_USER, WITHOUT_USER, WITH_USER), Request(NAME))
    assert (plan.new_master, plan.other_candidates, [it.address for it in plan.priority_overrides]) == (S, (), [R])


@pytest.mark.parametrize("strategy", ["coordinated", "plain"])
def test_unfenced_strategies_also_deprioritize_replica_lacking_acl_user(strategy: str) -> None:
    """S lags, so the module does not consider it. Sentinel still could."""
    link = replica_node(S, link={"applied_offset": 1}).replication
    seen = deployment(WITH_USER, WITH_USER, {**WITHOUT_USER, "replication": link})
    seen = replace(seen, sentinels=tuple(replace(view, coordinated=True) for view in seen.sentinels))
    plan = decide(seen, Request(NAME, strategy=strategy, accept_loss=strategy == "plain", max_lag_bytes=10))
    assert (plan.new_master, [it.address for it in plan.priority_overrides]) == (R, [S])


def test_replica_needing_waiver_is_chosen_only_as_last_resort() -> None:
    request = Request(NAME, waivers=("takeover_users",))
    assert decide(deployment(WITH_USER, WITHOUT_USER, WITH_USER), request).lagging == (R,)
    plan = decide(deployment(WITH_USER, WITHOUT_USER), request)
    assert (plan.new_master, plan.other_candidates) == (R, (S,))
    assert any("user app" in note for note in plan.notes)


def test_minor_setting_difference_only_breaks_ties_between_replicas() -> None:
    tuned = {**WITH_USER, "settings": {"hz": "50", "appendonly": "yes"}}
    assert equally_suited(deployment(WITH_USER, tuned, WITH_USER), Request(NAME)) == (S, R)
    preferred = {**tuned, "replication": replica_node(R, link={"priority": 1}).replication}
    assert decide(deployment(WITH_USER, preferred, WITH_USER), Request(NAME)).new_master == R


def test_replica_with_differences_ranks_above_unreachable_replica() -> None:
    seen = deployment(WITH_USER, {**WITH_USER, "settings": {"appendfsync": "no"}})
    assert equally_suited(replace(seen, nodes=(*seen.nodes[:2], unreachable(S))), Request(NAME))[0] == R


def test_comparison_is_skipped_when_master_is_down() -> None:
    down = views(master=master_entry(flags=frozenset({"master", "s_down", "o_down"})))
    assert compare(deployment(WITH_USER, WITHOUT_USER, sentinels=down), R) == ReplicaComparison(R)


def test_pre_check_and_switchover_fail_on_same_single_waivable_check() -> None:
    master = {**WITH_USER, "modules": {"bf": 1}, "ran": ["bf.add"]}
    seen = deployment(master, WITHOUT_USER, WITH_USER)
    with pytest.raises(RefusedError) as refused:
        decide(seen, Request(NAME))
    checks = examine(CheckContext(seen), "before")
    assert [it.name for it in checks if it.status == "critical"] == [refused.value.code] == ["takeover_modules"]
    assert {it.name for it in checks} <= set(CHECKS)
    assert decide(seen, Request(NAME, waivers=("takeover_modules",))).new_master == S


def test_the_pre_check_and_the_report_show_a_table() -> None:
    seen = deployment({"settings": {"timeout": "0"}}, {"settings": {"timeout": "60"}}, {"settings": {"timeout": "0"}})
    checks = [it.as_row() for it in examine(CheckContext(seen), "before")]
    assert check_lines(checks)[:3] == [
        f"warning  takeover_settings: {R} differs from the master",
        "         setting  master  replica  consequence",
        "         timeout  0       60       idle clients would be disconnected sooner",
    ]
    pages = render(read_run(SWITCHED, {"checks": checks}, None), made_at="now")
    assert "| timeout | 0 | 60 | idle clients would be disconnected sooner |" in pages.markdown
    assert '<td>timeout</td><td data-label="Master">0</td><td data-label="Replica">60</td>' in pages.html


@pytest.mark.parametrize(("ran", "status"), [((), "ok"), (("FT.CREATE",), "warning")])
def test_redisearch_gets_a_warning_if_it_is_in_use(ran: Sequence[str], status: str) -> None:
    master = replace(told(master_node(), ran=ran), modules=("search",))
    checks = examine(CheckContext(snapshot(nodes=[master, replica_node(R), replica_node(S)])), "before")
    assert [it.status for it in checks if it.name == "modules"] == [status]


@pytest.mark.parametrize(("flags", "eligible"), [("", True), ("s_down", False), ("s_down o_down", True)])
def test_replica_with_stale_info_is_ineligible_while_master_is_only_sdown(flags: str, eligible: bool) -> None:
    master = master_entry(flags=frozenset({"master", *flags.split()}))
    seen = snapshot(views(master=master, replicas=(replica_entry(R, info_age_ms=7000),)))
    assert assess_replicas(seen, 1000)[0].eligible is eligible


def test_protected_mode_error_suggests_disabling_protected_mode() -> None:
    error = "DENIED Redis is running in protected mode because protected mode is enabled and no password is set"
    for code in ("unreachable", "error_reply", "auth"):
        assert "protected-mode no" in node_check(snapshot(), NodeView(OM, error, code, ErrorKind.PROTECTED_MODE)).remedy


def test_config_rewrite_permission_is_not_needed_with_rewrite_config_false() -> None:
    refuses = {"refused": {"CONFIG REWRITE": "NOPERM no"}}
    seen = deployment(refuses, refuses)
    with pytest.raises(RefusedError, match="CONFIG REWRITE"):
        decide(seen, Request(NAME))
    assert "rewrite" not in " ".join(decide(seen, Request(NAME, rewrite_config=False)).as_result()["steps"])


ANNOUNCES = {"replica-announce-ip": R.host}


@pytest.mark.parametrize(
    ("master", "replica", "setting"),
    [
        ({}, ANNOUNCES, "replica-announce-ip"),
        ({"bind-source-addr": "", "bind": OM.host}, ANNOUNCES, "replica-announce-ip"),
        ({"bind-source-addr": "192.0.2.1"}, {}, "replica-announce-ip"),
        ({"bind": f"192.0.2.1 {OM.host}"}, {}, "replica-announce-ip"),
        ({"replica-announce-ip": "192.0.2.1"}, ANNOUNCES, "replica-announce-ip"),
        ({"port": "7000"}, {}, "replica-announce-port"),
        ({"replica-announce-port": "7000"}, {}, "replica-announce-port"),
        ({"replica-announce-ip": OM.host}, ANNOUNCES, None),
        ({"replica-announce-ip": "redis-0.example"}, ANNOUNCES, None),
        ({"bind-source-addr": OM.host}, ANNOUNCES, None),
        ({"bind": f"127.0.0.1 {OM.host}"}, {}, None),
        ({"bind": "* -::*"}, {}, None),
        ({"port": "7000", "replica-announce-port": "6379"}, {}, None),
    ],
)
def test_settings_that_would_make_sentinel_list_old_master_twice_are_reported(
    master: dict[str, str], replica: dict[str, str], setting: str | None
) -> None:
    found = compared({"settings": master}, {"settings": replica}).differences
    assert [(it.setting, it.weight) for it in found] == ([(setting, SLIGHT)] if setting else [])


def test_replica_announce_ip_equal_to_source_address_is_not_reported() -> None:
    def link(host: str) -> Node:
        return {"clients": f"id=7 addr={host}:40000 name= flags=S db=0 user=default\n"}

    assert weights(link(R.host), {"settings": ANNOUNCES}) == []
    assert weights(link("172.17.0.1"), {"settings": ANNOUNCES}) == [SLIGHT]


def test_the_default_backlogs_of_redis_and_valkey_are_no_difference() -> None:
    small, large = ({"settings": {"repl-backlog-size": size}} for size in ("1048576", "10485760"))
    valkey = {"product": "valkey", "version": (8, 1, 1)}
    assert weights(small, {**large, **valkey}) == weights({**large, **valkey}, small) == []
    assert weights(small, large) == weights(large, {**small, **valkey}) == [SLIGHT]


@pytest.mark.parametrize(("ahead_ms", "expires", "loses"), [(5001, 5, True), (600_000, 0, False), (-600_000, 5, False)])
def test_replica_with_clock_skew_is_skipped_unless_named_as_target(ahead_ms: int, expires: int, loses: bool) -> None:
    on_time: Node = {"clock_offset_ms": (0, 1), "info": {"db0": f"keys=5,expires={expires},avg_ttl=0"}}
    seen = deployment(on_time, {**on_time, "clock_offset_ms": (ahead_ms, ahead_ms + 1)}, on_time)
    chosen, named = decide(seen, Request(NAME)), decide(seen, Request(NAME, target=R))
    assert (chosen.new_master, chosen.known_loss(S), warnings_of(chosen.as_result())) == (S, "", [])
    assert (named.new_master, bool(named.known_loss(R)), bool(warnings_of(named.as_result()))) == (R, loses, loses)


@pytest.mark.parametrize(("ahead_ms", "expires", "weight"), [(5001, 5, HARMFUL), (5002, 5, LOSS), (5002, 0, SLIGHT)])
def test_clock_more_than_5_s_ahead_needs_accept_loss_if_keys_have_a_ttl(
    ahead_ms: int, expires: int, weight: Weight
) -> None:
    on_time: Node = {"clock_offset_ms": (0, 1), "info": {"db0": f"keys=5,expires={expires},avg_ttl=0"}}
    found = compared(on_time, {**on_time, "clock_offset_ms": (ahead_ms, ahead_ms + 1)})
    assert [it.weight for it in found.differences] == [weight]
    assert [it.name for it in found.obstacles(["takeover_data", "clocks"])] == ["takeover_data"] * (weight == LOSS)
    assert found.obstacles(accept_loss=True) == []


def saving(appendonly: str, save: str) -> Node:
    return {"settings": {"appendonly": appendonly, "save": save}}


@pytest.mark.parametrize(
    ("master", "replica", "weight"),
    [
        (saving("yes", ""), saving("no", ""), CRITICAL),
        (saving("no", "60 1"), saving("no", ""), CRITICAL),
        (saving("yes", "60 1"), saving("no", "60 1"), CRITICAL),
        (saving("yes", "60 1"), saving("yes", ""), SLIGHT),
        (saving("no", ""), saving("yes", ""), SLIGHT),
    ],
)
def test_less_persistence_is_critical_unless_the_replica_has_an_append_only_file(
    master: Node, replica: Node, weight: Weight
) -> None:
    assert weights(master, replica) == [weight]


@pytest.mark.parametrize(
    ("client", "weight"),
    [
        ("addr=10.0.0.9:5000 laddr=10.0.0.1:6380", CRITICAL),
        ("addr=10.0.0.9:5000 laddr=10.0.0.1:6379", HARMFUL),
        ("addr=127.0.0.1:5000 laddr=127.0.0.1:6380", HARMFUL),
        ("addr=10.0.0.9:5000", HARMFUL),
    ],
)
def test_missing_port_is_critical_if_a_client_of_another_host_uses_it(client: str, weight: Weight) -> None:
    master = {"settings": {"tls-port": "6380"}, "clients": APP.replace("addr=x", client)}
    assert weights(master, {"settings": {"tls-port": "0"}}) == [weight]


@pytest.mark.parametrize(
    ("old", "new", "waivers", "loss"),
    [
        (WITH_USER, WITH_USER, (), ""),
        (WITH_USER, WITHOUT_USER, (), ""),
        (WITHOUT_USER, WITH_USER, ("takeover_users",), ""),
        (saving("no", ""), saving("yes", ""), ("takeover_settings",), ""),
        ({"settings": {"hz": "50"}}, {"settings": {"hz": "10"}}, (), ""),
        ({"info": {"unexpected_error_replies": "2"}}, {}, (), "skipped commands"),
        ({}, {"info": {"unexpected_error_replies": "2"}}, (), ""),
        (
            {"clock_offset_ms": (9000, 9001), "info": {"db0": "keys=1,expires=1"}},
            {"clock_offset_ms": (0, 1)},
            (),
            "clock",
        ),
    ],
)
def test_failback_waives_what_the_old_master_lacked_already_and_never_accepts_loss(
    old: Node, new: Node, waivers: tuple[str, ...], loss: str
) -> None:
    needs = foresee_failback(deployment(old, new), OM, R)
    assert (needs.waivers, bool(needs.obstacle)) == (waivers, bool(loss))
    assert loss in needs.obstacle


def test_too_small_maxmemory_is_seen_without_config_get() -> None:
    seen = deployment({"info": {"used_memory": "5000"}}, {"config": {}, "info": {"maxmemory": "1000"}})
    assert {it.own_reasons[0][0] for it in assess_replicas(seen, 0)} == {"target_too_small"}


@pytest.mark.parametrize(
    ("master", "replica", "ran", "loses"),
    [
        ((7, 0, 15), (6, 0, 16), [], True),
        ((7, 0, 15), (6, 2, 6), ["set", "lmove", "hincrbyfloat"], False),
        ((6, 2, 6), (6, 0, 16), ["set"], False),
        ((6, 2, 6), (6, 0, 16), ["lmove"], True),
        ((8, 2, 3), (7, 4, 7), ["set"], False),
        ((8, 2, 3), (7, 4, 7), ["hincrbyfloat"], True),
        ((8, 0, 3), (7, 4, 7), ["hincrbyfloat"], False),
        ((8, 0, 4), (7, 4, 7), ["hincrbyfloat"], True),
        ((8, 2, 3), (8, 0, 2), ["hincrbyfloat"], False),
    ],
)
def test_older_replica_version_warns_and_counts_as_loss_if_writes_are_unsupported(
    master: tuple[int, ...], replica: tuple[int, ...], ran: list[str], loses: bool
) -> None:
    seen = deployment({"version": master, "ran": ran}, {"version": replica})
    assert bool(compare(seen, R).obstacles(waivers=["takeover_data"])) == loses
    assert len(warnings_of(decide(seen, Request(NAME, accept_loss=loses)).as_result())) == 1


ROLE = "role app ~app:* resetchannels alldbs -@all +@read"
HOLDER = "user app on nopass resetchannels alldbs -@all role=app"


@pytest.mark.parametrize(
    ("lines", "found"),
    [
        ([ROLE, HOLDER], []),
        ([HOLDER, ROLE, "role spare ~* resetchannels -@all"], []),
        ([ROLE.replace("+@read", "+get"), HOLDER], [("role app", HARMFUL)]),
        ([HOLDER.removesuffix(" role=app")], [("rules of user app", CRITICAL)]),
        ([ROLE], [("user app", CRITICAL)]),
    ],
)
def test_acl_roles_are_compared_apart_from_users(lines: list[str], found: list[tuple[str, Weight]]) -> None:
    differences = compared({"users": [ROLE, HOLDER], "clients": APP}, {"users": lines}).differences
    assert [(it.setting, it.weight) for it in differences] == found
    assert set(told(master_node(), users=[ROLE]).profile.users) == {"default"}
