# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Groups the hosts of a play by Redis deployment, so that a role runs only once for each deployment.

The first host of a group, its leader, runs the role. The other hosts receive its results.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import chain
from typing import Any

from ...module_utils._model.abridged import abridged
from .._common.host_match import host_part
from .._common.results import Result, server_ids, without_deprecated
from .._common.variables import CHECK_ROLES, JOINED_OPTIONS, ROLE_RESULTS
from .window import failure_of

HostVars = Mapping[str, Result]

_TIME_LIMITS = ("timeout", "patience", "dead_for")
_WHERE_TO_ACT = ("_target", "_targets", "_expected_master", "_old", "_new", "_host", "_nodes")
"""Options that say which master is meant, or where it goes. One host may give them for all."""
_NARROWING = ("_master_names", "_ports", "_state")
"""Options that limit or reverse a run. The leader's value could leave masters on other hosts, or uncordon them."""
_JOINED = (*JOINED_OPTIONS, "not_after", *_TIME_LIMITS)
_OF_NO_CONSEQUENCE = ("report", "set_stats", "history_file")
_RISKS = {"accept_loss": True, "strategy": "plain", "keep_diverged": False, "allowed": True, "plan_only": False}
"""Values that may cost data. The first host cannot choose them for the others."""
_LOGIN_ERRORS = ("sentinel_auth", "sentinel_tls", "sentinel_not_permitted")


@dataclass(frozen=True)
class Member:
    """The connection settings and options of one of several play hosts that enter a role together.

    Attributes:
        route: A hash of the host's connection settings. Different settings may still reach the same deployment.
        addresses: Its name and its addresses.
        settings: Variable -> value, for the options of the role and of its checks.
        sentinels: The Sentinels that it names, as ``host:port``, by each name and address that the inventory has for
            them.
        nameless: The error message if the host's variables lack a required master name; otherwise empty.
    """

    host: str
    route: str
    names_sentinels: bool
    delegates: list[str]
    addresses: list[str]
    run_once: bool
    settings: Result
    sentinels: Sequence[str] = ()
    nameless: str = ""

    @property
    def is_complete(self) -> bool:
        """Return whether this host's variables name both Sentinels and a master.

        A host that lacks either is not expected to have the deployment's other options.
        """
        return self.names_sentinels and not self.nameless


def plan(hostvars: HostVars, batch: Sequence[str], own: Result, has_identified: bool = False) -> dict[str, Any]:
    """Group the play's current hosts (``batch``) by deployment, and choose one host per group to run the role.

    That host is called the leader. ``own`` is the current host's result of the role's validation task. If the returned
    ``to_identify`` lists hosts, they must query their Sentinels, and this function is called again with
    ``has_identified``.

    Otherwise the result has each leader's merged options and warnings (``joined``), each host's leader or error
    (``leaders``, ``refusals``), and whether one run covers all hosts (``is_once``).
    """
    role, task = own["role"], own["task"]
    guards = _collect_guard_results(hostvars, batch, role, task)
    members = _read_members(guards)
    routes = _by_route(members)
    if len(routes) > 1 and not has_identified:
        return {"to_identify": [route[0].host for route in routes]}
    groups = _by_servers(routes, hostvars) if has_identified else routes
    refusals = _collect_invalid_hosts(role, guards, groups)
    groups = _select_acting_groups(role, groups)
    if refusal := _refusal(role, groups):
        refusals |= dict.fromkeys((member.host for member in members), refused(role, *refusal))
        groups = []
    has_one = len(groups) <= 1 and all(member.run_once for member in members)
    return {
        "to_identify": [],
        "role": role,
        "task": task,
        "joined": {group[0].host: _instruct_leader(role, group, has_one) for group in groups},
        "leaders": {member.host: group[0].host for group in groups for member in group},
        "refusals": refusals,
        "is_once": has_one and not refusals,
        "stops_others": has_one and len(guards) < len(batch),
        "has_hooks": any(_hooks(group[0]) for group in groups),
        "hooks": {group[0].host: _hooks(group[0]) for group in groups},
    }


def _collect_guard_results(hostvars: HostVars, batch: Sequence[str], role: str, task: str) -> dict[str, Result]:
    """Map each host in ``batch`` to its result of the role's first task, which validates the variables.

    ``task`` identifies that task, so that results left by an earlier call of the same role are ignored.
    """
    guards = {host: hostvars[host].get(f"__{role}_guard") or {} for host in batch}
    return {host: guard for host, guard in guards.items() if guard.get("task") == task}


def _read_members(guards: Mapping[str, Result]) -> list[Member]:
    """Return a ``Member`` for each host whose variables are valid. ``guards`` maps hosts to validation results."""
    return [
        Member(host, **guard["member"], nameless=guard.get("nameless", ""))
        for host, guard in guards.items()
        if "member" in guard
    ]


def _collect_invalid_hosts(role: str, guards: Mapping[str, Result], groups: Sequence[list[Member]]) -> dict[str, Any]:
    """Map hosts to errors, for hosts whose variables are invalid or whose deployment was given no master name.

    ``guards`` has each host's validation result, and ``groups`` has the hosts grouped by deployment.
    """
    refusals = {host: guard["refusal"] for host, guard in guards.items() if "refusal" in guard}
    nameless = (member for group in groups if group[0].nameless for member in group)
    return refusals | {member.host: refused(role, "option_invalid", member.nameless) for member in nameless}


def _select_acting_groups(role: str, groups: Sequence[list[Member]]) -> list[list[Member]]:
    """Return the groups of hosts for which the role will run, once per group.

    ``groups`` has the hosts by deployment; groups that lack a required master name are dropped. For the pre-check and
    post-check, groups are split further, so that each distinct set of options is checked.
    """
    named = [group for group in groups if not group[0].nameless]
    return [same for group in named for same in _by_settings(group)] if role in CHECK_ROLES else named


def _instruct_leader(role: str, group: Sequence[Member], is_once: bool) -> dict[str, Any]:
    """Return the merged options and warnings with which the first host of ``group`` runs the role for the whole group.

    ``is_once`` says whether that single run covers all current hosts of the play.
    """
    return {
        "role": role,
        "is_once": is_once,
        "options": _merge_options(role, group),
        "warnings": list(_override_warnings(group)),
    }


def _by_route(members: Sequence[Member]) -> list[list[Member]]:
    """Group the hosts that have the same connection settings (their route).

    A host with neither Sentinels nor a delegate of its own joins the first host that names a deployment.
    """
    named = [member for member in members if member.is_complete]
    routes: dict[str, list[Member]] = {}
    for member in sorted(members, key=lambda member: (bool(member.nameless), not member.names_sentinels)):
        follows = member.run_once and not member.names_sentinels
        guides = (other for other in named if follows and member.delegates in (other.delegates, ["localhost"]))
        routes.setdefault(next(guides, member).route, []).append(member)
    return list(routes.values())


def _by_servers(routes: Sequence[list[Member]], hostvars: HostVars) -> list[list[Member]]:
    """Merge groups of hosts (``routes``) whose different connection settings turn out to reach the same masters.

    A group whose Sentinels did not answer joins the deployment that has a server on the group's first host. If the
    Sentinels rejected the login, they may belong to a second deployment on that host, so a Sentinel address must match
    too.
    """
    seen = [(hostvars[route[0].host]["__window_topology"].get("masters") or {}, route) for route in routes]
    groups: list[tuple[Result, list[Member]]] = []
    for masters, route in sorted(seen, key=lambda pair: (bool(pair[1][0].nameless), not pair[0])):
        is_rejected = hostvars[route[0].host]["__window_topology"].get("error") in _LOGIN_ERRORS
        candidates = (group for group in groups if not is_rejected or _names_a_sentinel_of(group[0], route[0]))
        same = (members for others, members in candidates if _is_same(others, masters, route[0]))
        if (members := next(same, None)) is None:
            groups.append((masters, list(route)))
        else:
            members.extend(route)
    return [members for _masters, members in groups]


def _names_a_sentinel_of(known: Result, member: Member) -> bool:
    listed = (sentinel["address"] for master in known.values() for sentinel in master["sentinels"])
    return any(address.lower() in member.sentinels for address in listed)


def _is_same(known: Result, masters: Result, member: Member) -> bool:
    if masters:
        return bool(member.nameless or known.keys() == masters.keys()) and bool(server_ids(known) & server_ids(masters))
    name = next((value for variable, value in member.settings.items() if variable.endswith("_master_name")), "")
    servers = (server for master in known.values() for server in (*master["sentinels"], *master["nodes"]))
    return name in ("", *known) and any(host_part(server["address"]) in member.addresses for server in servers)


def _by_settings(group: Sequence[Member]) -> list[list[Member]]:
    """Split the hosts of one deployment into groups that have the same check options."""
    parts: list[list[Member]] = []
    for member in group:
        if (same := next((part for part in parts if not _differences(part[0], member)), None)) is None:
            parts.append([member])
        else:
            same.append(member)
    return parts


def _differences(leader: Member, other: Member) -> list[str]:
    """Return the names of the role variables whose values differ between two hosts of one deployment.

    Variables that are merged across hosts (such as ``avoid``), or whose difference is harmless, are left out.
    """
    if other not in _comparable_hosts((leader, other)):
        return []
    return [
        variable
        for variable, value in leader.settings.items()
        if value != other.settings[variable] and not variable.endswith((*_JOINED, *_OF_NO_CONSEQUENCE))
    ]


def _conflicts(group: Sequence[Member]) -> Iterator[tuple[Member, Member, list[str]]]:
    """Yield (host, other host, variable names) for each disagreement that makes one run for all hosts unsafe.

    The first host of ``group`` runs the role for the others. If only that host sets ``accept_loss``, for example, the
    run could lose writes that another host wants kept. Different targets conflict too.
    """
    leader = group[0]
    for other in group[1:]:
        names = [name for name in _differences(leader, other) if name == "check_mode" or _is_risk(name, leader)]
        if names:
            yield leader, other, names
    for variable in (name for name in leader.settings if name.endswith(_WHERE_TO_ACT)):
        first, *others = [member for member in _comparable_hosts(group) if member.settings[variable]] or [leader]
        yield from (
            (first, other, [variable]) for other in others if other.settings[variable] != first.settings[variable]
        )


def _comparable_hosts(group: Sequence[Member]) -> list[Member]:
    """Return the hosts of ``group`` whose options are compared with those of the first host, which runs the role.

    If the first host's variables name Sentinels and a master, hosts that lack either are left out. Those hosts only add
    to merged options such as ``avoid``.
    """
    return [member for member in group if member.is_complete == group[0].is_complete and not member.nameless]


def _is_risk(variable: str, member: Member) -> bool:
    if variable.endswith(_NARROWING):
        return bool(member.settings[variable])
    return any(variable.endswith(option) and member.settings[variable] == value for option, value in _RISKS.items())


def _override_warnings(group: Sequence[Member]) -> Iterator[str]:
    """Yield a warning if other hosts' options are ignored because the first host of ``group`` runs the role for all."""
    leader, *others = group
    names = {
        member.host: [name for name in _differences(leader, member) if not name.endswith(_WHERE_TO_ACT)]
        for member in others
    }
    if hosts := [host for host in names if names[host]]:
        variables = ", ".join(dict.fromkeys(chain(*names.values())))
        yield (
            f"The role acts once, with the {variables} of {leader.host}. It ignores the different values of "
            f"{abridged(hosts)}."
        )


def _refusal(role: str, groups: Sequence[Sequence[Member]]) -> tuple[str, str] | None:
    """Return (error code, message) if the role cannot run once for each group of hosts; otherwise ``None``.

    ``groups`` has the hosts by deployment. Errors are conflicting options within a group, and several deployments under
    ``run_once`` unless the role only checks.
    """
    if len(groups) > 1 and role not in CHECK_ROLES and any(member.run_once for group in groups for member in group):
        return "several_deployments", (
            f"Nothing was changed: {abridged([group[0].host for group in groups])} name different masters, or could "
            "not be confirmed as one deployment. To act on each deployment, set redis_ha_run_once: false. "
            "Otherwise run the play for the hosts of one deployment."
        )
    for one, other, names in chain(*map(_conflicts, groups)):
        return "hosts_disagree", (
            f"Nothing was changed: {one.host} and {other.host} belong to one deployment, "
            f"but differ in {', '.join(names)}. "
            "Give all its hosts the same value, or run them one at a time with serial: 1."
        )
    return None


def _merge_options(role: str, group: Sequence[Member]) -> dict[str, dict[str, Any]]:
    """Merge the options of all hosts in a group.

    The role's own options are returned under ``options``, and those of its checks under each check role's name.
    """
    joined: dict[str, dict[str, Any]] = {}
    for variable in group[0].settings:
        members = _comparable_hosts(group) if variable.endswith(_WHERE_TO_ACT) else group
        given = [value for member in members if (value := member.settings[variable])]
        owner = next((name for name in (role, *CHECK_ROLES) if variable.startswith(f"{name}_")), "")
        option = variable.removeprefix(f"{owner}_")
        if given and (value := _merge_values(option, given)) is not None:
            joined.setdefault("options" if owner == role else owner, {})[option] = value
    return joined


def _merge_values(option: str, given: Sequence[Any]) -> Any:
    """Merge the values that several hosts give for one option; ``None`` if this option is not merged.

    Lists such as ``avoid`` are combined. The earliest deadline wins, as does the longest timeout, or the only target.
    """
    if option in JOINED_OPTIONS:
        return list(dict.fromkeys(chain(*given)))
    if option == "not_after":
        return min(given)
    if option.endswith(_TIME_LIMITS):
        return max(given)
    return given[0] if f"_{option}" in _WHERE_TO_ACT else None


def _hooks(member: Member) -> dict[str, Any]:
    return {variable: value for variable, value in member.settings.items() if value and variable.endswith("_tasks")}


def result_variable(role: str) -> str:
    """Return the name of the variable that records a role's failure, such as ``drain_result``; empty if none does.

    ``recover_result`` does not qualify, because its keys are master names.
    """
    return name if (name := f"{role}_result") in ROLE_RESULTS and role != "recover" else ""


def refused(role: str, error: str, message: str) -> dict[str, Any]:
    """Build the error and the role's result for a host on which the role refuses to start.

    ``error`` is the error code. roles/window/tasks/redis_ha_fail.yml stores the result and fails the host.
    """
    result = {"changed": False, "failed": True, "outcome": "refused", "error": error, "msg": message}
    return {"error": error, "msg": message, "variable": result_variable(role), "result": result}


def result_source_host(batch: Result, host: str) -> str:
    """Return the host that ran the role on behalf of ``host``; empty if ``host`` has no results to copy from there.

    ``batch`` is the grouping of hosts that :func:`plan` returned.
    """
    leader = batch["leaders"].get(host, "")
    return "" if leader == host and not batch["is_once"] else str(leader)


def results(batch: Result, variables: Result) -> dict[str, Any]:
    """Pick the role's results, with those of its checks and report, from the ``variables`` of the host that ran it.

    ``batch`` is the result of :func:`plan`, and supplies the role's name.
    """
    role = batch["role"]
    prefixes = (role,) if role in CHECK_ROLES else (role, *CHECK_ROLES, "report")
    names = (name for name in sorted(ROLE_RESULTS) if name in variables and name.startswith(prefixes))
    return {name: without_deprecated(variables[name]) for name in names}


def failure(hostvars: HostVars, batch: Result, host: str, alive: Sequence[str]) -> dict[str, Any]:
    """Return the error with which ``host`` must fail after one host ran the role for several; empty on success.

    Either ``host`` was rejected beforehand, or the host that ran the role has failed or is no longer among the play's
    ``alive`` hosts. ``batch`` is the grouping of hosts that :func:`plan` returned.
    """
    if host in batch["refusals"]:
        return dict(batch["refusals"][host])
    leader = batch["leaders"][host]
    if leader not in alive:
        lost = refused(
            batch["role"],
            "leader_lost",
            f"{leader} ran the role for this host, and has left the play. Run the status playbook to see where the "
            "master is.",
        )
        return {**lost, "result": {**lost["result"], "outcome": "unknown"}}
    saved = hostvars[leader].get("__window_failure") or {}
    if saved.get("task") != batch["task"]:
        return {}
    return {"msg": failure_of(saved["cause"]), **{key: saved["cause"].get(key) for key in ("error", "remedy")}}
