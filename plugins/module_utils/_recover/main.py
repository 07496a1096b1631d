# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One run of ``recover``: hold, decide, carry out the steps, and make the result.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any

from .._checks.node_state import is_loading
from .._checks.result import joined
from .._client.job import Job, refusal_of
from .._client.views import NO_SUCH_MASTER
from .._model.address import Address
from .._model.command_line import Remedy
from .._model.errors import FailoverError, ServerError, failure
from .._model.notes import warning
from .._model.outcome import Outcome
from .._model.snapshot import NodeView, Snapshot
from .advice import Advice
from .choice import Choice, RecoverRequest
from .comparison import lines_of
from .hellos import speaker_for
from .members import is_established, is_reported
from .plan import is_needed, no_sentinel, require_commands, require_reachable, why_diverged, why_not_lossless
from .result import line_of, nothing_found, rows_of, silent_rows
from .steps import Recovery
from .triage import Triage


def recover(job: Job, request: RecoverRequest, should_stop: Callable[[], bool] = lambda: False) -> dict[str, Any]:
    """Recover one master, or only plan it. Return the result of the module. ``should_stop`` says whether the run was cancelled."""
    found = nothing_found()
    result = {**job.result_of(lambda: _Run(Triage(job, request, should_stop), found).run()), **found}
    del result["forgotten"]
    return result


class _Run:
    """Does the work, and puts into ``found`` what becomes known, so that a failure has it, too."""

    def __init__(self, triage: Triage, found: dict[str, Any]) -> None:
        self._triage, self._job, self._found = triage, triage.job, found
        self._name = triage.request.master_name

    def run(self) -> str:
        """Return ``msg``."""
        triage = self._triage
        try:
            self._note_old_master()
            triage.require_good_input()
            try:
                return self._recover()
            except ServerError as error:
                code = "recovery_unfinished" if self._found["outcome"] == Outcome.INCOMPLETE else "contact_lost"
                raise self._protected(failure(code, str(error))) from error
            except FailoverError as error:
                raise self._protected(error) from error
        finally:
            self._amend_rows()
            self._found["held"] = _texts(sorted(triage.holds.held))

    def _note_old_master(self) -> None:
        reported = self._triage.evidence.snapshot.master_address
        self._found["old_master"] = reported.as_result() if reported else None

    def _recover(self) -> str:
        triage, job = self._triage, self._job
        triage.wait()
        self._note_old_master()
        choice = self._choose()
        snapshot = triage.evidence.snapshot
        if refusal := triage.advice.refusal(choice):
            raise refusal
        if not is_needed(snapshot, choice, triage.request):
            return self._unchanged(choice)
        require_reachable(snapshot, choice.master)
        require_commands(choice, job.rewrite_config)
        _require_hellos(job, snapshot, choice)
        if job.check_mode or triage.request.plan_only:
            return self._planned(choice)
        triage.require_no_stop()
        return self._carry_out(Recovery(job, triage.holds, triage.advice, choice, triage.should_stop))

    def _choose(self) -> Choice:
        """Decide by history, and else by the data. Refuse if there is no node to choose, or no Sentinel to tell."""
        triage, request = self._triage, self._triage.request
        choice = triage.choice()
        if choice is not None and self._needs_comparison(choice):
            triage.compare()
            self._found["comparison"] = triage.evidence.compared.comparison.as_result()
            choice = triage.choice()
        self._tabulate(triage.advice, choice)
        for line in self._found["table"]:
            self._job.say("plan", line)
        if not triage.evidence.snapshot.monitoring_sentinels:
            raise self._without_sentinels()
        if choice is None and request.target is not None:
            text = (
                f"the target {request.target} cannot be made the master: it is silent, loading, or in use as a replica"
            )
            raise failure("target_unfit", text)
        if choice is None:
            raise failure("no_node", f"no node of {self._name} answers and has loaded its data")
        return choice

    def _needs_comparison(self, choice: Choice) -> bool:
        """Nodes that are overwritten anyway are compared only for a plan, which shows the loss."""
        request = self._triage.request
        is_plan = self._job.check_mode or request.plan_only
        nodes = (
            [node for node in choice.others if node.address in choice.lacking]
            if request.overwrites
            else choice.contested
        )
        return any(not is_loading(node) and (is_plan or not request.may_overwrite(node.address)) for node in nodes)

    def _tabulate(self, advice: Advice, choice: Choice | None) -> None:
        found = self._found
        found["nodes"] = rows_of(advice, choice)
        self._amend_rows()
        found["table"] = [
            *map(line_of, found["nodes"]),
            *(lines_of(found["comparison"]) if found["comparison"] else ()),
        ]
        if choice is not None and not self._triage.unrelated():
            is_suggested = choice.certainty == "likely" and advice.request.target is None
            suggested = str(choice.master.address) if is_suggested else None
            is_partial = not choice.contested and (choice.lacking or advice.why_silent_may_be_newer(choice.master))
            found.update(certainty="unknown" if is_partial else choice.certainty, suggested_target=suggested)

    def _amend_rows(self) -> None:
        """A node that was overwritten during the run looks covered, and is not."""
        rows = self._found["nodes"]
        for row in rows:
            if row["address"] in _texts(self._triage.overwritten):
                row.update(covered=False, detail="was overwritten before it could be held")
        self._found["table"][: len(rows)] = map(line_of, rows)

    def _without_sentinels(self) -> FailoverError:
        if unrelated := self._triage.unrelated():
            text = (
                f"no Sentinel answers, and neither history nor replicaof links {joined(unrelated)} to all other nodes"
            )
            return failure(
                "foreign_node", text, remedy="In nodes, name only nodes that are linked, one group in each run."
            )
        error = no_sentinel(self._triage.evidence.snapshot)
        remedy = Remedy("Start the Sentinels, which overwrite no held node. Then:", self._triage.advice.rerun())
        return FailoverError(error.code, error.message, remedy)

    def _protect(self, is_master_alive: bool = False) -> str:
        """Leave the deployment safe without a recovery. Return what there is to say about holds."""
        triage = self._triage
        find = triage.endangered_beside_a_living_master if is_master_alive else triage.endangered
        spare: list[NodeView] = []
        with suppress(FailoverError):
            triage.protect(find())
            spare = triage.protect_new_writes()
        with suppress(FailoverError):
            triage.lift_fences()
        held = sorted(triage.holds.held)
        safe = triage.holds.held - triage.holds.failed.keys()
        exposed = [node.address for node in find() if node.address not in safe and node not in spare]
        self._found["endangered"] = _texts(exposed)
        rows = self._found["nodes"]
        for row in rows:
            row["held"] = None if row["role"] == "silent" else row["address"] in _texts(held)
        said = (
            f". Held, and so safe from being overwritten but also from replicating, until you run recover again: {joined(held)}"
            if held
            else ""
        )
        return said + (f". Not held, and in danger of being overwritten: {joined(exposed)}" if exposed else "")

    def _how_to_hold(self) -> str:
        if not (self._job.check_mode and self._found["endangered"]):
            return ""
        text = "Check mode holds nothing. This holds them, and recovers if a node is proved to have every write:"
        return Remedy(text, self._triage.advice.rerun())

    def _protected(self, error: FailoverError) -> FailoverError:
        """Hold what is in danger, and add that to an error. A master that holds keep from taking writes comes first."""
        triage = self._triage
        if error.code in ("another_run", "option_invalid", "other_names"):
            with suppress(FailoverError):
                triage.lift_fences()
            return error
        triage.refresh()
        if not self._found["nodes"]:
            self._tabulate(triage.advice, None)
        messages = [error.message.rstrip(".") + self._protect(error.code in ("master_heard", "interrupted"))]
        start = "" if error.code == "master_heard" else triage.advice.safe_start()
        remedies = [self._how_to_hold(), error.remedy, "" if start in error.remedy else start]
        if (starved := self._starved_by_holds()) and error.code != starved.code:
            messages, remedies = [starved.message, *messages], [*remedies, starved.remedy]
        return FailoverError(error.code, ". Also, ".join(messages), Remedy(*remedies))

    def _starved_by_holds(self) -> FailoverError | None:
        triage = self._triage
        masters = [
            node for node in triage.evidence.nodes if node.is_master and is_reported(triage.evidence.snapshot, node)
        ]
        error = triage.advice.too_few_replicas(masters[0], triage.holds.held) if masters and triage.holds.held else None
        if error is None:
            return None
        caveat = f"Only if {masters[0].address} is to stay the master, since no held node gets what it takes:"
        return FailoverError(error.code, error.message, Remedy(caveat, error.remedy))

    def _conclude(
        self, outcome: Outcome, master: NodeView, overwritten: Iterable[Address], kept: Iterable[Address]
    ) -> None:
        self._found.update(
            outcome=str(outcome),
            new_master=master.address.as_result(),
            silent=silent_rows(self._triage.members, master),
            discarded=_texts(overwritten),
            kept=_texts(kept),
        )

    def _about_kept(self, master: NodeView, kept: list[Address]) -> str:
        if not kept:
            return ""
        self._job.note(
            warning(
                f"held beside the master, and no replica of it: {joined(kept)}. Clients that read there get other data"
            )
        )
        for node in self._triage.evidence.nodes:
            if node.address in kept and node.setting("replica-serve-stale-data") == "no":
                self._job.note(f"{node.address} can be read only after CONFIG SET replica-serve-stale-data yes")
        return Remedy(f"Held with their own data: {joined(kept)}.", self._triage.advice.about_kept(master, kept))

    def _too_late(self) -> str:
        late = self._triage.overwritten
        return f"the hold came too late for {joined(late)}, and writes that no other node had are lost" if late else ""

    def _unchanged(self, choice: Choice) -> str:
        members, master, kept = self._triage.members, choice.master, list(choice.lacking)
        advice, doubt = self._triage.advice, ""
        if why := advice.why_silent_may_be_newer(master):
            doubt = f"{master.address} {why}, so a silent node may have newer data, which it loses when it returns"
            self._job.note(warning(f"{doubt}. {advice.safe_start()}"))
        if starved := advice.too_few_replicas(master, kept):
            self._found["silent"] = silent_rows(members, master)
            raise FailoverError(starved.code, f"{starved.message}. {doubt}".strip(), starved.remedy)
        self._conclude(Outcome.UNCHANGED, master, (), kept)
        apart = f"; the notes say why the run ignores {joined(members.strangers)}" if members.strangers else ""
        apart += f"; {self._too_late()}" if self._too_late() else ""
        apart += (
            f"; there is no answer from {joined(node.address for node in members.silent)}" if members.silent else ""
        )
        text = (
            f"{self._name} needs no recovery: {master.address} is its only master, and the Sentinels report it{apart}."
        )
        return Remedy(text, doubt and f"{doubt}. {advice.safe_start()}", self._about_kept(master, kept))

    def _planned(self, choice: Choice) -> str:
        triage, master, snapshot = self._triage, choice.master, self._triage.evidence.snapshot
        overwritten = [address for address in choice.lacking if triage.request.overwrites]
        kept = [address for address in choice.lacking if address not in overwritten]
        if self._job.check_mode:
            self._job.record(f"master of {self._name}", snapshot.master_address or "not agreed on", master.address)
        self._conclude(Outcome.PLANNED, master, overwritten, kept)
        loss = why_diverged(overwritten, kept) or self._too_late() or why_not_lossless(snapshot, triage.members, choice)
        self._found["lossless_reason"] = loss or None
        text = f"{master.address} would be the only master of {self._name}; {loss or 'no write would be lost'}{self._protect()}."
        starved = triage.advice.too_few_replicas(master, kept) or self._starved_by_holds()
        return Remedy(starved.sentence if starved else "", text, self._how_to_hold())

    def _carry_out(self, recovery: Recovery) -> str:
        first, found = recovery.choice, self._found
        loss = why_not_lossless(self._triage.evidence.snapshot, self._triage.members, first)
        try:
            recovery.run()
        finally:
            choice, evidence = recovery.choice, recovery.advice.evidence
            if choice.lacking != first.lacking or choice.master.address != first.master.address:
                self._tabulate(recovery.advice, choice)
                loss = why_not_lossless(evidence.snapshot, self._triage.members, choice) or loss
            self._triage.watch_copies(evidence)
            self._triage.stop_watching()
            loss = (
                "; ".join(filter(None, (why_diverged(recovery.overwritten, recovery.kept), self._too_late()))) or loss
            )
            if recovery.is_committed:
                self._conclude(Outcome.INCOMPLETE, choice.master, recovery.overwritten, recovery.kept)
                found.update(lossless=False, lossless_reason=loss or "the recovery has not finished")
            elif recovery.has_changed_roles:
                found["outcome"] = str(Outcome.ABORTED)
        self._require_finished(recovery)
        found.update(
            outcome=str(Outcome.SWITCHED),
            lossless=not loss,
            lossless_reason=loss or "one master has kept running, with all other nodes as its replicas",
        )
        return Remedy(
            f"{choice.master.address} is the only master of {self._name}, and the Sentinels report it; {loss or 'no write was lost'}.",
            *(f"{row['address']}: {row['advice']}" for row in found["silent"]),
            self._about_kept(choice.master, list(recovery.kept)),
        )

    def _require_finished(self, recovery: Recovery) -> None:
        """Fail if the master refuses writes, if something is left to do, or if a node is kept that nobody has asked to keep."""
        master, kept = recovery.choice.master, recovery.kept
        expected = kept if self._triage.request.keep_diverged else recovery.choice.lacking
        left = {
            **{address: f"{address} {why}" for address, why in kept.items() if address not in expected},
            **recovery.left,
        }
        errors = [error for error in [recovery.advice.too_few_replicas(master, kept)] if error]
        if left:
            text = f"{master.address} is the master, but {'; '.join(left.values())}"
            errors.append(
                failure("recovery_unfinished", text, remedy="" if recovery.left else "Choose whose data count.")
            )
        if errors:
            remedy = Remedy(*(error.remedy for error in errors), self._about_kept(master, list(kept)))
            raise failure("recovery_unfinished", ". ".join(error.message for error in errors), remedy=remedy)


def _texts(addresses: Iterable[Address]) -> list[str]:
    return list(map(str, addresses))


def _require_hellos(job: Job, snapshot: Snapshot, choice: Choice) -> None:
    """Refuse if a Sentinel could not be told of the new master."""
    if is_established(snapshot, choice.master):
        return
    for view in snapshot.monitoring_sentinels:
        if view.hello_refused:
            raise failure(
                "sentinel_not_permitted",
                f"Sentinel {view.address} refuses PUBLISH: {view.hello_refused}",
                remedy="Give the collection's user +publish and allchannels on the Sentinels (docs/permissions.md).",
            )
        if speaker_for(snapshot, view) is None:
            try:
                job.pool.sentinel(view.address).query("SENTINEL", "RESET", NO_SUCH_MASTER)
            except ServerError as error:
                raise refusal_of("sentinel", view.address, error) from error
