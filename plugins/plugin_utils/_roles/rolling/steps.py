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
        {"check": self._check, "drain": self._drain, "verify": self._verify, "release": self._release}[step]()

    def stopped_result(self) -> dict[str, Any]:
        """The role's result after a ``StopError``. If writing the state file was the failure, it reports the state that was last stored."""
        end: dict[str, Any] = self._decisions()["end"]
        if end["stage"]:
            return end
        stored = read_record(self.seen["state"])
        left = [host for host in stored.hosts if host not in stored.done]
        return {**end, "state": stored.as_result(), "done": list(stored.done), "left": left}

    def _decisions(self) -> dict[str, Any]:
        """The batch's plan, failure and state, recomputed from the module results so far."""
        return flow({**self.seen, "now": self.now()})

    def _check(self) -> None:
        """Find out whether the hosts can be taken down. A move that an interrupted run left half done is finished first: it may block writes."""
        self.seen["finished"] = [
            self._run_drain(hosts=[drain["host"]], master_names=drain["master_names"], prefer=drain["prefer"])
            for drain in self._decisions()["finish"]
        ]
        self.seen["topology"] = self.run_module("topology_info", {})
        self.show(self._decide_or_stop()["step"]["lines"])

    def _drain(self) -> None:
        """Cordon the hosts, and move every master off them."""
        self._save_state(self._decide_or_stop()["begun"])
        step = self._decisions()["step"]
        if step["touched"] and not step["is_down"]:
            self.seen["cordon"] = self._cordon(step["leave"], "present")
            self._decide_or_stop()
            # Also the masters that are elsewhere: Sentinel may have moved one to these hosts since the snapshot.
            self.seen["drain"] = self._run_drain(
                hosts=step["leave"], master_names=step["touched"], targets=step["targets"]
            )
        self._save_state(self._decisions()["drained"])
        self._decide_or_stop()

    def _verify(self) -> None:
        """Wait until every server is back and in sync. Then run the post-check of each master that has a node on the hosts."""
        step = self._decide_or_stop()["step"]
        limits = self._options("rewrite_config", "max_lag_bytes", "timeout", "stall_timeout", "poll_interval")
        self.seen["wait"] = self.run_module(
            "wait_for_servers", {**limits, "expected": step["expected"], "demote": True}
        )
        self._decide_or_stop()
        if self.options["postcheck"]:
            self.seen["health"] = [self._postcheck(name) for name in step["touched"]]
            self._decide_or_stop()

    def _release(self) -> None:
        """Lift the cordon, and record that the hosts are done."""
        self.seen["uncordon"] = self._cordon(self._decide_or_stop()["step"]["leave"], "absent")
        self._save_state(self._decide_or_stop()["end"]["state"])

    def _decide_or_stop(self) -> dict[str, Any]:
        """Recompute and return the batch's plan and state. Raises ``StopError`` if any step has failed so far."""
        decisions = self._decisions()
        if decisions["stop"]["msg"]:
            raise StopError(decisions["stop"]["msg"])
        return decisions

    def _save_state(self, state: Result) -> None:
        if failure := self.store(state):
            raise StopError(failure)
        self.seen["state"] = state

    def _run_drain(self, **arguments: Any) -> Result:
        return self.run_module("drain", {**self.move_options, **self._options("max_parallel"), **arguments})

    def _cordon(self, hosts: list[str], state: str) -> Result:
        arguments = {"hosts": hosts, "state": state, **self._options("rewrite_config")}
        return self.run_module("cordon", arguments) if self.options["cordon"] and hosts else {}

    def _postcheck(self, master_name: str) -> Result:
        arguments = {"master_name": master_name, "phase": "after", **self._options("max_lag_bytes")}
        if self.options["min_sentinels"]:
            arguments.update(self._options("min_sentinels"))
        return {**self.run_module("health_check", arguments), "item": master_name}

    def _options(self, *names: str) -> dict[str, Any]:
        return {name: self.options[name] for name in names}
