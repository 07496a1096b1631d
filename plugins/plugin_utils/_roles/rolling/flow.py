# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rolling maintenance: the order in which the hosts are taken away, whether the next one may go, and what is left to do.

Pure: results of the modules go in, decisions come out. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..._common.host_match import host_of, host_part, hosts_of
from ..._common.variables import listed

Result = Mapping[str, Any]

READY_MADE = ("restart", "reboot", "upgrade")
"""The kinds of maintenance that come with the role."""

NOT_KNOWN_WHY = "it is not known why"

UNREADABLE = "unreadable"
"""What the roles give in place of the text of a state file that exists and cannot be read."""


@dataclass(frozen=True)
class Node:
    """A data node: its address, the inventory host that it is on (empty if none), whether it could take over, and its ``replica-priority``."""

    address: str
    host: str
    fit: bool
    priority: int


@dataclass(frozen=True)
class Watcher:
    """A Sentinel: its address, the inventory host that it is on (empty if none), whether it answers."""

    address: str
    host: str
    answers: bool


@dataclass(frozen=True)
class Group:
    """One master with its replicas and Sentinels.

    Attributes:
        name: The name of the master.
        master: The address of the master; empty if the Sentinels do not agree on one.
        nodes: All nodes, including the master.
        watchers: All Sentinels.
        needed: How many Sentinels must stay: enough for the quorum, and for a majority of all that are known.
    """

    name: str
    master: str
    nodes: tuple[Node, ...]
    watchers: tuple[Watcher, ...]
    needed: int

    def on(self, hosts: Iterable[str]) -> list[Node]:
        """The nodes that are on these hosts."""
        away = set(hosts)
        return [node for node in self.nodes if node.host in away]

    def touched_by(self, hosts: Iterable[str]) -> bool:
        """Whether a server of this master is on one of these hosts."""
        away = set(hosts)
        return bool(away & {*(node.host for node in self.nodes), *(watcher.host for watcher in self.watchers)})

    def master_on(self, hosts: Iterable[str]) -> bool:
        """Whether the master is on one of these hosts."""
        return any(node.address == self.master for node in self.on(hosts))


@dataclass(frozen=True)
class Record:
    """What the state file holds.

    Attributes:
        maintenance: What is done on each host, as ``rolling_maintenance_tasks`` said.
        hosts: The hosts to maintain.
        done: The hosts that are done.
        masters: Where each master was when the maintenance began: name -> ``host:port``.
        began_at: When the maintenance began, in UTC.
        ended_at: When all was done, in UTC; empty until then. The masters have been given back by then, if that was asked for.
    """

    maintenance: str = ""
    hosts: tuple[str, ...] = ()
    done: tuple[str, ...] = ()
    masters: Mapping[str, str] = field(default_factory=dict)
    began_at: str = ""
    ended_at: str = ""

    def as_result(self) -> dict[str, Any]:
        return {
            "maintenance": self.maintenance,
            "hosts": list(self.hosts),
            "done": list(self.done),
            "masters": dict(self.masters),
            "began_at": self.began_at,
            "ended_at": self.ended_at,
        }


class RefusalError(Exception):
    """The maintenance cannot go on. The message says why, in one sentence."""


# ---- the servers and their hosts ---------------------------------------------------------------------------------------


def read_groups(masters: Mapping[str, Result], hosts: Mapping[str, Iterable[str]]) -> list[Group]:
    """The masters that ``topology_info`` returned, with the inventory host of each server.

    Args:
        masters: The value ``masters`` that ``topology_info`` returned.
        hosts: Inventory host -> its addresses, as ``host_addresses`` returns them.
    """
    return [_group(name, view, hosts) for name, view in masters.items()]


def _group(name: str, view: Result, hosts: Mapping[str, Iterable[str]]) -> Group:
    master = str(view.get("master") or "")
    nodes = tuple(_node(row, master, hosts) for row in view.get("nodes") or () if not row.get("foreign"))
    sentinels = view.get("sentinels") or ()
    watchers = tuple(Watcher(row["address"], host_of(row["address"], hosts), not row["error"]) for row in sentinels)
    known = max((1 + len(row.get("sentinels") or ()) for row in sentinels), default=0)
    quorum = max((int(row.get("quorum") or 0) for row in sentinels), default=0)
    return Group(name, master, nodes, watchers, max(quorum, known // 2 + 1))


def _node(row: Result, master: str, hosts: Mapping[str, Iterable[str]]) -> Node:
    replication = row.get("replication") or {}
    answers = not row["error"] and not row.get("loading")
    fit = bool(answers and (row["address"] == master or (row["role"] == "replica" and replication.get("link_up"))))
    priority = replication.get("priority")
    return Node(row["address"], host_of(row["address"], hosts), fit, 100 if priority is None else int(priority))


def named_hosts(asked: Any, groups: Mapping[str, Iterable[str]], places: Sequence[str]) -> list[str]:
    """The inventory hosts that somebody has named, in the order of the inventory.

    Args:
        asked: Names of hosts and groups.
        groups: The groups of the inventory.
        places: The hosts of the inventory.

    Raises:
        RefusalError: The inventory has no host or group of a given name.
    """
    names = listed(asked)
    for name in names:
        if name not in groups and name not in places:
            raise RefusalError(f"The inventory has no host and no group {name}.")
    named = {host for name in names for host in groups.get(name, [name])}
    return [place for place in places if place in named]


def these_first(names: Iterable[str], hosts: Mapping[str, Iterable[str]]) -> dict[str, Iterable[str]]:
    """The hosts with the named ones first. If a machine has several names in the inventory, a server belongs to the first one."""
    return {**{name: hosts[name] for name in names if name in hosts}, **hosts}


def refuse_second_names(masters: Mapping[str, Result], hosts: Mapping[str, Iterable[str]]) -> None:
    """Refuse two hosts with one address. Only one of them would be maintained.

    Args:
        masters: The value ``masters`` that ``topology_info`` returned.
        hosts: The hosts that may be maintained, with their addresses.

    Raises:
        RefusalError: There are two such hosts.
    """
    for view in masters.values():
        for row in (*(view.get("nodes") or ()), *(view.get("sentinels") or ())):
            names = hosts_of(row["address"], hosts)
            if len(names) > 1:
                raise RefusalError(
                    f"In the inventory {' and '.join(names)} have the address of {row['address']}. Correct the address that is wrong. "
                    "If they are one machine, name the hosts to maintain in rolling_hosts, each by one name."
                )


def wanted_hosts(asked: Any, named: Sequence[str], places: Sequence[str], found: Sequence[Group]) -> list[str]:
    """The inventory hosts to maintain, in the order of the inventory.

    Args:
        asked: Names of hosts and groups; empty for every host that carries a server.
        named: The hosts that these names stand for.
        places: The hosts of the inventory.
        found: The masters.

    Raises:
        RefusalError: A host carries no server.
    """
    chosen = (
        list(named)
        if listed(asked)
        else [place for place in places if any(group.touched_by([place]) for group in found)]
    )
    where = "by its name, its ansible_host or its redis_ha_address"
    if not chosen:
        raise RefusalError(f"No host of the inventory carries a server that the Sentinels know, {where}.")
    for host in chosen:
        if not any(group.touched_by([host]) for group in found):
            raise RefusalError(f"{host} carries no server that the Sentinels know, {where}.")
    return chosen


# ---- the order, and whether the next host may go -----------------------------------------------------------------------


def why_not(groups: Sequence[Group], batch: Sequence[str], min_replicas: int) -> str:
    """Why these hosts may not be taken away together now, in one sentence; empty if they may.

    Args:
        groups: The masters.
        batch: The hosts.
        min_replicas: How many replicas in sync each master must keep.
    """
    together = " and ".join(batch)
    for group in groups:
        if not group.touched_by(batch):
            continue
        if not group.master:
            return f"{together} cannot be taken away: the Sentinels do not name one master of {group.name}."
        if lost := [node.address for node in group.nodes if not node.host]:
            # Such a node may be on one of these hosts, and may be the master.
            return (
                f"{together} cannot be taken away: the inventory has no host for {', '.join(lost)} of {group.name}. "
                "Set redis_ha_address for the host that it is on, or add that host."
            )
        if len({node.host for node in group.on(batch)}) > 1:
            return f"{together} cannot be taken away together: each of them has a node of {group.name}."
        reason = _too_few_sentinels(group, batch) or _too_few_replicas(group, batch, min_replicas)
        if reason:
            return f"{together} cannot be taken away: {reason}"
    return ""


def _too_few_sentinels(group: Group, batch: Sequence[str]) -> str:
    if not any(watcher.host in batch for watcher in group.watchers):
        return ""
    left = sum(1 for watcher in group.watchers if watcher.answers and watcher.host not in batch)
    if left >= group.needed:
        return ""
    return f"{left} of {len(group.watchers)} Sentinels of {group.name} would be left, and {group.needed} are needed."


def _too_few_replicas(group: Group, batch: Sequence[str], min_replicas: int) -> str:
    if not group.on(batch):
        return ""
    stay = [node for node in group.nodes if node.host not in batch and node.fit]
    # One of the nodes that stay is the master, or becomes it.
    left = len(stay) - 1
    if left < 0:
        return f"every node of {group.name} that is in sync would be away."
    if left >= min_replicas:
        return ""
    least = f"{min_replicas} {'is' if min_replicas == 1 else 'are'} wanted (rolling_min_replicas)"
    return f"{left} replicas of {group.name} in sync would be left, and {least}."


def batches(groups: Sequence[Group], wanted: Sequence[str], serial: int, min_replicas: int) -> list[list[str]]:
    """The order in which the hosts are taken away, as a list of batches. The hosts of a batch go together.

    Hosts without a master come first, so that the masters of later hosts can move to a host that is done. Of the other hosts, those with
    fewer masters come first. Two hosts with nodes of the same master are never in one batch.

    Args:
        groups: The masters.
        wanted: The hosts.
        serial: How many may go together, at most.
        min_replicas: How many replicas in sync each master must keep.

    Raises:
        RefusalError: A host cannot be taken away, not even alone.
    """
    for host in wanted:
        reason = why_not(groups, [host], min_replicas)
        if reason:
            raise RefusalError(reason)
    position = {host: number for number, host in enumerate(wanted)}
    left = sorted(wanted, key=lambda host: (masters_on(groups, host), position[host]))
    found: list[list[str]] = []
    while left:
        batch = [left.pop(0)]
        # A host without masters is never in a batch with one that has some: it would have to wait until those have moved.
        alike = [host for host in left if (masters_on(groups, host) == 0) == (masters_on(groups, batch[0]) == 0)]
        for host in alike:
            if len(batch) < serial and _may_join(groups, batch, host, min_replicas):
                batch.append(host)
                left.remove(host)
        found.append(batch)
    return found


def masters_on(groups: Sequence[Group], host: str) -> int:
    """How many masters a host carries."""
    return sum(1 for group in groups if group.master_on([host]))


def _may_join(groups: Sequence[Group], batch: Sequence[str], host: str, min_replicas: int) -> bool:
    shared = any(group.on(batch) and group.on([host]) for group in groups)
    return not shared and not why_not(groups, [*batch, host], min_replicas)


def targets(groups: Sequence[Group], batch: Sequence[str], done: Iterable[str]) -> dict[str, str]:
    """The replica that each master on these hosts is best moved to. It is on a host that is done, so that no master is moved twice.

    Only the replicas with the lowest ``replica-priority`` count, because Sentinel prefers them. Of these, the one on the host with the
    fewest masters is chosen. A master without such a replica is left out.

    Args:
        groups: The masters.
        batch: The hosts that the masters must leave.
        done: The hosts that are done.
    """
    finished = set(done) - set(batch)
    load = {host: masters_on(groups, host) for host in finished}
    found = {}
    for group in groups:
        if not group.master_on(batch):
            continue
        fit = [node for node in group.nodes if node.fit and node.priority > 0 and node.host not in batch]
        least = min((node.priority for node in fit), default=0)
        best = [node for node in fit if node.priority == least and node.host in finished]
        if best:
            chosen = min(best, key=lambda node: (load[node.host], node.address))
            load[chosen.host] += 1
            found[group.name] = chosen.address
    return found


def expected(groups: Sequence[Group], batch: Sequence[str], min_sentinels: int) -> dict[str, dict[str, list[str]]]:
    """The servers that must be back before the next host goes: those of every master that has a server on these hosts.

    A node on another host that was out of sync before is not waited for.

    Args:
        groups: The masters.
        batch: The hosts.
        min_sentinels: How many Sentinels must answer; 0 for all. If fewer are enough, one that is down on another host need not come back.
    """
    return {
        group.name: {
            "nodes": [node.address for node in group.nodes if node.fit or node.host in batch],
            "sentinels": [
                watcher.address
                for watcher in group.watchers
                if watcher.answers or watcher.host in batch or not min_sentinels
            ],
        }
        for group in groups
        if group.touched_by(batch)
    }


# ---- what was done, and what is left ------------------------------------------------------------------------------------


def read_record(state: object) -> Record:
    """Read the state file. An empty text means that nothing was done yet.

    Args:
        state: The text of the file. Ansible up to 2.18 turns a text that looks like a dictionary into one.

    Raises:
        RefusalError: The file could not be read, or the text is not that of a state file.
    """
    text = json.dumps(state) if isinstance(state, Mapping) else str(state or "")
    if not text.strip():
        return Record()
    if text == UNREADABLE:
        raise RefusalError(
            "The state file exists and cannot be read, so nobody knows what is done already. Run as the user who owns it, or name another file."
        )
    try:
        found = json.loads(text)
        return Record(
            str(found["maintenance"]),
            tuple(found["hosts"]),
            tuple(found["done"]),
            dict(found["masters"]),
            str(found["began_at"]),
            str(found["ended_at"]),
        )
    except (ValueError, TypeError, LookupError) as error:
        raise RefusalError(
            "The file rolling_state_file was not written by this role. Name another one, or remove it."
        ) from error


def go_on(
    record: Record, maintenance: str, wanted: Sequence[str], groups: Sequence[Group], now: str, give_back: bool
) -> Record:
    """The record to go on with: the one of an unfinished maintenance, or a new one.

    If all hosts are done, the maintenance is unfinished only as long as masters are to be given back.

    Raises:
        RefusalError: The unfinished maintenance is about other hosts, or does something else on them.
    """
    away = any(record.masters.get(group.name, group.master) != group.master for group in groups)
    hosts_are_done = set(record.hosts) <= set(record.done)
    if not record.began_at or record.ended_at or (hosts_are_done and not (give_back and away)):
        masters = {group.name: group.master for group in groups if group.master}
        return Record(maintenance, tuple(wanted), (), masters, now)
    if record.maintenance != maintenance or set(record.hosts) != set(wanted):
        raise RefusalError(
            f"The file rolling_state_file is of a maintenance of {', '.join(record.hosts)} that was begun at {record.began_at} "
            f"with rolling_maintenance_tasks={record.maintenance} and is not done. Finish it, name another file, or remove this one."
        )
    return record


def finish(record: Record, done: Iterable[str]) -> Record:
    """The record with these hosts added to those that are done."""
    return replace(record, done=tuple(dict.fromkeys([*record.done, *done])))


# ---- for the tasks ------------------------------------------------------------------------------------------------------


def plan(seen: Result) -> dict[str, Any]:
    """The order of the hosts, or why there is none.

    Args:
        seen: ``masters``, ``hosts`` (inventory host -> its addresses), ``groups``, ``wanted``, ``serial``, ``min_replicas``, ``give_back``, ``state`` (text of
            the state file), ``now``, ``maintenance``, ``missing`` (files of tasks that do not exist), ``health`` (results of health_check),
            ``waivers``.
    """
    places = list(seen["hosts"])
    nothing: dict[str, Any] = {"refusal": "", "batches": [], "order": [], "serial": [1], "lines": [], "state": {}}
    try:
        if not seen.get("maintenance"):
            raise RefusalError(
                "Say in rolling_maintenance_tasks what is to be done: restart, reboot, upgrade, or a file of tasks of your own."
            )
        if missing := seen.get("missing"):
            raise RefusalError(f"There is no file {', '.join(missing)}.")
        named = named_hosts(seen.get("wanted"), seen.get("groups") or {}, places)
        refuse_second_names(seen["masters"], {name: seen["hosts"][name] for name in named or places})
        groups = read_groups(seen["masters"], these_first(named, seen["hosts"]))
        wanted = wanted_hosts(seen.get("wanted"), named, places, groups)
        record = read_record(seen.get("state"))
        record = go_on(record, str(seen["maintenance"]), wanted, groups, str(seen["now"]), bool(seen.get("give_back")))
        _refuse_unfit(seen)
        left = [host for host in wanted if host not in record.done]
        order = batches(groups, left, max(1, int(seen["serial"])), int(seen["min_replicas"]))
    except RefusalError as refusal:
        return {**nothing, "refusal": f"{refusal} Nothing was done."}
    return {
        **nothing,
        "batches": order,
        "order": [host for batch in order for host in batch],
        "serial": [len(batch) for batch in order] or [1],
        "lines": _plan_lines(groups, order, record),
        "state": record.as_result(),
        "sentinels": sorted({watcher.address for group in groups for watcher in group.watchers}),
    }


def _refuse_unfit(seen: Result) -> None:
    """Refuse the maintenance if a check of any master has failed and is not waived.

    Raises:
        RefusalError: Such a check has failed.
    """
    waivers = set(listed(seen.get("waivers")))
    failed = [f"{name}: {text}" for name, text in failed_checks(seen.get("health") or (), waivers)]
    if failed:
        raise RefusalError(f"The deployment is not fit: {'; '.join(failed)}.")


def failed_checks(health: Iterable[Result], waivers: Iterable[str]) -> list[tuple[str, str]]:
    """The failed checks that are not waived, each as the name of the master and a text with the check and its detail."""
    waived = set(waivers)
    found = []
    for result in health:
        if result.get("skipped"):
            continue  # the check is switched off
        name = str(result.get("item") or "")
        if "checks" not in result:
            found.append((name, str(result.get("msg") or NOT_KNOWN_WHY)))
        for check in result.get("checks") or ():
            if check["status"] == "critical" and check["name"] not in waived:
                found.append((name, f"{check['name']}: {check['detail']}"))
    return found


def _plan_lines(groups: Sequence[Group], order: Sequence[Sequence[str]], record: Record) -> list[str]:
    lines = [f"done before: {', '.join(record.done)}"] if record.done else []
    for number, batch in enumerate(order, 1):
        for host in batch:
            masters = sorted(group.name for group in groups if group.master_on([host]))
            carried = f"leaves {_some(masters)}" if masters else "has no master now"
            lines.append(f"{number:>3}. {host}: {carried}")
    return lines or ["every host is done"]


def _some(names: Sequence[str], most: int = 8) -> str:
    more = f" and {len(names) - most} more" if len(names) > most else ""
    return ", ".join(names[:most]) + more


def step(seen: Result) -> dict[str, Any]:
    """What to do with the hosts of this batch, or why to stop.

    Args:
        seen: ``batch``, ``look`` (result of topology_info), ``hosts`` (inventory host -> its addresses), ``state`` (text of the state file),
            ``min_replicas``, ``min_sentinels``, ``waivers``, ``lost`` (the hosts that Ansible can no longer reach). As soon as they exist: the
            results ``drain``, ``wait`` and ``health``, and in ``hurt`` the messages of failed tasks, by host and stage.
    """
    batch = [str(host) for host in seen["batch"]]
    found: dict[str, Any] = {
        "refusal": "",
        "leave": [],
        "master_names": [],
        "targets": {},
        "expected": {},
        "touched": [],
        "lines": [],
    }
    look = seen.get("look") or {}
    if "masters" not in look:
        return {**found, "refusal": str(look.get("msg") or NOT_KNOWN_WHY)}
    try:
        record = read_record(seen.get("state"))
    except RefusalError as refusal:
        return {**found, "refusal": str(refusal)}
    groups = read_groups(look["masters"], these_first(record.hosts, seen["hosts"]))
    leaving = [group for group in groups if group.master_on(batch)]
    chosen = targets(groups, batch, record.done)
    back = expected(groups, batch, int(seen.get("min_sentinels") or 0))
    return {
        "refusal": why_not(groups, batch, int(seen["min_replicas"])),
        "leave": sorted({host_part(node.address) for group in groups for node in group.on(batch)}),
        "master_names": [group.name for group in leaving],
        "targets": chosen,
        "expected": back,
        # A master that has only Sentinels on these hosts needs no check: the role has already waited for these Sentinels.
        "touched": [group.name for group in groups if group.on(batch)],
        "lines": [
            f"{', '.join(batch)}: {len(record.done)} of {len(record.hosts)} hosts are done",
            *(f"  {group.name} leaves {group.master}{_to(chosen.get(group.name))}" for group in leaving),
        ],
    }


def _to(target: str | None) -> str:
    return f" for {target}" if target else ""


STAGES = {
    "look": "before anything was done to it",
    "lost": "because a host cannot be reached any more",
    "before": "in rolling_before_tasks",
    "drain": "while its masters were moved away",
    "maintenance": "during the maintenance itself",
    "wait": "while waiting for its servers",
    "postcheck": "in the check afterwards",
    "after": "in rolling_after_tasks",
}
"""Stage at which the maintenance of a host can stop -> how the message names it."""


def stop(seen: Result) -> dict[str, str]:
    """Where the maintenance has stopped (``stage``) and why (``msg``); both are empty if it has not.

    Args:
        seen: As for ``step``.
    """
    found = [
        ("look", step(seen)["refusal"]),
        ("lost", ", ".join(seen.get("lost") or ())),
        ("before", _task_failures(seen, "before")),
        ("drain", _left_masters(seen.get("drain"))),
        ("maintenance", _task_failures(seen, "maintenance")),
        ("wait", _not_back(seen.get("wait"))),
        ("postcheck", "; ".join(f"{name}: {text}" for name, text in failed_checks(*_postcheck(seen)))),
        ("after", _task_failures(seen, "after")),
    ]
    return next(({"stage": stage, "msg": text} for stage, text in found if text), {"stage": "", "msg": ""})


def _postcheck(seen: Result) -> tuple[Sequence[Result], Sequence[str]]:
    return (seen.get("health") or {}).get("results") or (), listed(seen.get("waivers"))


def _task_failures(seen: Result, stage: str) -> str:
    """The messages of the failed tasks of a stage, host by host."""
    found = ((host, (of_host or {}).get(stage)) for host, of_host in (seen.get("hurt") or {}).items())
    return "; ".join(f"{host}: {text}" for host, text in found if text)


def _told(result: Any) -> Result:
    """What a module has returned; nothing if it has not run."""
    return result if isinstance(result, Mapping) and not result.get("skipped") else {}


def _left_masters(drain: Any) -> str:
    """Which masters could not be moved, and why."""
    told = _told(drain)
    left = [
        f"{row['name']}: {row['outcome']}: {row['msg']}"
        for row in told.get("masters") or ()
        if row.get("outcome") not in ("switched", "unchanged", "planned")
    ]
    return "; ".join(left) or _failure(told, "masters")


def _not_back(wait: Any) -> str:
    """Which servers have not come back."""
    return _failure(_told(wait), "settled")


def _failure(told: Result, always: str) -> str:
    """Why a module has failed; empty if it has not.

    The tasks set ``failed_when: false``, so ``failed`` does not tell it. A module that was killed or crashed returns no ``error`` either.

    Args:
        told: What it has returned.
        always: A key that it returns whenever it comes to its end.
    """
    failed = bool(told) and (always not in told or told.get("error") or told.get("failed"))
    return str(told.get("msg") or NOT_KNOWN_WHY) if failed else ""


def conclude(seen: Result) -> dict[str, Any]:
    """The record after this batch, and the message if the maintenance has stopped.

    Args:
        seen: As for ``step``.
    """
    try:
        record = read_record(seen.get("state"))
    except RefusalError as refusal:
        return {"state": {}, "done": [], "left": [], "stage": "look", "msg": str(refusal)}
    where = stop(seen)
    batch = [str(host) for host in seen["batch"]]
    after = record if where["stage"] else finish(record, batch)
    left = [host for host in after.hosts if host not in after.done]
    message = ""
    if where["stage"]:
        message = (
            f"Stopped at {', '.join(batch)}, {STAGES[where['stage']]}: {where['msg'].rstrip('.')}. "
            f"Done: {', '.join(after.done) or 'none'}. Left: {', '.join(left)}. "
            "Mend what is named and run again: the run goes on here."
        )
    return {"state": after.as_result(), "done": list(after.done), "left": left, "stage": where["stage"], "msg": message}


def course(seen: Result) -> dict[str, Any]:
    """Everything that the tasks of a host need to know: what to do, whether to stop, and the result."""
    return {"step": step(seen), "stop": stop(seen), "end": conclude(seen)}


def maintenance_file(asked: str) -> str:
    """The file of tasks to include: one of the role's own, or the operator's."""
    return f"maintenance_{asked}.yml" if asked in READY_MADE else asked


def end(state: object, now: str) -> dict[str, Any]:
    """The record of a maintenance that ends now.

    Args:
        state: The state file, as ``read_record`` takes it.
        now: The time, in UTC.
    """
    record = read_record(state)
    ended = now if set(record.hosts) <= set(record.done) else ""
    return replace(record, ended_at=ended).as_result()


# ---- moving the masters back --------------------------------------------------------------------------------------------


def way_back(seen: Result) -> dict[str, Any]:
    """The masters that are not where they should be, and the runs of ``drain`` that move them there.

    Each host is drained by a run of its own, because a master from another host may have to move to it.

    Args:
        seen: ``targets`` (name -> ``host:port``), ``state`` (text of a state file, for a run without targets), ``masters`` of topology_info.
    """
    nothing: dict[str, Any] = {"refusal": "", "drains": [], "lines": []}
    wanted = dict(seen.get("targets") or {})
    masters = seen.get("masters") or {}
    try:
        wanted = wanted or dict(read_record(seen.get("state")).masters)
        if not wanted:
            raise RefusalError(
                "Say in move_back_targets where each master is to be, or in move_back_state_file which file tells it."
            )
        for name, address in wanted.items():
            _refuse_unknown_target(name, str(address), masters)
    except RefusalError as refusal:
        return {**nothing, "refusal": f"{refusal} Nothing was done."}
    away = {name: str(target) for name, target in wanted.items() if masters[name]["master"] != target}
    left_by: dict[str, dict[str, str]] = {}
    for name, target in sorted(away.items()):
        left_by.setdefault(host_part(str(masters[name]["master"])), {})[name] = target
    return {
        "refusal": "",
        "drains": [{"host": host, "targets": targets} for host, targets in sorted(left_by.items())],
        "lines": [f"{name}: {masters[name]['master']} to {target}" for name, target in sorted(away.items())]
        or ["every master is where it is to be"],
    }


def _refuse_unknown_target(name: str, address: str, masters: Mapping[str, Result]) -> None:
    """Refuse a master, or a place for it, that the Sentinels do not know.

    Raises:
        RefusalError: The master is unknown, the Sentinels do not agree on it, or it has no node at this address.
    """
    if name not in masters:
        raise RefusalError(f"No Sentinel knows a master {name}.")
    if not masters[name].get("master"):
        raise RefusalError(f"The Sentinels do not name one master of {name}.")
    if address not in {row["address"] for row in masters[name].get("nodes") or ()}:
        raise RefusalError(f"{name} has no node {address}.")
