# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The course of a run of the role failover: which tasks come next, and the result in the end.

Pure: results of the modules go in, decisions come out. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ...module_utils._model.no_log import is_masked
from .._common.text import address, address_parts, listed

Result = Mapping[str, Any]

MOVED = frozenset({"switched", "incomplete"})
DONE = frozenset({"switched", "unchanged", "planned"})
"""Outcomes of a module that did not fail."""

NOT_KNOWN_WHY = "it is not known why"

NOTHING: dict[str, Any] = {
    "changed": False,
    "outcome": "refused",
    "phase": "check",
    "error": None,
    "remedy": None,
    "seen": {},
    "strategy": None,
    "promotion": None,
    "promotion_reason": None,
    "old_master": None,
    "new_master": None,
    "leader": None,
    "plan": None,
    "lossless": None,
    "lossless_reason": "nothing was moved",
    "write_gap_ms": None,
    "agree_ms": None,
    "started_at": None,
    "fenced_at": None,
    "ended_at": None,
    "phases_ms": {},
    "timeline": [],
    "replicas": [],
    "repaired": [],
    "notes": [],
    "server_versions": {},
    "request": {},
    "way_back": None,
    "understood": None,
}
"""Every key of the module's result, for a run that ended before the module was called."""

CRASH: dict[str, Any] = {
    "changed": True,
    "outcome": "unknown",
    "phase": "failover",
    "error": "module_failed",
    "remedy": "Look with topology_info where the master is, then run it again.",
}
"""The result of a run in which the module ended without a result."""

ELSEWHERE: dict[str, Any] = {
    "outcome": "incomplete",
    "error": "master_elsewhere",
    "remedy": "Run again without expected_master: the run moves the master from where it is now.",
}
"""What changes in a result if the master is not where the caller wants it."""

STAYS = frozenset({"nothing", "repair"})
"""The actions of a plan in which the master stays where it is."""


@dataclass(frozen=True)
class Seen:
    """The results that a run of the role has so far. What has not run yet is empty.

    Attributes:
        request: ``target``, ``avoid`` and ``expected_master`` as the caller gave them.
        confirm: Whether the role asks a person before the move.
        confirmed: Whether a person has typed yes.
        checked_after: Whether the checks afterwards were begun.
        plan: What the module returned in check mode, before the move.
        move: What the module returned.
        again: What the module returned in its second run. There is one if it is not known how the first one ended.
        place: What the module returned in check mode after its second run, when it was asked for ``target`` and ``avoid`` again.
        finish: What the module returned when it was called to put back what was left.
        before: What health_check returned before the move.
        after: What health_check returned after the move.
        cause: The result of the task that failed.
        task: The name of that task.
        own_tasks: Whether that task is one of the operator's own tasks after the move.
    """

    request: Result = field(default_factory=dict)
    confirm: bool = False
    confirmed: bool = False
    checked_after: bool = False
    plan: Result = field(default_factory=dict)
    move: Result = field(default_factory=dict)
    again: Result = field(default_factory=dict)
    place: Result = field(default_factory=dict)
    finish: Result = field(default_factory=dict)
    before: Result = field(default_factory=dict)
    after: Result = field(default_factory=dict)
    cause: Result = field(default_factory=dict)
    task: str = ""
    own_tasks: bool = False


@dataclass(frozen=True)
class Conclusion:
    """The conclusion from a run of the role.

    Attributes:
        result: The outcome of the whole run, in the form of the module's result.
        failure: What has failed: ``stage``, ``task``, ``msg``; empty if nothing did.
    """

    result: dict[str, Any]
    failure: dict[str, str]


def stages_before(precheck: bool, plan_first: bool) -> list[str]:
    """The files of tasks to run before the move, in their order.

    Args:
        precheck: Whether the checks before the move are wanted.
        plan_first: Whether a person or the operator's own tasks look at the plan before the move.
    """
    # If the module is interrupted, only the state before the move tells whether it has moved the master.
    return ["precheck" if precheck else "look", *(["plan"] if plan_first else [])]


def stages_after(now: Result, ran_again: bool, postcheck: bool, check_mode: bool) -> list[str]:
    """The files of tasks to run after the move, in their order; none if the module's result needs no further look.

    Args:
        now: The result of the module.
        ran_again: Whether the module has run twice. It never runs a third time.
        postcheck: Whether the checks after the move are wanted.
        check_mode: Whether the role runs in check mode.
    """
    if check_mode:
        return []
    if is_interrupted(now) and not ran_again:
        return ["again"]
    if postcheck and (now.get("outcome") in DONE or is_late(now)):
        # If the module returned "switched", it has just seen every replica follow. Then there is nothing to wait for.
        seen_followed = now["outcome"] == "switched" and not ran_again
        return ["afterwards"] if seen_followed else ["wait", "afterwards"]
    return ["see"] if now.get("outcome", "unknown") in ("incomplete", "unknown") else []


def is_interrupted(move: Result) -> bool:
    """Whether it is not known how the module ended: it was killed, lost its connection, or could not find out itself."""
    ran = bool(move) and not move.get("skipped")
    return ran and move.get("outcome", "unknown") == "unknown"


def is_late(move: Result) -> bool:
    """Whether the master was moved and the module has left something to do, as a rule a replica that is still on its way.

    A file that cannot be written is not late: time does not mend it, and the check afterwards does not see it.
    """
    is_left = move.get("outcome") == "incomplete" and move.get("error") == "left_to_do"
    return is_left and not (move.get("seen") or {}).get("unwritable")


def second_request(request: Mapping[str, Any], before: Result, now: Result) -> dict[str, Any]:
    """The options for the second run of the module, which finishes what the first one began and never moves the master again.

    Args:
        request: ``target``, ``avoid`` and ``expected_master`` as the caller gave them.
        before: What health_check saw before the move.
        now: What health_check sees now.
    """
    if moved_to := _moved_to(request, before, now):
        # If the module is asked for the current master, it moves nothing and puts back what is left.
        return {"target": moved_to, "expected_master": moved_to, "avoid": []}
    return {**request, "expected_master": _was(request, before) or _named(now)}


def is_place_in_doubt(request: Mapping[str, Any], before: Result, now: Result) -> bool:
    """Whether the caller has said where the master should be, and the second run is not told. The arguments are those of ``second_request``."""
    return bool((request.get("target") or request.get("avoid")) and _moved_to(request, before, now))


def _was(request: Mapping[str, Any], before: Result) -> str:
    return _named(before) or str(request.get("expected_master") or "")


def _moved_to(request: Mapping[str, Any], before: Result, now: Result) -> str:
    """The address of the master if it was moved before the second run; otherwise empty."""
    was, named = _was(request, before), _named(now)
    return named if was and named != was else ""


def is_to_put_back(result: Result, settled: bool) -> bool:
    """Whether to run the module again, because replicas that came late may have settings that it could not put back before.

    The module needs the address of the new master for that, so Ansible must not have masked it.
    """
    named = not is_masked(address(result.get("new_master")))
    return bool(result.get("outcome") == "incomplete" and settled and named)


def _named(health: Result) -> str:
    """The address of the master that the Sentinels name. If Ansible has masked it, the run id of the master stands for the host."""
    snapshot = health.get("snapshot") or {}
    named = str(snapshot.get("master") or "")
    if not is_masked(named):
        return named
    masters = [
        node for node in snapshot.get("nodes") or () if node.get("role") == "master" and node["address"] == named
    ]
    ids = [str(node["run_id"]) for node in masters if node.get("run_id") and not is_masked(node["run_id"])]
    return f"{ids[0]}:{named.rpartition(':')[2]}" if len(ids) == 1 else ""


def moved(seen: Seen) -> dict[str, Any]:
    """The result of the module. If it has run twice, this is the second result, with a note about the first run."""
    if not is_interrupted(seen.move) or not seen.again:
        return _without_sentence(seen.move)
    result = _after_second_run(seen)
    if seen.place and (result.get("outcome") in DONE or is_late(result)):
        result.update(_misplaced(seen, result))
    if seen.move.get("lossless") is False:
        # The second run sees only what is left. It cannot take back what the first one has seen.
        result.update(lossless=False, lossless_reason=seen.move["lossless_reason"])
    return result


def _without_sentence(result: Result) -> dict[str, Any]:
    """The role's ``msg`` says what went wrong. What the module says of a run that ended well may be untrue of the role as a whole."""
    is_well = result.get("outcome") in DONE and not result.get("error")
    return {key: value for key, value in result.items() if key != "msg" or not is_well}


def _after_second_run(seen: Seen) -> dict[str, Any]:
    first = str(seen.move.get("msg") or NOT_KNOWN_WHY).strip().partition("\n")[0]
    note = f"the first run ended without a known outcome ({first}); this is the result of the second run"
    again = {**NOTHING, **_without_sentence(seen.again)} if seen.again.get("outcome") else dict(seen.again)
    if not again.get("outcome"):
        return {**seen.move, **again}
    again["notes"] = [*again.get("notes", ()), note]
    if again["outcome"] == "refused" and (again.get("plan") or {}).get("action") != "move":
        # A plan for a move shows that the first run had left nothing half done. Without it, nobody knows what the first run has done.
        said = f"the run was interrupted ({first}), and a second run, which was to finish the move, was refused: {again.get('msg')}"
        return {
            **again,
            "changed": True,
            "outcome": "unknown",
            "msg": said,
            "lossless_reason": "it is not known what the first run has done",
        }
    old, new = _named(seen.before), address(again.get("new_master"))
    if is_masked(new):
        # If the master was moved already, the second run was given the current master as its target.
        new = str((again.get("request") or {}).get("target") or "")
    if again["outcome"] == "unchanged" and old and new and old != new:
        again.update(
            changed=True,
            outcome="switched",
            old_master=address_parts(str(seen.before["snapshot"]["master"])),
            lossless=False,
            lossless_reason="the run that moved the master ended without a result, and left no proof; the check afterwards compares with what was seen before",
        )
    return again


def _misplaced(seen: Seen, result: Result) -> dict[str, Any]:
    """What changes in the result of the second run, unless the module has seen the master where the caller wants it."""
    action = (seen.place.get("plan") or {}).get("action")
    if action in STAYS:
        return {}
    hosts = ", ".join(listed(seen.request.get("avoid")))
    asked = " and ".join(filter(None, (seen.request.get("target"), hosts and f"to leave {hosts}")))
    said = [f"the run was interrupted; the master is {address(result.get('new_master'))}, but the request was {asked}"]
    if seen.place.get("outcome") not in DONE:
        said.append(f"a check of that request has failed: {seen.place.get('msg') or NOT_KNOWN_WHY}")
    if is_late(result):
        said.append(str(result.get("msg")))
    return {**ELSEWHERE, "msg": "; ".join(said)}


def conclude(seen: Seen, failed: bool) -> Conclusion:
    """Draw the conclusion from a run of the role.

    Args:
        seen: What was seen.
        failed: Whether a task has failed. If none has, the result of the module decides.
    """
    result = moved(seen)
    if not failed and (result.get("outcome") in DONE or seen.checked_after):
        if is_late(result):
            result = {**result, **_in_time_after_all(result, seen.finish)}
        return Conclusion({**NOTHING, **result, "failed": False}, {})
    stage = stage_of(seen)
    messages = _messages(seen, result, failed)
    started = seen.plan if stage in ("plan", "confirm", "before") else result
    concluded = {
        **NOTHING,
        **started,
        "failed": True,
        "msg": messages[-1],
        **_verdict(stage, seen, result),
    }
    task = seen.task if failed else "Move"
    return Conclusion(concluded, {"stage": stage, "task": task, "msg": "\n".join(dict.fromkeys(messages))})


def stage_of(seen: Seen) -> str:
    """The stage in which the role failed: ``precheck``, ``plan``, ``confirm``, ``before``, ``failover``, ``postcheck`` or ``after``."""
    if seen.own_tasks:
        return "after"
    if seen.move:
        return "postcheck" if seen.checked_after else "failover"
    if not seen.plan:
        return "precheck"
    if seen.plan.get("outcome") not in DONE:
        return "plan"
    return "confirm" if seen.confirm and not seen.confirmed else "before"


def _messages(seen: Seen, result: Result, failed: bool) -> list[str]:
    # The module's message about what is left comes first, then the message of the check after the move.
    said = [str(result["msg"])] if result.get("msg") and (is_late(result) or not failed) else []
    if failed or not said:
        said.append(_message_of(seen.cause, seen))
    return [text.strip() for text in said]


def _message_of(cause: Result, seen: Seen) -> str:
    text = str(cause.get("msg") or NOT_KNOWN_WHY)
    if seen.own_tasks:
        return f"The failover is {moved(seen).get('outcome')}; failover_after_tasks have failed: {text}"
    return text


def _verdict(stage: str, seen: Seen, result: Result) -> dict[str, Any]:
    """What a failure in this stage changes in the result. If the module itself has failed with an outcome, that outcome stands."""
    return {
        "precheck": _refused(
            "precheck",
            str(seen.cause.get("error") or "precheck_failed"),
            str(seen.cause.get("remedy") or "Mend what has failed, or accept it by its name in precheck_waivers."),
        ),
        "plan": {} if seen.plan.get("outcome") else {**CRASH, "changed": False, "outcome": "refused", "phase": "plan"},
        "confirm": _refused("confirm", "not_confirmed", "Run it again and type yes, or run it without confirm."),
        "before": _refused("before", "vetoed", "Look at what failover_before_tasks says, and run it again."),
        "failover": {} if result.get("outcome") else CRASH,
        "postcheck": {
            "outcome": "incomplete" if result.get("outcome") == "switched" else result.get("outcome", "unknown"),
            "phase": "postcheck",
            "error": result.get("error") or "postcheck_failed",
            "remedy": "Mend what is named, then run the check afterwards again; a replica that is only slow needs nothing but time.",
        },
        "after": {
            "phase": "after",
            "error": "after_tasks_failed",
            "remedy": "The master is where it should be. Look at what failover_after_tasks says, and do by hand what they were to do.",
        },
    }[stage]


def _refused(phase: str, error: str, remedy: str) -> dict[str, Any]:
    return {"changed": False, "outcome": "refused", "phase": phase, "error": error, "remedy": remedy}


def _in_time_after_all(result: Result, finish: Result) -> dict[str, Any]:
    """What changes in a result if the replicas came after the module had run out of time."""
    replicas = [
        row if row.get("excused") else {**row, "following": True, "detail": "follows, after some time"}
        for row in result.get("replicas", ())
    ]
    note = (
        f"the module ran out of time with something left to do: {result.get('msg')} The check afterwards found it done"
    )
    return {
        "outcome": "switched",
        "error": None,
        "remedy": None,
        "seen": {},
        "replicas": replicas,
        "repaired": [*result.get("repaired", ()), *finish.get("repaired", ())],
        "notes": [*result.get("notes", ()), note],
    }


def waive(health: Result, waivers: Any) -> dict[str, Any]:
    """The result of health_check in which each failed check that somebody has waived has the status ``waived``.

    Args:
        health: What health_check returned.
        waivers: The names of the waived checks, as ``listed`` takes them.
    """
    if "checks" not in health:
        return dict(health)
    names = listed(waivers)
    checks = [
        {**check, "status": "waived"} if check["status"] == "critical" and check["name"] in names else check
        for check in health["checks"]
    ]
    return {**health, "checks": checks}


def excused(result: Result) -> list[str]:
    """The replicas that were down before the move and were not waited for, as ``host:port``."""
    return [address(row) for row in result.get("replicas") or () if row.get("excused")]


def read(seen: Mapping[str, Any]) -> Seen:
    """Read the variables of the role. A task that was skipped counts as one that has not run."""

    def result(name: str) -> Result:
        found = seen.get(name)
        return found if isinstance(found, Mapping) and not found.get("skipped") else {}

    first, move = result("first"), result("move")
    return Seen(
        request=result("request"),
        confirm=bool(seen.get("confirm")),
        confirmed=str(result("answer").get("user_input", "")).strip().lower() == "yes",
        checked_after=bool(result("wait") or result("postcheck")),
        plan=result("plan"),
        move=first or move,
        again=move if first else {},
        place=result("place"),
        finish=result("finish"),
        before=result("precheck") or result("look"),
        after=result("postcheck") or result("look_after"),
        cause=result("cause"),
        task=str(seen.get("task") or ""),
        own_tasks=bool(seen.get("own_tasks")),
    )


def course(seen: Mapping[str, Any]) -> dict[str, Any]:
    """Everything that the tasks of the role need to know, derived from what they have seen so far."""
    facts = read(seen)
    now = moved(facts)
    postcheck, check_mode = bool(seen.get("want_postcheck")), bool(seen.get("check_mode"))
    after = stages_after(now, bool(facts.again), postcheck, check_mode)
    plan_first = not check_mode and bool(facts.confirm or seen.get("before_tasks"))
    concluded = conclude(facts, bool(seen.get("failed")))
    switched = now.get("outcome") in MOVED
    return {
        "before": stages_before(bool(seen.get("want_precheck")), plan_first),
        "after": after,
        "confirmed": facts.confirmed,
        "plan_refused": "" if facts.plan.get("outcome") in DONE else _message_of(facts.plan, facts),
        "second_request": second_request(facts.request, facts.before, result_of(seen, "look_now")),
        "place_in_doubt": is_place_in_doubt(facts.request, facts.before, result_of(seen, "look_now")),
        "put_back": is_to_put_back(now, bool((seen.get("wait") or {}).get("settled"))),
        "baseline": (facts.before.get("snapshot") or {}) if switched else {},
        "excused": excused(now),
        "new_master": address(now.get("new_master")),
        "result": {**concluded.result, **_way_back(concluded.result), "failure": concluded.failure},
        "seen_before": waive(facts.before, seen.get("precheck_waivers")),
        "seen_after": waive(facts.after, seen.get("postcheck_waivers")),
        "own_tasks": own_tasks(seen, concluded.failure),
    }


def result_of(seen: Mapping[str, Any], name: str) -> Result:
    """What a task has returned; empty if it did not run."""
    found = seen.get(name)
    return found if isinstance(found, Mapping) else {}


def _way_back(result: Result) -> dict[str, Any]:
    """What changes in the result if Ansible has masked a part of the command that moves the master back. Nobody could run that command."""
    if not is_masked(result.get("way_back")):
        return {}
    note = "the way back is not shown, because Ansible masks a part of it that looks like a password"
    return {"way_back": None, "notes": [*result.get("notes", ()), note]}


def own_tasks(seen: Mapping[str, Any], failure: Mapping[str, str]) -> list[str]:
    """The stages at the end: the history, and the operator's own tasks for a success or for a failure."""
    if seen.get("check_mode"):
        return []
    own = "failure" if failure else "after"
    wanted = [
        ("history", bool(seen.get("history_file"))),
        (own, bool(seen.get(f"{own}_tasks"))),
    ]
    return [stage for stage, is_wanted in wanted if is_wanted]
