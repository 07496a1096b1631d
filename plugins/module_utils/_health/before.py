# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What ``health_check`` checks of the nodes before the master is moved: situation -> named checks.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from .._checks.access import FOR_COORDINATED, access_check, by_certificate, failed_logins, sentinel_user_check
from .._checks.commands import (
    OLD_MASTER_COMMANDS,
    PAUSE_COMMANDS,
    RENAMED_REMEDY,
    SETTING_COMMANDS,
    is_out_of_memory,
    out_of_memory,
)
from .._checks.eligibility import REPLICA_REMEDIES, Eligibility, assess_replicas, evicts_less, skipped_writes
from .._checks.master import check_last_copies, check_master_node
from .._checks.min_replicas import good_replicas, refuses_writes, too_few_after, wanted_replicas, would_refuse_writes
from .._checks.names import TAKEOVER_CHECKS
from .._checks.replicas import check_hidden_replicas, check_replicas_exist
from .._checks.result import CRITICAL, OK, WARNING, Check
from .._model.address import Address
from .._model.errors import RefusedError
from .._model.identity import own_nodes
from .._model.replies import NEVER_MS
from .._model.request import COORDINATED, Request
from .._model.snapshot import NodeView, Snapshot, once_per_snapshot
from .._plan.decide import decide
from .._plan.plan import MOVE, Plan
from .context import UNKNOWN, CheckContext, counted, listed, named
from .sentinels import replica_entries

LEAST_DOWN_AFTER_MS = 2_000
"""Writes may stand still for half of ``down-after-milliseconds``. Below this value, that is less than the default ``catch_up_timeout`` of 1 s."""

CLOCKS_APART_MS = 1_000
"""Clocks that differ by this much get a warning. Most applications give the life of a key in whole seconds."""

RECONNECT_S = 2.0
"""How long Sentinel takes to lead one replica, or as many at once as parallel-syncs allows, to the new master."""

HARMLESS_MODULES = frozenset(
    {"vectorset", "lua", "rejson", "json", "bf", "search", "searchlight", "timeseries", "ldap"}
)
"""Modules, in lower case, that do not write while writes are paused. ``vectorset`` does after ``VADD``, and then another fence is used."""

SEARCH_MODULES = frozenset({"search", "searchlight"})
"""RediSearch drops an index that is ``TEMPORARY`` from a timer (``IndexSpec_TimedOutProc``). Valkey's module of the same name has no such index."""


def check_master_role(s: CheckContext) -> list[Check]:
    """``master_role``: the master is the only node that says that it is a master, lacks no data of another node, and is fit to be demoted."""
    return named("master_role", check_last_copies(s.snapshot) or check_master_node(s.snapshot))


EXPLAINED_BY = {
    "masterauth_missing": "replication_login",
    "node_not_permitted": "node_permissions",
    "command_unavailable": "node_permissions",
    "node_out_of_memory": "node_permissions",
    "min_replicas": "min_replicas",
    "no_suitable_replica": "fit_replicas",
    "no_replica": "fit_replicas",
}
"""Reason to refuse a move -> the check that says more about it."""


def planned(s: CheckContext) -> Plan | RefusedError:
    """What the failover module would do if it were asked to move this master, without further wishes."""
    request = Request(
        s.snapshot.master_name, min_sentinels=s.thresholds.min_sentinels, max_lag_bytes=s.thresholds.max_lag_bytes
    )
    try:
        return decide(s.snapshot, request)
    except RefusedError as refused:
        return refused


def _says(detail: str, reason: str) -> bool:
    """Whether a check already says what a reason says: in the same words, or with the same server and the same error."""
    server, _colon, error = reason.removeprefix("node ").partition(": ")
    return reason in detail or (reason.startswith("node ") and server in detail and error in detail)


def check_move(s: CheckContext, others: Iterable[Check]) -> list[Check]:
    """``move_possible``: the failover module would move this master. The check decides by the same list as the move itself.

    Return no check if other checks have failed for the same reasons.
    """
    found = planned(s)
    if isinstance(found, Plan):
        if found.action != MOVE:
            return [Check("move_possible", OK, f"the module would {found.action} first: {'; '.join(found.notes)}")]
        return [Check("move_possible", OK, f"the module would move it to {found.new_master}, {found.strategy}")]
    said = [check.detail for check in others if check.status == CRITICAL]
    # ``no_lossless_way`` is only a consequence of the other reasons.
    reasons = [reason for reason in found.seen["reasons"] if reason["name"] != "no_lossless_way"] or found.seen[
        "reasons"
    ]
    failed = {check.name for check in others if check.status == CRITICAL}
    if failed & set(TAKEOVER_CHECKS):
        # These checks have told of every replica why it is not promoted.
        reasons = [reason for reason in reasons if reason["name"] not in (*TAKEOVER_CHECKS, "no_suitable_replica")]
    new = [
        reason
        for reason in reasons
        if EXPLAINED_BY.get(reason["name"]) not in failed
        and not any(_says(detail, reason["detail"]) for detail in said)
    ]
    if not new:
        return []
    texts = dict.fromkeys(f"{reason['name']}: {reason['detail']}" for reason in new)
    remedies = dict.fromkeys(reason["remedy"] for reason in new if reason["remedy"])
    return [
        Check("move_possible", CRITICAL, f"the module would refuse to move it: {'; '.join(texts)}", " ".join(remedies))
    ]


@dataclass(frozen=True)
class ReplicaHealth:
    """One replica: why it could not be promoted, and what would be worse after its promotion.

    Attributes:
        eligibility: How the failover itself assesses it.
        reasons: Why it is not fit, as (code, text).
        reservations: What speaks against it although it is fit, as (code, text).
        info_age_ms: The age of the oldest INFO that a Sentinel has of it.
    """

    eligibility: Eligibility
    reasons: tuple[tuple[str, str], ...]
    reservations: tuple[tuple[str, str], ...]
    info_age_ms: int

    @property
    def address(self) -> Address:
        return self.eligibility.address

    @property
    def fit(self) -> bool:
        return not self.reasons

    def as_check(self) -> Check:
        if self.reasons:
            reasons = self.reasons + self.reservations
            return self._check(WARNING, f"replica {self.address} is not fit: {_texts(reasons)}", reasons)
        if self.reservations:
            return self._check(
                WARNING, f"replica {self.address} is fit, but: {_texts(self.reservations)}", self.reservations
            )
        lag = "lag not known" if self.eligibility.lag_bytes < 0 else f"{self.eligibility.lag_bytes} bytes behind"
        facts = (
            f"link up, {lag}, priority {self.eligibility.priority}, seen by Sentinel {self.info_age_ms} ms ago or less"
        )
        return Check("replica", OK, f"replica {self.address} is fit: {facts}")

    def _check(self, status: str, detail: str, reasons: Sequence[tuple[str, str]]) -> Check:
        remedies = dict.fromkeys(_replica_remedy(self.address, code) for code, _text in reasons)
        return Check("replica", status, detail, " ".join(remedies))


def _texts(reasons: Iterable[tuple[str, str]]) -> str:
    return "; ".join(text for _code, text in reasons)


_HEALTH_REMEDIES = {
    "target_silent": "Look at the network between it and the master, and at the master's load.",
    "target_paused": "CLIENT UNPAUSE on it, or wait until the pause ends by itself: as long as it lasts the replica applies nothing.",
    "less_memory": "Set its maxmemory to the master's.",
    "no_eviction": "Give it the maxmemory-policy of the master.",
    "older_version": "Upgrade it first, or promote another one: replicas are upgraded before their master.",
    "newer_version": "This is right during an upgrade. Upgrade the others soon: they may be unable to read a full synchronisation of a newer version.",
    "incomplete": "Its log has the errors. Mend the cause: a module or command that only the master has, or an older version. Then let it copy "
    "everything: stop it, remove its data files, start it as a replica.",
    "writable": "CONFIG SET replica-read-only yes on it, and see that nobody wrote to it.",
    "unannounced": "CONFIG SET replica-announced yes on it, or set its replica-priority to 0.",
    "full_resync": "Raise repl-backlog-size on every node; a full synchronisation loses nothing, but takes time and memory.",
}


def _replica_remedy(address: Address, code: str) -> str:
    if code.startswith("node_"):
        return access_check("node", address, "", code[len("node_") :]).remedy
    return _HEALTH_REMEDIES.get(code) or REPLICA_REMEDIES.get(code, "")


def assess(s: CheckContext) -> list[ReplicaHealth]:
    """Assess every replica of this deployment."""
    return [_assess(s, eligibility) for eligibility in assess_replicas(s.snapshot, s.thresholds.max_lag_bytes)]


def _assess(s: CheckContext, eligibility: Eligibility) -> ReplicaHealth:
    node = s.snapshot.node(eligibility.address)
    rows = replica_entries(s.snapshot).get(s.snapshot.identity(eligibility.address), {})
    age_ms = max((entry.info_age_ms for entry in rows.values()), default=NEVER_MS)
    reasons = list(eligibility.reasons)
    codes = {code for code, _text in reasons}
    if age_ms > s.thresholds.max_info_age_s * 1000 and not codes & {"target_stale", "target_down"}:
        age = "never" if age_ms >= NEVER_MS else f"{age_ms} ms ago"
        reasons.append(("target_stale", f"a Sentinel had its last INFO {age}"))
    reservations: list[tuple[str, str]] = []
    if any(not entry.announced for entry in rows.values()):
        reservations.append(("unannounced", "it says replica-announced no: applications do not see it"))
    if node is None or not node.reachable:
        error, code = (node.error, node.error_code) if node else ("nobody asked it", "unreachable")
        reasons.append((f"node_{code}", f"it cannot be asked: {error}"))
    else:
        reasons += _own_objections(s, node)
        reservations += _reservations(s, node)
    return ReplicaHealth(eligibility, tuple(reasons), tuple(reservations), age_ms)


def _own_objections(s: CheckContext, node: NodeView) -> list[tuple[str, str]]:
    reasons = []
    held = s.evidence.held.get(node.address)
    if held:
        reasons.append(("target_paused", f"writes are held on it: {held}"))
    silence_s = int(node.info.get("master_last_io_seconds_ago", "-1"))
    if silence_s > s.thresholds.max_link_silence_s:
        reasons.append(("target_silent", f"it has heard nothing from the master for {silence_s} s"))
    return reasons


def _reservations(s: CheckContext, node: NodeView) -> list[tuple[str, str]]:
    master, replication = s.master, node.replication
    reservations = []
    if replication is not None and not replication.is_master and not replication.read_only:
        reservations.append(("writable", "it says replica-read-only no: it may hold what the master does not"))
    if skipped := skipped_writes(node):
        reservations.append(("incomplete", f"{skipped}: it may lack writes"))
    if master is None:
        return reservations
    if not node.same_series(master):
        code = "older_version" if node.older_than(master) else "newer_version"
        reservations.append(
            (
                code,
                f"it runs {node.product} {node.dotted_version}, the master {master.product} {master.dotted_version}",
            )
        )
    limit, masters_limit = node.number("maxmemory"), master.number("maxmemory")
    if limit and masters_limit is not None and (masters_limit == 0 or limit < masters_limit):
        reservations.append(
            ("less_memory", f"its maxmemory is {limit} bytes, the master's is {masters_limit or 'not limited'}")
        )
    if limit and evicts_less(node, master):
        policy = master.info["maxmemory_policy"]
        reservations.append(("no_eviction", f"its maxmemory-policy is noeviction, the master's is {policy}"))
    reservations += _backlog_reservations(s, node, master)
    return reservations


@once_per_snapshot
def _answering(snapshot: Snapshot) -> tuple[tuple[NodeView, ...], int]:
    """The nodes of this deployment that can be asked, and the lowest offset that a replica among them has applied."""
    nodes = tuple(node for node in own_nodes(snapshot) if node.reachable)
    return nodes, min((it.replication.applied_offset for it in nodes if it.replication and not it.is_master), default=0)


def _backlog_reservations(s: CheckContext, node: NodeView, master: NodeView) -> list[tuple[str, str]]:
    """Why other replicas may need a full synchronisation once this replica is the master."""
    replication = node.replication
    if replication is None or replication.is_master or not replication.link_up:
        return []
    if not replication.backlog_active:
        return [("full_resync", "it keeps no backlog: the others would need a full synchronisation with it")]
    nodes, lowest_offset = _answering(s.snapshot)
    too_old = [
        other.address
        for other in (nodes if lowest_offset + 1 < replication.backlog_first_offset else ())
        if other.replication is not None
        and other is not node
        and not other.is_master
        and other.replication.link_up
        and other.replication.replid == replication.replid
        and other.replication.applied_offset + 1 < replication.backlog_first_offset
    ]
    reservations = []
    if too_old:
        reservations.append(
            (
                "full_resync",
                f"its backlog begins at offset {replication.backlog_first_offset}, too late for {listed(too_old)}: that would need a full synchronisation",
            )
        )
    rate = s.evidence.write_rate_bytes_s
    followers = len(nodes) - 2
    at_once = min((view.master.parallel_syncs for view in s.snapshot.informed_sentinels if view.master), default=1)
    needed = int((rate or 0) * RECONNECT_S * (1 + -(-followers // max(1, at_once))))
    if replication.backlog_size and needed > replication.backlog_size:
        reservations.append(
            (
                "full_resync",
                f"its backlog holds {replication.backlog_size} bytes, and {needed} may be written until the last replica follows ({rate:.0f} bytes/s now)",
            )
        )
    return reservations


def check_replicas(s: CheckContext) -> list[Check]:
    """``replica``, one for each: whether it is fit to be promoted, and why not. ``fit_replicas``: whether enough replicas are fit."""
    nobody = [check for check in check_replicas_exist(s.snapshot) if check.status != OK]
    if nobody:
        return named("fit_replicas", nobody)
    replicas = assess(s)
    fit = sum(replica.fit for replica in replicas)
    wanted = s.thresholds.min_fit_replicas
    if fit >= wanted:
        enough = Check(
            "fit_replicas", OK, f"{fit} of {counted(len(replicas), 'replica')} {'is' if fit == 1 else 'are'} fit"
        )
    else:
        unfit = sorted((replica for replica in replicas if not replica.fit), key=lambda replica: str(replica.address))
        reasons = "; ".join(f"{replica.address}: {_texts(replica.reasons)}" for replica in unfit)
        remedies = dict.fromkeys(
            _replica_remedy(replica.address, code) for replica in unfit for code, _text in replica.reasons
        )
        enough = Check(
            "fit_replicas",
            CRITICAL,
            f"{fit} of {counted(len(replicas), 'replica')} {'is' if fit == 1 else 'are'} fit, {wanted} {'is' if wanted == 1 else 'are'} wanted"
            + (f" ({reasons})" if reasons else ""),
            " ".join(remedies) or "Attach more replicas, or lower min_fit_replicas.",
        )
    return [enough, *(replica.as_check() for replica in replicas)]


def check_hidden(s: CheckContext) -> list[Check]:
    """``hidden_replicas``: no hidden replica that Sentinel could promote is behind the master."""
    return named("hidden_replicas", check_hidden_replicas(s.snapshot, s.thresholds.max_lag_bytes))


def check_logins(s: CheckContext) -> list[Check]:
    """``replication_login``: the old master, and every other replica, can log in to each replica that may be promoted."""
    logins = s.evidence.logins
    if failed := failed_logins(s.snapshot, logins):
        return failed
    if refused := s.evidence.full_sync_refused:
        return [_full_sync_check(address, users) for address, users in refused.items()]
    certified = sorted({pair[0] for pair in logins if by_certificate(*map(s.snapshot.node, pair))})
    if certified:
        return [
            Check("replication_login", OK, f"{UNKNOWN}the login of {listed(certified)} by certificate cannot be tried")
        ]
    unknown = sorted({follower for (follower, _leader), text in logins.items() if text is None})
    if unknown or not logins:
        reason = f"masterauth of {listed(unknown)} cannot be read or tried" if unknown else "no replica could be asked"
        return [Check("replication_login", OK, UNKNOWN + reason)]
    return [Check("replication_login", OK, "every node can log in, as a replica, to each replica that may be promoted")]


def _full_sync_check(address: Address, users: Sequence[str]) -> Check:
    return Check(
        "replication_login",
        WARNING,
        f"on {address} the user {listed(users)} may not send SYNC: with dual-channel-replication-enabled, a full synchronisation with it would fail",
        f"On every node: {'; '.join(f'ACL SETUSER {user} +sync' for user in users)}, and save it.",
    )


def check_min_replicas_before(s: CheckContext) -> list[Check]:
    """``min_replicas``: the master has as many replicas as its ``min-replicas-to-write`` demands, and so will the promoted replica."""
    checks = []
    master = s.master
    if master is not None and wanted_replicas(master):
        good, wanted = good_replicas(master), wanted_replicas(master)
        if good is not None and good < wanted:
            checks.append(refuses_writes(master, good, wanted))
    candidates = [replica for replica in assess(s) if replica.eligibility.electable]
    short = [text for replica in candidates if (text := too_few_after(s.snapshot, replica.address))]
    if short:
        unmet = would_refuse_writes(short)
        checks.append(unmet if len(short) == len(candidates) else replace(unmet, status=WARNING))
    return checks or [Check("min_replicas", OK, "min-replicas-to-write is met, and can be met after a move")]


# ---- permissions, modules, settings ----------------------------------------------------------------------------------


def check_node_permissions(s: CheckContext) -> list[Check]:
    """``node_permissions``: the collection's user may send to the nodes what a failover without loss needs."""
    checks = []
    for node in s.nodes:
        is_master = s.snapshot.same(node.address, s.snapshot.master_address)
        fence = PAUSE_COMMANDS if node.may_be_paused else SETTING_COMMANDS
        needed = (*OLD_MASTER_COMMANDS, *fence) if is_master else SETTING_COMMANDS
        refused = {name: text for name, text in node.refused.items() if name in needed or name == "MULTI"}
        if is_out_of_memory(refused.values()):
            full = out_of_memory(node, "the master" if is_master else "a replica")
            checks.append(replace(full, name="node_permissions", status=CRITICAL if is_master else WARNING))
        elif refused:
            denied = any(text.startswith("NOPERM") for text in refused.values())
            why = "; ".join(f"{name}: {text}" for name, text in refused.items())
            checks.append(
                Check(
                    "node_permissions",
                    CRITICAL if is_master else WARNING,
                    f"{'the master' if is_master else 'replica'} {node.address} refuses {listed(refused)} ({why})",
                    "Give the collection's user these permissions (docs/permissions.md)." if denied else RENAMED_REMEDY,
                )
            )
    return checks or [
        Check("node_permissions", OK, "the collection's user may do what a failover needs on every node that answers")
    ]


def check_sentinel_user(s: CheckContext) -> list[Check]:
    """``sentinel_user``: the user as which Sentinel logs in to the nodes may change their roles."""
    found = s.evidence.sentinel_refused
    checks = [
        sentinel_user_check(address, user, refused)
        for address, users in found.items()
        for user, refused in (users or {}).items()
        if refused
    ] or _coordination_checks(s)
    if checks:
        return checks
    unseen = sorted(address for address, users in found.items() if not users)
    if unseen or not found:
        return [
            Check(
                "sentinel_user",
                OK,
                f"{UNKNOWN}the permissions of Sentinel's user on {listed(unseen) or 'the nodes'} cannot be read (ACL DRYRUN from Redis 7.0 on, CLIENT LIST)",
            )
        ]
    users = sorted({user for known in found.values() for user in known or ()})
    return [Check("sentinel_user", OK, f"Sentinel's user ({listed(users)}) may change the role of every node")]


def _coordination_checks(s: CheckContext) -> list[Check]:
    """What Sentinel's user lacks for the strategy ``coordinated``. It is critical only if the module would take that strategy by itself."""
    refused = s.evidence.coordination_refused
    plan = planned(s) if refused else None
    status = CRITICAL if isinstance(plan, Plan) and plan.strategy == COORDINATED else WARNING
    return [
        replace(sentinel_user_check(*where, commands, FOR_COORDINATED), status=status)
        for where, commands in refused.items()
    ]


def _writes_by_itself(s: CheckContext, node: NodeView, module: str) -> bool:
    if module.lower() in SEARCH_MODULES and node.product == "redis":
        profile = s.master.profile if s.master else None
        return profile is not None and any(command.startswith("ft.") for command in profile.commands)
    return module.lower() not in HARMLESS_MODULES


def check_modules(s: CheckContext) -> list[Check]:
    """``modules``: no node has loaded a module that may write by itself while writes stand still."""
    unknown = [node.address for node in s.nodes if node.modules is None]
    doubtful = {
        node.address: strange
        for node in s.nodes
        if (strange := [name for name in node.modules or () if _writes_by_itself(s, node, name)])
    }
    if doubtful:
        said = "; ".join(f"{listed(names)} on {address}" for address, names in doubtful.items())
        return [
            Check(
                "modules",
                WARNING,
                f"loaded modules that may write by themselves: {said}",
                "Make sure that it writes only when a client asks it to. Most versions of the server abort if a module writes from a timer or a thread "
                "while writes are paused.",
            )
        ]
    if s.master is not None and s.master.pause_may_crash:
        return [Check("modules", OK, "the master has run VADD, so a move refuses writes and does not pause them")]
    if unknown:
        return [Check("modules", OK, f"{UNKNOWN}MODULE LIST is not permitted on {listed(unknown)}")]
    return [Check("modules", OK, "no module that may write by itself is loaded")]


def check_pause_budget(s: CheckContext) -> list[Check]:
    """``pause_budget``: ``down-after-milliseconds`` is long enough for a write stop."""
    if not s.snapshot.informed_sentinels:
        return []
    down_after_ms = s.snapshot.down_after_ms
    budget_ms = down_after_ms // 2
    if down_after_ms >= LEAST_DOWN_AFTER_MS:
        return [
            Check(
                "pause_budget",
                OK,
                f"writes may stand still for {budget_ms} ms before Sentinel could think the master down",
            )
        ]
    return [
        Check(
            "pause_budget",
            WARNING,
            f"down-after-milliseconds is {down_after_ms}: writes may stand still for {budget_ms} ms at most",
            f"Raise it to {LEAST_DOWN_AFTER_MS} or more (SENTINEL SET on every Sentinel): a replica needs that time to catch up under load.",
        )
    ]


def check_clocks(s: CheckContext) -> list[Check]:
    """``clocks``: every replica has the time of the master. A key expires by the clock of the node that is the master."""
    found = s.evidence.clocks_ahead_ms
    apart = [
        Check(
            "clocks",
            WARNING,
            f"the clock of {address} is {abs(ahead_ms) / 1000:.1f} s {'ahead of' if ahead_ms > 0 else 'behind'} the master's: "
            f"if it is promoted, keys expire that much too {'early' if ahead_ms > 0 else 'late'}",
            "Synchronise the clocks of the hosts (NTP) before the move. A Sentinel whose clock jumps does nothing for 30 s.",
        )
        for address, ahead_ms in found.items()
        if ahead_ms is not None and abs(ahead_ms) >= CLOCKS_APART_MS
    ]
    if apart:
        return apart
    unknown = [address for address, ahead_ms in found.items() if ahead_ms is None]
    if unknown or not found:
        reason = f"the time of {listed(unknown) or 'the replicas'} cannot be compared with the master's"
        return [Check("clocks", OK, UNKNOWN + reason)]
    return [Check("clocks", OK, "every replica that answers has the time of the master")]


def check_config_files(s: CheckContext) -> list[Check]:
    """``config_file``: every node has a configuration file, so that it keeps its role after a restart."""
    without = [node.address for node in s.nodes if "config_file" in node.info and not node.info["config_file"]]
    if not without:
        return [Check("config_file", OK, "every node that answers was started with a configuration file")]
    return [
        Check(
            "config_file",
            WARNING,
            f"{listed(without)} was started without a configuration file: its role cannot be saved",
            "Start it with a file that it can write to. Otherwise it comes back from each restart in its first role, and Sentinel needs about 20 s to correct "
            "that.",
        )
    ]
