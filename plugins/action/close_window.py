# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Action plugin close_window: ends a role's run with its summary, failback command, report, history and artifact."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils._input.secrets import printable
from ..module_utils._model.notes import warnings_of
from ..module_utils._model.wording import counted
from ..plugin_utils._action import last_words, rolling_lock
from ..plugin_utils._action.report import artifact_of, name_with_host, save
from ..plugin_utils._action.window import WindowAction
from ..plugin_utils._common.text import inert, listed
from ..plugin_utils._guard.approval import PlannedMove, artifacts
from ..plugin_utils._guard.catalog import own_specs
from ..plugin_utils._guard.delegates import failed_delegates
from ..plugin_utils._guard.variables import evaluate
from ..plugin_utils._records.health import Health
from ..plugin_utils._records.move import BEGUN, Move, shared_notes
from ..plugin_utils._records.parser import parse
from ..plugin_utils._records.switchover import Switchover
from ..plugin_utils._report.files import ENDINGS, distinct, file_name
from ..plugin_utils._report.main import report
from ..plugin_utils._report.moves import moves_report
from ..plugin_utils._roles import history, history_journal
from ..plugin_utils._roles.batch import result_variable
from ..plugin_utils._roles.changes import planned_changes
from ..plugin_utils._roles.checks import precheck_artifacts
from ..plugin_utils._roles.commands import origins, resume
from ..plugin_utils._roles.window import (
    TOUCHED,
    Verdict,
    concerned,
    failed_outcome,
    history_of,
    judge,
    labelled,
    read_window,
    verdict_lines,
)
from ..plugin_utils._terminal.moves import failover_lines

REPORT_OPTIONS = ("title", "operator", "job", "directory", "name", "formats")
InterruptedRuns = list[tuple[list[Move], history_journal.Pending]]
"""For each interrupted run: the moves that can be added to the history, and those whose outcome is still unknown."""


class ActionModule(WindowAction):
    """Ends a role's run, and returns any error in ``failure`` for a later task to fail with.

    This task itself never fails, because Ansible drops the artifacts of a failed task.
    """

    _VALID_ARGS = frozenset({"window", "show"})

    def work(self) -> dict[str, Any]:
        """Compute the outcome of the role's run, print a summary, and write the report, history and AWX artifacts."""
        description = {
            **self.description,
            "results": self.description.get("results") or [self.description.get("result")],
        }
        window = read_window(
            description, str(self.options.get("master_name") or ""), bool(self.guard.get("check_mode"))
        )
        found = self._interrupted_runs(window.moves)
        verdict = judge(window, [move for moves, _left in found for move in moves])
        verdict = replace(verdict, failback=self._failback_command(verdict))
        result = self._result_with_failback(verdict)
        given = self._report_options(verdict, result)
        pages, files, no_report = self._write_report(verdict, result, given)
        # A play that has not asked for a report does not fail for the lack of one.
        is_wanted = self._has_one_master or given["directory"] != own_specs("report")["directory"]["default"]
        report_failure = no_report if is_wanted else ""
        report_note = "" if is_wanted else no_report
        problems = [report_failure, self._write_history(verdict, found, files), self._write_final_state()]
        if self.author.role == "rolling":
            rolling_lock.release()
        headline = pages.get("headline", "")
        lines = [
            *self._summary_lines(verdict, result, headline),
            *self._footer_lines(verdict, report_note, self._report_places(files, str(given["directory"]))),
        ]
        if self._task.args.get("show", True):
            self.terminal.show_lines(lines)
        else:
            # A hook runs first. Then the action say shows these lines, and withdraws them.
            self.terminal.show_at_exit([printable(line) for line in lines], lines)
        last_words.withdraw(self.summary_key)
        artifact, plan = self._artifact(verdict, files), self._plan_artifact(verdict)
        failures = [window.failure or verdict.headline, *filter(None, problems)]
        failure = printable("\n".join(failures)) if window.failure or any(problems) else ""
        return {
            "msg": [printable(line) for line in lines],
            "failure": failure,
            **self._result_variable(result, failure),
            "files": files,
            "headline": headline,
            "artifact": artifact,
            "plan": plan,
            **self._stats(plan, artifact, pages),
        }

    def _result_variable(self, of_the_move: Mapping[str, Any], failure: str) -> dict[str, Any]:
        """Return the role's final ``result`` and the name of the ``variable`` to store it in.

        The result has ``failed``, so a play that continues after a failure can test it with ``is failed``.

        ``of_the_move`` is the switchover's result, used only for the role failover. ``failure`` is the error message,
        or empty.
        """
        role = self.author.role
        name = (
            result_variable(role)
            if role == "failover" or (failure and "redis_ha_playbook" not in self.variables)
            else ""
        )
        result = of_the_move if role == "failover" else self.variables.get(name) or {}
        return {"variable": name or "__window_result", "result": {"msg": failure, **result, "failed": bool(failure)}}

    @property
    def _has_one_master(self) -> bool:
        return "result" in self.description

    @property
    def _master_before(self) -> str:
        return str(((self.description.get("before") or {}).get("snapshot") or {}).get("master") or "")

    def _interrupted_runs(self, own: Sequence[Move]) -> InterruptedRuns:
        if not self.history:
            return []
        seen = [move if move.old_master else replace(move, old_master=self._master_before) for move in own]
        views = (self.description.get("topology") or {}).get("masters") or {}
        seen += [Move(name, "unchanged", old_master=view.get("master") or "") for name, view in views.items()]
        others = [stored for run, stored in history_journal.load(self.history).items() if run != self.run_id]
        recorded = history_journal.recorded_moves(self.history) if others else []
        # After Ctrl-C, a run has shown and recorded its own results. Only its rerun repeats them, for the failback.
        others = [other if other.author.role == self.author.role else other.without(recorded) for other in others]
        return [other.settle(seen, self.servers(seen), recorded) for other in others]

    def _fails_back_one_master(self, verdict: Verdict) -> bool:
        return self._has_one_master and len(origins(verdict.moves_to_fail_back)) == 1

    def _failback_command(self, verdict: Verdict) -> str:
        if verdict.window.is_one_way:
            return ""
        return self.failback(verdict.moves_to_fail_back, self._fails_back_one_master(verdict))

    def _report_places(self, files: Mapping[str, str], directory: str) -> list[str]:
        """Return where to find the report. AWX deletes a job's files, except in a folder that is exposed to jobs."""
        is_exported = self.options.get("set_stats", True) and not self.author.deployment
        if not (files and is_exported and self.awx_variable("job_id")):
            return list(files.values())
        return ["the artifact redis_ha_report of this job", *(files.values() if Path(directory).is_absolute() else ())]

    @property
    def _relaunch_note(self) -> str:
        """Explain the refusal of an AWX job that finds the approved switchover already made; otherwise ""."""
        planned = (self.guard.get("approval") or {}).get("target")
        error = (self.description.get("result") or {}).get("error")
        if error != "expected_master_mismatch" or planned != self._master_before:
            return ""
        return (
            "The planned replica is already the master. If an earlier job was cancelled, "
            f"launch Sentinel switchover with target={planned} failover_save_roles=true to finish that job's "
            "switchover."
        )

    def _result_with_failback(self, verdict: Verdict) -> dict[str, Any]:
        """Return the module's result with its failback command replaced by one that runs the playbook.

        The result is empty for roles that act on several masters.
        """
        if not self._has_one_master:
            return {}
        result = self.description["result"]
        notes = [*result.get("notes", ()), *shared_notes(verdict.earlier), *self.description.get("hook_warnings", ())]
        return {**result, "way_back": verdict.failback or None, "notes": notes}

    def _report_option(self, name: str, scope: Mapping[str, Any]) -> Any:
        """Evaluate the variable ``report_NAME``, falling back on its default if it is empty or invalid.

        This happens at the end of the run, because its template may refer to the results in ``scope``.
        """
        if name in self.guard.get("report", {}):
            return self.guard["report"][name]
        variables = {**self.variables, **scope}
        try:
            value = evaluate(
                self._templar.copy_with_new_env(available_variables=variables), variables.get(f"report_{name}")
            )
        except AnsibleError as error:
            self._display.warning(
                printable(f"report_{name} cannot be evaluated, so its default is used: {error.message}")
            )
            value = None
        return own_specs("report")[name]["default"] if value in (None, "") else value

    def _report_options(self, verdict: Verdict, result: Mapping[str, Any]) -> dict[str, Any]:
        """Evaluate the ``report_*`` options, such as the title, at the end of the run.

        The user's templates may refer to ``report_result`` and the other variables that the role report would be given.
        """
        defaults = {f"report_{name}": rules["default"] for name, rules in own_specs("report").items()}
        scope = {
            **{name: value for name, value in defaults.items() if name not in self.variables},
            **{f"report_{name}": self.description.get(name) or {} for name in ("before", "after", "drill")},
            **({"failover_result": result} if self.author.role == "failover" else {}),
            "report_master_name": self.options.get("master_name") or "",
            "report_result": result,
            "report_failure": inert(verdict.window.failure),
            "report_run_once": not self.author.deployment,
        }
        return {name: self._report_option(name, scope) for name in REPORT_OPTIONS}

    def _write_report(
        self, verdict: Verdict, result: Mapping[str, Any], given: Mapping[str, Any]
    ) -> tuple[dict[str, str], dict[str, str], str]:
        """Render and save the report. Returns its pages, their paths, and an error message that is empty on success."""
        if not self.options.get("report", True) or self.description.get("skips_report"):
            return {}, {}, ""
        pages: dict[str, str] = {}
        now = datetime.now(timezone.utc)
        try:
            pages = self._render_report(verdict, result, given, now.strftime("%Y-%m-%d %H:%M:%S UTC"))
            if unknown := set(listed(given["formats"])) - ENDINGS.keys():
                raise AnsibleError(f"report_formats: write html or markdown, not {', '.join(sorted(unknown))}.")
            folder = Path(str(given["directory"])).expanduser().resolve()
            wanted = {name: pages[name] for name in listed(given["formats"])}
            return pages, save(folder, self._report_file_name(pages, str(given["name"]), now), wanted), ""
        except AnsibleError as error:
            return pages, {}, f"The report could not be written: {error.message}"

    def _render_report(
        self, verdict: Verdict, result: Mapping[str, Any], given: Mapping[str, Any], at: str
    ) -> dict[str, str]:
        job = " ".join(
            str(part) for part in (self.awx_variable("job_id"), self.awx_variable("job_template_name")) if part
        )
        about = {
            "title": str(given["title"]),
            "made_at": at,
            "operator": str(given["operator"] or self.author.by),
            "job": str(given["job"] or job),
        }
        if not self._has_one_master:
            return moves_report(verdict, host=self.author.deployment, names=self.terminal.names, **about)
        drill = self.description.get("drill")
        seen = (self.description.get("before"), self.description.get("after"))
        failure = "" if drill else verdict.window.failure
        return report(
            result, *seen, str(self.options["master_name"]), failure, drill=drill, names=self.terminal.names, **about
        )

    def _report_file_name(self, pages: Mapping[str, str], name: str, now: datetime) -> str:
        """Return the report's file name without extension. In a fleet it includes the deployment's host."""
        fleet_report_name, host = self.value_of("__report_name"), self.author.deployment
        about = "-".join(distinct(part) for part in (pages.get("master_name", self.author.role), host) if part)
        return file_name(name_with_host(str(fleet_report_name), host) if fleet_report_name else name, about, now)

    def _write_history(self, verdict: Verdict, found: InterruptedRuns, files: Mapping[str, str]) -> str:
        if not self.history:
            return ""
        # An unknown outcome gets no id, so that a later run can still add the move.
        own = [
            move.with_run_id(self.run_id) if move.name and move.outcome != "unknown" else move
            for move in history_of(verdict, self._has_one_master)
        ]
        earlier = [(move, left.author, files) for moves, left in found for move in moves]
        recorded = [move for move in verdict.window.recorded if move.id]
        entries = [*earlier, *((move, self.author, files) for move in (*recorded, *own))]
        of_the_run = self.run_keys(verdict.window, self.description.get("state") or {})
        failure = self.add_to_history(
            entries, of_the_run | (self._stop_keys(verdict) if verdict.window.failure else {})
        )
        if not failure:
            # A pending record that cannot be removed is harmless, because the history never adds an id twice.
            with contextlib.suppress(OSError):
                for left in (*(left for _moves, left in found), *self._unresolved_moves(verdict)):
                    history_journal.store(self.history, left)
        return failure

    def _stop_keys(self, verdict: Verdict) -> dict[str, Any]:
        stop = self.description.get("artifact") or {}
        stage = stop.get("stage") or self._stage_outside_the_hosts(verdict)
        cause = printable(verdict.window.failure)
        return history.stop_keys(stop.get("stopped_at") or (), stage, cause, self._resume_command(verdict))

    def _stage_outside_the_hosts(self, verdict: Verdict) -> str:
        if not self.description.get("stores_state"):
            return "plan" if verdict.outcome == "refused" else ""
        # A maintenance that has ended can only have failed for an edit that a Sentinel has erased.
        return "edits" if self.description["state"].get("ended_at") else "failback"

    def _unresolved_moves(self, verdict: Verdict) -> list[history_journal.Pending]:
        """Return the switchovers of this run whose outcome is unknown.

        They stay in a journal beside the history file, until a later run sees where the master ended up.
        """
        stored = history_journal.load(self.history).get(self.run_id)
        if stored is None:
            return []
        window = verdict.window
        unknown = {move.name for move in window.moves if move.outcome == "unknown"}
        intents = [move for move in stored.with_results(window.moves).moves if move.outcome == BEGUN]
        return [replace(stored, moves=tuple(move for move in intents if window.is_open_ended or move.name in unknown))]

    def _write_final_state(self) -> str:
        """Write the final state file of a rolling maintenance, which must follow the report.

        Returns an error message, or an empty string.
        """
        is_wanted = self.description.get("stores_state") and not self.guard.get("check_mode")
        return self.write_state(self.description["state"]) if is_wanted else ""

    def _summary_lines(self, verdict: Verdict, result: Mapping[str, Any], headline: str) -> list[str]:
        if "lines" in self.description:
            return list(self.description["lines"])
        if self._has_one_master:
            name = str(self.options["master_name"])
            notes = [note for note in result["notes"] if note not in self.description.get("shown_notes", ())]
            if above := len(warnings_of(result)) - len(warnings_of({"notes": notes})):
                notes.append(f"see {counted(above, 'warning')} above")
            switchover = parse(Switchover, {**result, "notes": notes})
            is_brief = not (self._display.verbosity or verdict.window.failure)
            return [*self.description.get("checks", ()), *failover_lines(switchover, name, headline, is_brief)]
        return verdict_lines(verdict, with_masters=not self.description.get("has_shown_masters"))

    @property
    def _expired_deadlines(self) -> tuple[str, ...]:
        return ("not_after", f"{self.author.role}_not_after") if self.description.get("is_late") else ()

    def _resume_command(self, verdict: Verdict) -> str:
        """Return the command that resumes a rolling maintenance or a run that lost its delegate; otherwise "".

        It omits a deadline that has passed. A drill is never resumed.
        """
        if self.description.get("can_resume"):
            return self.command(lambda run: resume(run, self._expired_deadlines))
        if not (verdict.window.failure and failed_delegates()) or self.author.role == "drill":
            return ""
        is_guarded = any(self.options.get(name) for name in ("target", "avoid", "expected_master"))
        expected = self._master_before if self._has_one_master and not is_guarded else ""
        return self.command(lambda run: resume(run, expected_master=expected) if run.has_one_deployment else "")

    def _footer_lines(self, verdict: Verdict, note: str, reports: Sequence[str]) -> list[str]:
        again = self._resume_command(verdict)
        back = self.failback_line(verdict.moves_to_fail_back, self._fails_back_one_master(verdict), verdict.failback)
        facts = [
            ("outcome", failed_outcome(verdict, self.description)),
            ("note", note),
            ("note", self._relaunch_note),
            ("failback", back),
            ("resume", again),
            ("note", again and self._expired_deadlines and "Add not_after for the next window."),
            ("note", (verdict.failback or again) and self.withheld_note(bool(again))),
            *(("report", place) for place in reports),
        ]
        return [labelled(label, str(text)) for label, text in facts if text]

    def _artifact(self, verdict: Verdict, files: Mapping[str, str]) -> dict[str, Any] | None:
        own = self.description.get("artifact")
        if own is None and self._has_one_master:
            move = verdict.window.moves[-1]
            own = {**history.summary(move, files), "way_back_options": dict(move.way_back_options) or None}
        ending: dict[str, Any] = {"way_back": verdict.failback or None, "report_files": dict(files)}
        if not isinstance(own, Mapping):
            return None
        if self.author.role == "rolling":
            # Its result is that of a task which only keeps a value.
            ending |= {"failed": bool(verdict.window.failure), "changed": verdict.outcome in TOUCHED}
        # An empty artifact stays empty: a later node of the workflow may take that for "nothing was done".
        return {**own, **ending} if own else {}

    def _plan_artifact(self, verdict: Verdict) -> dict[str, Any]:
        """Return the artifact with the plan that the next AWX job must follow.

        In a workflow it is exported even with ``set_stats=false``.
        """
        if not self.awx_variable("workflow_job_id") and not self.options.get("set_stats", True):
            return {}
        moves = verdict.window.moves if self._has_one_master else concerned(verdict.window.moves)
        planned = (PlannedMove(move.name, move.old_master, move.destination or move.old_master) for move in moves)
        has_failed = bool(verdict.window.failure)
        changes = planned_changes(self.description) if verdict.window.check_mode and not has_failed else []
        return artifacts(self.guard, planned, has_failed, changes)

    @property
    def _exports_precheck_artifacts(self) -> bool:
        """Whether this is a dry run of the role failover in an AWX workflow.

        Later jobs expect the pre-check's artifacts from it.
        """
        is_dry_run = self.author.role == "failover" and self.guard.get("check_mode") and not self.author.deployment
        has_checked = self.guard.get("precheck") and "checks" in (self.description.get("before") or {})
        return bool(is_dry_run and has_checked and self.awx_variable("workflow_job_id"))

    def _stats(
        self, plan: Mapping[str, Any], artifact: Mapping[str, Any] | None, pages: Mapping[str, str]
    ) -> dict[str, Any]:
        """Return the ``ansible_stats`` result key, as ``set_stats`` would, with the artifacts for later AWX jobs."""
        data = dict(plan)
        if self.options.get("set_stats", True):
            data.update({f"redis_ha_{self.author.role}": artifact} if artifact is not None else {})
            data.update(artifact_of(pages) if pages else {})
        if plan and self._exports_precheck_artifacts:
            options = {"waivers": self.guard["precheck"]["waivers"], "master_name": self.options["master_name"]}
            data.update(precheck_artifacts(parse(Health, self.description["before"]), options))
        # With aggregate, Ansible would join the results of two runs into one text.
        stats = {"data": data, "per_host": bool(self.author.deployment), "aggregate": False}
        return {"ansible_stats": stats} if data else {}
