# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The person who comes to an outage, runs the collection's modules, and does what they print."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from bench.outages.oracle import MOST_COMMANDS, Run, Writes
from bench.outages.plans import Plan
from bench.outages.reading import Orders, first_command, message_of, orders_in, remedies_of
from bench.outages.stage import Stage
from lab.faults.node_faults import blackhole_address
from lab.servers.queries import NAME

STATUS_INTERVAL_S = 3.0
PATIENCE_S = 50.0
"""How long after the arrival an operator stops asking for the status."""


class Operator:
    """Keeps the commands in `runs`, and writes all that was read and done to `operator.log` in the folder `evidence`."""

    def __init__(self, stage: Stage, plan: Plan, run_module: Callable[..., dict[str, Any]], evidence: Path) -> None:
        self._stage, self._plan, self._run_module, self._evidence = stage, plan, run_module, evidence
        self._known = {"sentinels": stage.deployment.sentinel_addresses, "master_name": NAME}
        self._inventory = {**self._known, "nodes": [node.address for node in stage.nodes], **dict(plan.options)}
        self._arrived_s = time.time()
        self.runs: list[Run] = []

    def complaint_when_healthy(self) -> str:
        """Run `recover` before the outage. That also loads the module, which must take no time after the oracle's first look."""
        result = self._run_module("recover", **self._inventory)
        return f"a healthy deployment was changed: {result['msg']}" if result["changed"] else ""

    def work(self, first: Mapping[str, Writes], arrived_s: float, meanwhile: Future[None]) -> None:
        self._arrived_s = arrived_s
        if self._plan.operator == "reads status":
            self._follow_status(meanwhile)
        else:
            self._follow_recover(first, meanwhile)

    def _follow_recover(self, before: Mapping[str, Writes], meanwhile: Future[None]) -> None:
        """Run `recover` with the hosts of the inventory. An operator who follows then does what each result asks for first."""
        plan = self._plan
        pasting = Orders(command=("recover", {**self._inventory, "_plan_only": plan.operator == "declines"}))
        while len(self.runs) < MOST_COMMANDS:
            run = self._paste(pasting, before)
            if plan.operator != "follows" or not (run.result.get("failed") or run.held):
                break
            orders = orders_in(message_of(run.result)) if plan.is_in_doubt else first_command(run.result["msg"])
            time.sleep(plan.reading_s if run.result.get("failed") else 0)
            self._repair(orders, meanwhile)
            # That refusal offers its command only for a master that is known to be down, so the operator just tries again.
            if orders.command and run.result.get("error") != "master_heard":
                pasting = orders
            before = self._stage.readable()

    def _follow_status(self, meanwhile: Future[None]) -> None:
        """Do what the status says, until it has nothing left to say."""
        pasted = None
        while len(self.runs) < MOST_COMMANDS and time.time() < self._arrived_s + PATIENCE_S:
            is_last_look = meanwhile.done()
            result = self._run_module("status_info", **self._known)
            row = result.get("masters", {}).get(NAME)
            remedies = remedies_of(row) if row else []
            self._note("status", " ".join([result["msg"], *remedies]))
            orders = next((it for it in map(orders_in, remedies) if it != Orders()), Orders())
            if orders.command and orders.command == pasted and self.runs[-1].result.get("failed"):
                # The status leads back to the command that has just refused, so that refusal is its advice.
                told = orders_in(message_of(self.runs[-1].result))
                orders = orders if told == Orders() else told
            has_repaired = self._repair(orders, meanwhile)
            if orders.command:
                pasted = orders.command
                self._paste(orders, self._stage.readable())
            elif is_last_look and not has_repaired and row and row["state"]["name"] == "working":
                return
            time.sleep(STATUS_INTERVAL_S)

    def _repair(self, orders: Orders, meanwhile: Future[None]) -> bool:
        """Return whether there was something to do. Repairing the network takes as long as it does in the control."""
        if orders.repairs_network and not meanwhile.done():
            meanwhile.result()
            self._note("repaired", "the network")
            return True
        return self._start_master(orders)

    def _start_master(self, orders: Orders) -> bool:
        if orders.start_with is None or self._stage.nodes[0].alive:
            return False
        needs_no_role = orders.append_only_needs_no_role and self._plan.persistence == "append-only"
        lines = [line for line in orders.start_with if not (needs_no_role and line.startswith("replicaof"))]
        self._note("starts the master", ", ".join(lines) or "as it is")
        self._stage.boot_with(0, lines)
        return True

    def _paste(self, orders: Orders, before: Mapping[str, Writes]) -> Run:
        assert orders.command
        stage, (module, options) = self._stage, orders.command
        self._note("runs", f"{module} {options}")
        with blackhole_address() as nowhere, self._reading_progress() as environment:
            isolation = {"address_map": {stage.isolated.address: nowhere}, "timeout": 25} if stage.isolated else {}
            result = self._run_module(module, environment=environment, **{**options, **isolation})
        ended_s, after = time.time() - self._arrived_s, stage.readable()
        self._note(module, result["msg"])
        # No node of these deployments has a `masteruser` of its own.
        users, priorities = self._settings("masteruser"), self._settings("replica-priority")
        held = [node for node, user in users.items() if user]
        promotable = [node for node in held if priorities[node] != "0"]
        self.runs.append(Run(options, result, before, after, held, ended_s, promotable, module, orders.is_loss_named))
        return self.runs[-1]

    @contextmanager
    def _reading_progress(self) -> Iterator[dict[str, str]]:
        """Yield the environment in which a module says why it waits. Who follows advice starts the master if it says so."""
        path, ended = self._evidence / "progress", threading.Event()
        path.write_text("")

        def read() -> None:
            seen = 0
            while not ended.wait(0.5):
                lines = path.read_text().split("\n")[seen:-1]
                seen += len(lines)
                for text in (json.loads(line).get("text", "") for line in lines):
                    self._note("progress", text)
                    if self._plan.is_in_doubt and self._plan.follows_advice:
                        self._start_master(orders_in(text))

        with ThreadPoolExecutor(1) as reader:
            reading = reader.submit(read)
            try:
                yield {"REDIS_HA_ENTRIES_FILE": str(path.resolve())}
            finally:
                ended.set()
        reading.result()

    def _settings(self, name: str) -> dict[str, str]:
        wait_for = self._stage.deployment.wait_for
        return {
            node.address: wait_for(partial(node.command, "CONFIG", "GET", name), 60, "an answer")[1]
            for node in self._stage.within_reach()
        }

    def _note(self, what: str, text: str) -> None:
        with (self._evidence / "operator.log").open("a") as log:
            log.write(f"{time.time() - self._arrived_s:5.1f} s  {what}: {text}\n")
