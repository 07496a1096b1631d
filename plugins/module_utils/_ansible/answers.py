# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Builds each module's ``msg`` for a successful run, and its shortened result for the option ``brief``.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Callable, NamedTuple

from .._model.abridged import abridged
from .._model.address import Address
from .._model.notes import has_only_saved_roles, paused_for, warnings_of
from .._model.wording import ACTION_WORDS, counted

Result = Mapping[str, Any]

BRIEF: dict[str, dict[str, Any]] = {"brief": {"type": "bool", "default": False}}
"""The option that doc_fragments/brief.py documents."""

_ALWAYS = ("changed", "failed", "msg", "error", "remedy", "diff")
_OF_A_MOVE = ("outcome", "old_master", "new_master", "lossless", "write_gap_ms", "way_back", "notes", "repaired")
MAX_NAMED = 3


def without_steps(result: Result) -> dict[str, Any]:
    """Return the result without ``timeline`` and ``progress``, which are the only long parts of most results."""
    return {key: value for key, value in result.items() if key not in ("timeline", "progress")}


class Answer(NamedTuple):
    """The two functions that build a module's ``msg``, and its shortened result for the option ``brief``.

    Attributes:
        sentence: Makes ``msg`` from a result that has none, and from the options.
        shortened: Makes the result for ``brief``.
    """

    sentence: Callable[[Result, Result], str] | None = None
    shortened: Callable[[Result], dict[str, Any]] = without_steps

    def of(self, result: Result, params: Result) -> dict[str, Any]:
        """Return the final result: add ``msg`` if it is missing, and shorten the result if ``brief`` is set."""
        whole = dict(result)
        if self.sentence and not whole.get("msg"):
            whole["msg"] = f"{self.sentence(whole, params).rstrip('.')}."
        return self.shortened(whole) if params["brief"] else whole


def _keep_keys(result: Result, *keys: str) -> dict[str, Any]:
    return {key: value for key, value in result.items() if key in keys or key in _ALWAYS}


def _format_address(node: Result | None) -> str:
    return str(Address(node["host"], node["port"])) if node else "an unknown node"


def _pause(result: Result) -> str:
    gap_ms = result["write_gap_ms"]
    return "" if gap_ms is None else "; writes " + paused_for(f"{gap_ms:g} ms", result.get("notes", ()))


def _describe_switchover(result: Result, params: Result) -> str:
    name, old, new = params["master_name"], _format_address(result["old_master"]), _format_address(result["new_master"])
    if result["outcome"] == "planned":
        return _describe_plan(result["plan"], name, old, new)
    loss = {True: "; no write was lost", False: f"; writes may be lost: {result['lossless_reason']}", None: ""}
    if result["outcome"] == "switched":
        return f"{name} was moved from {old} to {new}{_pause(result)}{loss[result['lossless']]}"
    repaired = "; only repairs were made" if result["repaired"] else ""
    if has_only_saved_roles(result["repaired"]):
        repaired = "; the roles were saved with CONFIG REWRITE"
    first_warning = ""
    if warnings := warnings_of(result):
        first_warning = f"{warnings[0].partition('. ')[0]}. "
    return (
        f"{first_warning}{name} stays on {_format_address(result['new_master'] or result['old_master'])}"
        f"{repaired}{loss[result['lossless']]}"
    )


def _describe_plan(plan: Result, name: str, old: str, new: str) -> str:
    if plan["action"] != "move":
        details = "; ".join(plan["notes"] or plan["repairs"])
        return f"A run for {name} would {ACTION_WORDS[plan['action']]}: {details}".rstrip(": ")
    stop_ms = plan["expected_write_stop_ms"]
    pause = f"; writes would pause for about {stop_ms:g} ms" if stop_ms else ""
    warned = "".join(f". Warning: {text.partition('. ')[0].rstrip('.')}" for text in warnings_of(plan))
    return f"{name} would be moved from {old} to {new}, with the strategy {plan['strategy']}{pause}{warned}"


def _brief_move(result: Result, *more: str) -> dict[str, Any]:
    """Shorten a switchover's result for the option ``brief``, keeping the main keys and the keys named in ``more``.

    The reason for a failure or for a possible loss of writes is always kept.
    """
    why = [*(["lossless_reason"] if result.get("lossless") is False else []), *(["phase"] if result["error"] else [])]
    clients = ["clients"] if result.get("outcome") == "planned" and result.get("clients") else []
    return _keep_keys(result, *_OF_A_MOVE, *why, *clients, *more)


def _brief_drain(result: Result) -> dict[str, Any]:
    """Shorten the result of the module ``drain`` for the option ``brief``.

    Masters with no change, failure or possible data loss are left out.
    """
    concerned = [
        _brief_move(move, "name", "planned_master")
        for move in result["masters"]
        if move["outcome"] != "unchanged" or move["changed"] or move["lossless"] is False
    ]
    return {**_keep_keys(result, "counts", "unknown_hosts", "longest_write_gap_ms", "way_back"), "masters": concerned}


def _brief_recovery(result: Result) -> dict[str, Any]:
    """Shorten the result of the module ``recover`` for the option ``brief``.

    The table of nodes is kept if the operator still needs it to decide how to recover. Ansible prints the keys in
    alphabetical order, so the long ``nodes`` pushes ``msg`` off the screen. A failure's cause is therefore repeated in
    ``notes``, which is printed with the command and the table on the last screen.
    """
    table = ["nodes", "table", "certainty"] if result["outcome"] in ("planned", "refused", "aborted") else []
    found = [key for key in ("held", "kept", "endangered", "suggested_target") if result.get(key)]
    brief = _brief_move(result, "discarded", "silent", *table, *found)
    if not (result["error"] and brief.get("nodes")):
        return brief
    return {**brief, "notes": [*brief["notes"], result["msg"].removesuffix(result["remedy"]).strip()]}


def _health(result: Result, params: Result) -> str:
    names = {
        status: list(dict.fromkeys(check["name"] for check in result["checks"] if check["status"] == status))
        for status in ("critical", "warning", "ok")
    }
    found = "; ".join(
        f"{status}: {abridged(names[status], MAX_NAMED)}" for status in ("critical", "warning") if names[status]
    )
    first = f"{result['state']['detail']}. " if result["state"]["detail"] else ""
    if found and not first:
        # The name of a check says neither where nor why.
        worst = next(
            check for status in ("critical", "warning") for check in result["checks"] if check["status"] == status
        )
        found += f". Worst finding: {worst['detail'].rstrip('.')}"
        if result["state"].get("name") == "master_unreachable":
            # The master denies us access, so its health is not known.
            return f"{params['master_name']} could not be checked: {worst['detail'].rstrip('.')}. {worst['remedy']}"
    # Before a move, the fence of an interrupted run is only a warning. A master that refuses writes is not healthy all
    # the same.
    passed = "has no critical finding" if first else "is healthy"
    state = passed if result["healthy"] else "is not healthy"
    return f"{first}{params['master_name']} {state}; {found or counted(len(names['ok']), 'check') + ' passed'}"


def _brief_health(result: Result) -> dict[str, Any]:
    wrong = {"checks": [check for check in result["checks"] if check["status"] != "ok"]} if "checks" in result else {}
    return {**_keep_keys(result, "healthy"), **wrong}


def _brief_status(result: Result) -> dict[str, Any]:
    rows = result.get("masters", {}).items()
    unwell = {name: _keep_keys(row, "status", "master", "findings") for name, row in rows if row["findings"]}
    return {**_keep_keys(result, "status"), **({"masters": unwell} if "masters" in result else {})}


def _topology(result: Result, _params: Result) -> str:
    masters = result["masters"]
    places = [
        f"{name} on {deployment['master']}"
        if deployment["master"]
        else f"{name} (the Sentinels gave no address, or different ones)"
        for name, deployment in masters.items()
    ]
    return (
        f"{counted(len(masters), 'master')}: {abridged(places, MAX_NAMED)}"
        if masters
        else "The Sentinels that answered monitor no master"
    )


def _brief_topology(result: Result) -> dict[str, Any]:
    """Shorten the result of ``topology_info`` for the option ``brief``.

    Every server keeps its address and any error. A node also keeps ``role`` and ``cordoned`` (whether the operator has
    excluded it from promotion), and a Sentinel the master that it reports.
    """
    masters = {
        name: {
            "master": view["master"],
            "nodes": [_keep_keys(node, "address", "role", "cordoned") for node in view["nodes"]],
            "sentinels": [_keep_keys(sentinel, "address", "master") for sentinel in view["sentinels"]],
        }
        for name, view in result.get("masters", {}).items()
    }
    return {**result, "masters": masters} if masters else dict(result)


def _describe_marker(result: Result, _params: Result) -> str:
    master = _format_address(result["master"])
    if not result["arrived"]:
        return f"A key would be written on {master}"
    return f"A key that was written on {master} has arrived on {counted(len(result['replicas']), 'replica')}"


def _replicas(result: Result, params: Result) -> str:
    name = params["master_name"]
    if not result["settled"]:
        if first := next((check for check in result["unsettled"] if check["name"] == "master_settled"), None):
            return f"{first['detail']}. {name} has not settled"
        return f"{name} has not settled: {abridged([check['detail'] for check in result['unsettled']], MAX_NAMED)}"
    return f"{name} has settled: every required replica is in sync, and the Sentinels that answer agree"


def _servers(result: Result, _params: Result) -> str:
    if result["settled"]:
        return "Every expected server is up, with replicas in sync and Sentinels ready"
    first = next((f"{row['detail']}. " for row in result["missing"] if row["master_name"] and not row["server"]), "")
    servers = list(dict.fromkeys(f"{row['server']} {row['detail']}" for row in result["missing"] if row["server"]))
    return f"{first}Not every server is back" + (f": {abridged(servers, MAX_NAMED)}" if servers else "")


def _describe_failover(result: Result, params: Result) -> str:
    name, old = params["master_name"], _format_address(result["old_master"])
    if result["new_master"] is None:
        return f"A run would wait for {name} to fail over from {old}"
    return f"Sentinel has moved {name} from {old} to {_format_address(result['new_master'])}{_pause(result)}"


OF_FAILOVER = Answer(_describe_switchover, _brief_move)
OF_DRAIN = Answer(None, _brief_drain)
OF_RECOVER = Answer(None, _brief_recovery)
OF_HEALTH = Answer(_health, _brief_health)
OF_STATUS = Answer(None, _brief_status)
OF_TOPOLOGY = Answer(_topology, _brief_topology)
OF_MARKER = Answer(_describe_marker)
OF_REPLICAS = Answer(_replicas)
OF_SERVERS = Answer(_servers)
OF_WATCH = Answer(_describe_failover)
