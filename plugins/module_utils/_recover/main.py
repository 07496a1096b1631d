# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs ``recover``: holds nodes so that they cannot resync, chooses and promotes a master, and builds the result.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import replace
from typing import Any

from .._client.job import Job
from .._model.address import Address
from .._model.command_line import Remedy
from .._model.errors import FailoverError, ServerError, failure
from .._model.notes import warning
from .._model.outcome import Outcome
from .._model.snapshot import NodeView
from .._model.wording import joined, with_verb
from .._state.node_state import is_loading
from .advice import Advice
from .announce import require_sentinel_permissions
from .choice import Choice, RecoverRequest, evaluate_candidate, harm_of_promoting
from .hellos import resets_sentinel, second_rows
from .key_comparison import comparison_lines
from .members import is_linked
from .plan import (
    is_recovery_needed,
    require_commands,
    require_no_rival,
    require_reachable,
    why_diverged,
    why_not_lossless,
)
from .result import empty_result, node_line, node_rows, silent_rows
from .steps import Recovery
from .summary import (
    describe_held_and_at_risk,
    diverged_nodes_instructions,
    fate_of_silent_master,
    late_hold_message,
    no_recovery_sentences,
    no_sentinel_answers,
    notes_on_kept,
    planned_recovery_message,
    recovered_message,
    refused_writes,
    unfinished_recovery_error,
    unfit_target,
    with_holds,
)
from .triage import Triage
from .turn import Wait


def recover(job: Job, request: RecoverRequest, should_stop: Callable[[], bool] = lambda: False) -> dict[str, Any]:
    """Recover one master, or only plan the recovery, and return the module's result.

    ``should_stop`` returns true once the user has cancelled the run.
    """
    details = empty_result()
    result = {**job.result_of(lambda: _RecoverRun(Triage(job, request, should_stop), details).run()), **details}
    del result["forgotten"]
    return result


class _RecoverRun:
    """One run of the module. It fills ``result`` as it goes, so that a failed run also returns what it has learned."""

    def __init__(self, triage: Triage, result: dict[str, Any]) -> None:
        self._triage, self._job, self._result = triage, triage.job, result
        self._name = triage.request.master_name
        self._detached: dict[Address, Address] = {}
        self._returned: set[Address] = set()
        self._would_hold = False
        self._first_snapshot = triage.evidence.snapshot

    def run(self) -> str:
        """Run the recovery and return the module's ``msg``.

        Before an error is raised, nodes that could lose writes in a resync are blocked from resyncing.
        """
        triage = self._triage
        try:
            self._record_old_master()
            triage.validate_request()
            try:
                return self._recover_or_let_sentinel_finish()
            except ServerError as error:
                code = "recovery_unfinished" if self._result["outcome"] == Outcome.INCOMPLETE else "contact_lost"
                raise self._hold_nodes_and_list_them_in_error(failure(code, str(error))) from error
            except FailoverError as error:
                raise self._hold_nodes_and_list_them_in_error(error) from error
        finally:
            self._job.note_faults(triage.evidence.snapshot)
            self._flag_overwritten_replicas_in_result()
            self._result["held"] = _address_strings(sorted(triage.holds.held))
            answering = self._returned | {node.address for node in triage.evidence.nodes}
            for address in sorted(triage.holds.made - answering):
                self._job.note(
                    warning(
                        f"{address} does not answer, and may still be held (blocked from replicating): rerun when it is"
                        " back"
                    )
                )
            if triage.holds.held:
                self._job.note(
                    f"replication is blocked on {joined(sorted(triage.holds.held))}. If you replace the sentinel.conf"
                    " files, Sentinel cannot rediscover such a node: give recover its address in the option nodes"
                )

    def _record_old_master(self) -> None:
        reported = self._triage.evidence.snapshot.master_address
        self._result["old_master"] = reported.as_result() if reported else None

    def _recover_or_let_sentinel_finish(self) -> str:
        """Run the recovery and return ``msg``. If Sentinel starts a failover first, wait for it and retry once."""
        try:
            return self._recover_in_turn()
        except FailoverError as error:
            if (
                error.code != "failover_started"
                or self._job.check_mode
                or self._job.clock.now_s() >= self._job.deadline_s
            ):
                raise
        self._triage.refresh()
        return self._recover_in_turn()

    def _recover_in_turn(self) -> str:
        while not (message := self._recover()):
            self._result.update(nodes=[], table=[], comparison=None, certainty=None, suggested_target=None)
        return message

    def _recover(self) -> str:
        """Make one attempt to choose and promote a master, and return the module's ``msg``.

        Return an empty string if the attempt waited for Sentinel or the old master instead. The caller must then try
        again, because roles may have changed.
        """
        triage, job = self._triage, self._job
        triage.wait()
        self._record_old_master()
        if healed := self._report_healing():
            return healed
        choice = self._choose_master()
        if healed := self._report_healing():
            return healed
        choice = triage.end_needless_holds(choice)
        snapshot, advice, wait = triage.evidence.snapshot, triage.advice, triage.wait_before(choice)
        if refusal := advice.refusal(choice, can_wait=self._can_wait(wait)):
            raise refusal
        if not is_recovery_needed(snapshot, choice, triage.request):
            require_no_rival(triage.members, snapshot)
            return self._report_no_recovery_needed(choice)
        require_reachable(snapshot, choice.master)
        require_commands(choice, job.rewrite_config)
        job.remember_files(snapshot.nodes)
        require_sentinel_permissions(job, snapshot, choice.master)
        self._warn_of_choice(choice.master)
        if self._is_plan:
            return self._report_planned_recovery(choice, wait.why if wait else "")
        if wait and wait.left_s <= 0:
            raise failure("master_heard", wait.why, remedy="Wait for Sentinel, or rerun with a longer timeout.")
        if wait:
            triage.give_sentinel_its_turn(choice)
            return ""
        triage.raise_if_cancelled()
        return self._execute_recovery(Recovery(job, triage.holds, advice, choice, triage.should_stop))

    def _warn_of_choice(self, master: NodeView) -> None:
        if harm := harm_of_promoting(master):
            self._job.note(warning(f"{master.address} is chosen although {harm}"))
        if doubles := second_rows(self._triage.evidence.snapshot, master):
            others = joined(sorted({address for rows in doubles.values() for address in rows}))
            text = (
                f"{with_verb(list(doubles), 'lists', 'list', 'Sentinel')} {master.address} also as {others}, and could"
                " make it a replica of itself. A recovery prevents that with SENTINEL RESET, after which Sentinel may"
                " no longer know the servers that are down or held"
            )
            self._job.note(warning(text))

    @property
    def _is_plan(self) -> bool:
        return self._job.check_mode or self._triage.request.plan_only

    def _can_wait(self, wait: Wait | None) -> bool:
        """Return whether to put off the outage rule's refusal, because a wait may make it needless.

        A plan does not wait. It shows that refusal at once, unless the real run would wait for an ordinary failover.
        """
        return wait is not None and wait.left_s > 0 and (not self._is_plan or self._triage.advice.is_sentinels_turn)

    def _report_healing(self) -> str:
        """Finish the run and return ``msg`` if Redis and Sentinel are already repairing the deployment themselves.

        This undoes the run's holds (blocked resyncs) and fences (blocked writes). In any other state, change nothing
        and return an empty string.
        """
        triage, master = self._triage, self._triage.evidence.agreed_master
        if master is None or not (heals := triage.healing()):
            return ""
        choice = evaluate_candidate(triage.evidence, master, ())
        choice = replace(
            choice, lacking={node: heals.get(node, why) for node, why in choice.lacking.items()}, likely=""
        )
        self._record_node_table(triage.advice, choice)
        self._say_table()
        triage.update_holds([], is_lasting=True)
        triage.lift_fences()
        self._record_holds()
        if left := sorted(triage.holds.made):
            raise failure(
                "contact_lost",
                f"this run blocked replication on {joined(left)}, and the block may still be in place",
                remedy="Rerun.",
            )
        kept = {node: why for node, why in choice.lacking.items() if node not in heals}
        outlook = [f"{node} {why}." for node, why in heals.items()]
        if is_loading(master):
            outlook.append("The master is still loading, so its keys could not be counted.")
        return self._report_no_recovery_needed(replace(choice, lacking=kept), *outlook)

    def _say_table(self) -> None:
        for line in self._result["table"]:
            self._job.say("plan", line)

    def _record_holds(self) -> None:
        for row in self._result["nodes"]:
            row["held"] = (
                None if row["role"] == "silent" else row["address"] in _address_strings(self._triage.holds.held)
            )

    def _choose_master(self) -> Choice:
        """Choose the master by replication ids and offsets, or by comparing keys if those are inconclusive.

        Fail if no node is eligible or no Sentinel answers.
        """
        triage, request = self._triage, self._triage.request
        choice = triage.choice()
        if choice is not None and self._needs_comparison(choice):
            triage.compare()
            self._result["comparison"] = triage.evidence.compared.comparison.as_result()
            choice = triage.choice()
        if choice is not None and triage.healing():
            return choice
        self._record_node_table(triage.advice, choice)
        self._say_table()
        if not triage.evidence.snapshot.monitoring_sentinels:
            raise no_sentinel_answers(triage.advice, triage.unrelated_nodes())
        if choice is None and request.target is not None:
            raise unfit_target(triage.advice, "it is unreachable, loading, or a replica of a running master")
        if choice is None:
            raise failure("no_node", f"no node of {self._name} answers and has loaded its data")
        return choice

    def _needs_comparison(self, choice: Choice) -> bool:
        """Return whether keys must be compared, because some node may have writes that the chosen master lacks.

        A node that ``accept_loss`` overwrites anyway is compared only to show the loss: when a plan is made, and when
        an approved plan is executed.
        """
        request = self._triage.request
        is_plan = self._is_plan or bool(request.approved)
        nodes = (
            [node for node in choice.others if node.address in choice.lacking]
            if request.overwrites
            else choice.contested
        )
        return any(not is_loading(node) and (is_plan or not request.may_overwrite(node.address)) for node in nodes)

    def _record_node_table(self, advice: Advice, choice: Choice | None) -> None:
        """Put the table of nodes, the certainty of the choice and the suggested target into the result."""
        result = self._result
        result["nodes"] = node_rows(advice, choice)
        self._flag_overwritten_replicas_in_result()
        result["table"] = [
            *map(node_line, result["nodes"]),
            *(comparison_lines(result["comparison"]) if result["comparison"] else ()),
        ]
        if choice is not None and not self._triage.unrelated_nodes():
            is_suggested = choice.certainty == "likely" and advice.request.target is None
            suggested = str(choice.master.address) if is_suggested else None
            is_partial = not choice.contested and (choice.lacking or advice.why_silent_may_be_newer(choice.master))
            result.update(certainty="unknown" if is_partial else choice.reported_certainty, suggested_target=suggested)

    def _flag_overwritten_replicas_in_result(self) -> None:
        """Correct the result rows of replicas that lost their data in a full sync during this run.

        Their offsets now match their master's, which would hide the loss.
        """
        rows = self._result["nodes"]
        for row in rows:
            if row["address"] in _address_strings(self._triage.overwritten):
                row.update(covered=False, detail="was overwritten by a full resync before the run could prevent it")
        self._result["table"][: len(rows)] = map(node_line, rows)

    def _hold_nodes_and_unfence_before_exit(self, is_master_alive: bool = False) -> str:
        """Leave the nodes in a safe state when the run ends without a recovery.

        Nodes that show signs of writes which the master lacks stay blocked from resyncing. The other nodes that this
        run blocked may resync again, and the masters on which it blocked writes accept them again. With
        ``is_master_alive``, connected replicas go on replicating.

        Return the sentences for ``msg`` that list the blocked nodes and those still at risk.
        """
        triage = self._triage

        def find() -> list[NodeView]:
            is_undecided = self._job.check_mode and any(map(is_loading, triage.evidence.nodes))
            return [node for node in triage.endangered(not is_undecided) if not (is_master_alive and is_linked(node))]

        with suppress(FailoverError):
            triage.leave_holds(find())
            triage.reattach(self._detached)
        with suppress(FailoverError):
            triage.lift_fences()
        held, safe = sorted(triage.holds.held), triage.holds.held - triage.holds.failed.keys()
        to_hold = find()
        exposed = [node.address for node in (*to_hold, *triage.best_to_keep()) if node.address not in safe]
        self._would_hold = bool(to_hold and exposed)
        self._result["endangered"] = _address_strings(exposed)
        self._record_holds()
        return describe_held_and_at_risk(held, exposed)

    def _check_mode_remedy(self) -> str:
        """Return advice to rerun without check mode if a real run would protect nodes from being overwritten.

        Return an empty string outside check mode, or if no node needs that protection.
        """
        if not (self._job.check_mode and self._would_hold):
            return ""
        return Remedy(
            "Check mode protects no data. To protect these nodes, or recover:", self._triage.advice.rerun_command()
        )

    def _hold_nodes_and_list_them_in_error(self, error: FailoverError) -> FailoverError:
        """Keep the nodes whose data are at risk from resyncing, and return ``error`` with a list of those nodes.

        The new message also says if, without those replicas, the master cannot accept writes or fail over.
        """
        triage = self._triage
        if error.code == "another_run" or (error.code in ("option_invalid", "other_names") and not triage.holds.made):
            with suppress(FailoverError):
                triage.lift_fences()
            return error
        triage.refresh()
        if not self._result["nodes"]:
            self._record_node_table(triage.advice, None)
        holds = self._hold_nodes_and_unfence_before_exit(error.code in ("master_heard", "interrupted"))
        if error.code != "master_heard" and (start := triage.advice.safe_start_advice()) not in error.remedy:
            self._job.note(start)
        return with_holds(error, holds, triage.advice.cost_of_holds(triage.holds.held), self._check_mode_remedy())

    def _record_outcome(
        self, outcome: Outcome, master: NodeView, overwritten: Iterable[Address], kept: Iterable[Address]
    ) -> None:
        self._result.update(
            outcome=str(outcome),
            new_master=master.address.as_result(),
            silent=silent_rows(self._triage.evidence.snapshot, self._triage.members, master),
            discarded=_address_strings(overwritten),
            kept=_address_strings(kept),
        )

    def _report_held_diverged_nodes(self, master: NodeView, kept: list[Address]) -> str:
        """Warn that the diverged nodes in ``kept`` do not replicate. Return the commands to back up and resync them."""
        for note in notes_on_kept(self._triage.evidence.nodes, kept):
            self._job.note(note)
        advice, snapshot = self._triage.advice, self._triage.evidence.snapshot
        if resets_sentinel(snapshot, master):
            # A Sentinel that the announcement resets never learns of a held node again.
            nodes = tuple(dict.fromkeys((*advice.request.nodes, *kept)))
            advice = replace(advice, request=replace(advice.request, nodes=nodes))
        return diverged_nodes_instructions(advice, master, kept)

    def _report_no_recovery_needed(self, choice: Choice, *outlook: str) -> str:
        members, master, kept = self._triage.members, choice.master, list(choice.lacking)
        advice, doubt = self._triage.advice, ""
        if why := advice.why_silent_may_be_newer(master):
            doubt = (
                f"{master.address} {why}, so an unreachable node may have newer data, which a resync would erase when"
                " that node returns"
            )
            self._job.note(warning(f"{doubt}. {advice.safe_start_advice()}"))
        if starved := advice.too_few_replicas(master, kept):
            self._result["silent"] = silent_rows(advice.evidence.snapshot, members, master)
            remedy = Remedy(doubt and advice.safe_start_advice(), starved.remedy)
            raise FailoverError(starved.code, f"{starved.message}. {doubt}".strip(), remedy)
        self._record_outcome(Outcome.UNCHANGED, master, (), kept)
        cost = advice.cost_of_holds(kept, master)
        if refusing := refused_writes(master):
            self._job.note(warning(refusing))
        return Remedy(
            cost.message + "." if cost else "",
            refusing,
            fate_of_silent_master(self._first_snapshot, master),
            *no_recovery_sentences(advice, master, self._triage.overwritten, outlook),
            doubt and f"{doubt}. {advice.safe_start_advice()}",
            self._report_held_diverged_nodes(master, kept),
        )

    def _report_planned_recovery(self, choice: Choice, why_wait: str) -> str:
        triage, master, snapshot = self._triage, choice.master, self._triage.evidence.snapshot
        overwritten = [address for address in choice.lacking if triage.request.overwrites]
        kept = [address for address in choice.lacking if address not in overwritten]
        if self._job.check_mode:
            self._job.record(f"master of {self._name}", snapshot.master_address or "not agreed on", master.address)
        self._record_outcome(Outcome.PLANNED, master, [*overwritten, *choice.unproved], kept)
        loss = (
            why_diverged(overwritten, choice.unproved, kept)
            or late_hold_message(triage.overwritten)
            or why_not_lossless(snapshot, triage.members, choice, triage.outage(choice))
        )
        if growing := triage.still_written_to([node for node in choice.others if node.address in overwritten]):
            self._result["growing"] = _address_strings(growing)
            loss += f"; {with_verb(growing, 'still takes', 'still take')} writes, so the loss may grow"
        self._result["lossless_reason"] = loss or None
        held = self._hold_nodes_and_unfence_before_exit()
        text = planned_recovery_message(self._name, master, loss, held, why_wait)
        starved = triage.advice.too_few_replicas(master, kept) or triage.advice.cost_of_holds(triage.holds.held)
        meanwhile = triage.advice.until_recovery(master, triage.holds.held)
        return Remedy(starved.sentence.strip() if starved else "", text, meanwhile, self._check_mode_remedy())

    def _execute_recovery(self, recovery: Recovery) -> str:
        first, result, silent = recovery.choice, self._result, self._triage.members.silent
        outage = recovery.advice.outage
        loss = why_not_lossless(self._triage.evidence.snapshot, self._triage.members, first, outage)
        try:
            recovery.run()
        finally:
            choice, evidence = recovery.choice, recovery.advice.evidence
            members = self._triage.members = recovery.advice.members
            self._returned = {node.address for node in silent} - {node.address for node in members.silent}
            has_new_doubts = (choice.lacking, choice.unproved) != (first.lacking, first.unproved)
            has_new_choice = has_new_doubts or choice.master.address != first.master.address
            if has_new_choice:
                self._record_node_table(recovery.advice, choice)
            if has_new_choice or members.silent != silent:
                loss = why_not_lossless(evidence.snapshot, members, choice, outage) or loss
            self._triage.detect_overwrites(evidence)
            self._triage.stop_detecting_overwrites()
            # A node that restarted after the promotion was checked again, and may now be in one of the other lists.
            unproved = [node for node in choice.unproved if node not in {*recovery.overwritten, *recovery.kept}]
            losses = (
                why_diverged(recovery.overwritten, unproved, recovery.kept),
                late_hold_message(self._triage.overwritten),
            )
            loss = "; ".join(filter(None, losses)) or loss
            if recovery.is_committed:
                self._record_outcome(
                    Outcome.INCOMPLETE, choice.master, [*recovery.overwritten, *unproved], recovery.kept
                )
                result.update(lossless=False, lossless_reason=loss or "the recovery has not finished")
            elif recovery.has_changed_roles:
                result["outcome"] = str(Outcome.ABORTED)
                self._detached |= recovery.detached
        choices = self._report_held_diverged_nodes(choice.master, list(recovery.kept))
        if error := unfinished_recovery_error(recovery.advice, choice, recovery.kept, recovery.unfinished, choices):
            raise error
        result.update(
            outcome=str(Outcome.SWITCHED),
            lossless=not loss,
            lossless_reason=loss or "one master has kept running, with all other nodes as its replicas",
        )
        return Remedy(recovered_message(recovery.advice, choice.master, recovery.kept, loss, result["silent"]), choices)


def _address_strings(addresses: Iterable[Address]) -> list[str]:
    return list(map(str, addresses))
