# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that surround the maintenance of a batch of hosts: which modules run, in which order, and when the state file is written.

They are not tasks, because Ansible prints three lines for each task and host, even for a task that it skips.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Callable

from ..._common.results import Result
from .flow import flow
from .state_file import read_record


class StopError(Exception):
    """The maintenance stops at this batch. The message says why."""


@dataclass
class Steps:
    """Runs the steps of one batch.

    Attributes:
        seen: The fields of ``Batch``. Each step adds its results.
        options: The options of the role.
        move_options: Those that every move gets.
        run_module: Runs a module of this collection with these arguments, and returns its result even if it fails.
        store: Writes the state file. Returns why that has failed, or an empty text.
        show: Prints lines.
        now: The time in UTC.
    """

    seen: dict[str, Any]
    options: Result
    move_options: Result
    run_module: Callable[[str, Mapping[str, Any]], Result]
    store: Callable[[Result], str]
    show: Callable[[list[str]], None]
    now: Callable[[], str]

    def run(self, step: str) -> None:
        """Run ``check``, ``drain``, ``verify`` or ``release``.

        Raises:
            StopError: This step has failed, or anything before it.
        """
        {
            "check": self._precheck_hosts,
            "drain": self._cordon_and_drain_hosts,
            "verify": self._wait_for_sync_and_postcheck,
            "release": self._uncordon_and_mark_hosts_done,
        }[step]()

    def stopped_result(self) -> dict[str, Any]:
        """The role's result after a ``StopError``. If writing the state file was the failure, it reports the state that was last stored."""
        end: dict[str, Any] = self._compute_batch_state()["end"]
        if end["stage"]:
            return end
        stored = read_record(self.seen["state"])
        left = [host for host in stored.hosts if host not in stored.done]
        return {**end, "state": stored.as_result(), "done": list(stored.done), "left": left}

    def _compute_batch_state(self) -> dict[str, Any]:
        """The batch's plan, failure and state, recomputed from the module results so far."""
        return flow({**self.seen, "now": self.now()})

    def _precheck_hosts(self) -> None:
        """Find out whether the hosts can be taken down. A move that an interrupted run left half done is finished first: it may block writes."""
        self.seen["finished"] = [
            self._run_drain_module(hosts=[drain["host"]], master_names=drain["master_names"], prefer=drain["prefer"])
            for drain in self._compute_batch_state()["finish"]
        ]
        self.seen["topology"] = self.run_module("topology_info", {})
        self.show(self._batch_state_or_raise_if_failed()["step"]["lines"])

    def _cordon_and_drain_hosts(self) -> None:
        """Cordon the hosts, and move every master off them."""
        self._save_state(self._batch_state_or_raise_if_failed()["begun"])
        step = self._compute_batch_state()["step"]
        if step["touched"] and not step["is_down"]:
            self.seen["cordon"] = self._run_cordon_module(step["leave"], "present")
            self._batch_state_or_raise_if_failed()
            # Also the masters that are elsewhere: Sentinel may have moved one to these hosts since the snapshot.
            self.seen["drain"] = self._run_drain_module(
                hosts=step["leave"], master_names=step["touched"], targets=step["targets"]
            )
        self._save_state(self._compute_batch_state()["drained"])
        self._batch_state_or_raise_if_failed()

    def _wait_for_sync_and_postcheck(self) -> None:
        """Wait until every server is back and in sync. Then run the post-check of each master that has a node on the hosts."""
        step = self._batch_state_or_raise_if_failed()["step"]
        limits = self._select_role_options(
            "rewrite_config", "max_lag_bytes", "timeout", "stall_timeout", "poll_interval"
        )
        self.seen["wait"] = self.run_module(
            "wait_for_servers", {**limits, "expected": step["expected"], "demote": True}
        )
        self._batch_state_or_raise_if_failed()
        if self.options["postcheck"]:
            self.seen["health"] = [self._run_postcheck(name) for name in step["touched"]]
            self._batch_state_or_raise_if_failed()

    def _uncordon_and_mark_hosts_done(self) -> None:
        """Lift the cordon, and record that the hosts are done."""
        self.seen["uncordon"] = self._run_cordon_module(
            self._batch_state_or_raise_if_failed()["step"]["leave"], "absent"
        )
        self._save_state(self._batch_state_or_raise_if_failed()["end"]["state"])

    def _batch_state_or_raise_if_failed(self) -> dict[str, Any]:
        """Recompute and return the batch's plan and state. Raises ``StopError`` if any step has failed so far."""
        decisions = self._compute_batch_state()
        if decisions["stop"]["msg"]:
            raise StopError(decisions["stop"]["msg"])
        return decisions

    def _save_state(self, state: Result) -> None:
        if failure := self.store(state):
            raise StopError(failure)
        self.seen["state"] = state

    def _run_drain_module(self, **arguments: Any) -> Result:
        return self.run_module("drain", {**self.move_options, **self._select_role_options("max_parallel"), **arguments})

    def _run_cordon_module(self, hosts: list[str], state: str) -> Result:
        arguments = {"hosts": hosts, "state": state, **self._select_role_options("rewrite_config")}
        return self.run_module("cordon", arguments) if self.options["cordon"] and hosts else {}

    def _run_postcheck(self, master_name: str) -> Result:
        arguments = {"master_name": master_name, "phase": "after", **self._select_role_options("max_lag_bytes")}
        if self.options["min_sentinels"]:
            arguments.update(self._select_role_options("min_sentinels"))
        return {**self.run_module("health_check", arguments), "item": master_name}

    def _select_role_options(self, *names: str) -> dict[str, Any]:
        return {name: self.options[name] for name in names}
