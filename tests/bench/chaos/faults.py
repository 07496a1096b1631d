# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the module's messages in the proxy, and fires each fault at its message."""

from __future__ import annotations

import contextlib
import math
import os
import random
import shutil
import signal
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from bench.chaos.plans import RECEIVER, Fault
from bench.chaos.servers import Servers, saved_master
from bench.chaos.wire import answer
from bench.chaos.writers import Writers, held_by
from bench.strategies import MASTER
from lab import LabError, Process
from lab.faults.latency import LatencyProxy, ProxiedConnection, TrafficHook
from lab.faults.write_commands import TransactionTracker, mutating_commands, offset_of_mutating_command, parse_commands

_FENCES = ("CLIENT PAUSE", "CONFIG SET min-replicas-")
_BETWEEN_STUTTERS_S = 0.25
_ASK_S = 0.5
_ARRIVAL_S = 0.2
"""How long a server gets to act on a message that was held up."""


class Saboteur(TrafficHook):
    """The faults of one run of the module.

    Attributes:
        pid: The process id of the module, as soon as it is known.
        killed: Whether the module was killed.
        log: The messages of the critical section, and the faults among them, each with its time.
        orders: How many messages have changed something, from the fence on.
        fired: Each fault that has struck, and the message at which it did.
        looked_s: When each server was last asked for its state.
        died_s: When servers were killed.
        died_with: The writes that only a dying node had.
        unsaved: Whether a master was restarted before it could save its role.
        meddled: Whether something else than the module may have changed roles.
    """

    def __init__(self, faults: Sequence[Fault], servers: Servers, proxy: LatencyProxy, writers: Writers) -> None:
        self.pid: Future[int] = Future()
        self.log: list[tuple[float, str]] = []
        self.orders = 0
        self.fired: list[str] = []
        self.looked_s: dict[str, float] = {}
        self.died_s: dict[str, float] = {}
        self.died_with: set[int] = set()
        self.unsaved = self.meddled = False
        self._servers, self._proxy, self._writers = servers, proxy, writers
        self._transactions = TransactionTracker()
        self._messages = 0
        self._waiting = list(faults)
        self._due: list[tuple[int, Fault]] = []
        self._at_reply: dict[ProxiedConnection, list[Callable[[], None]]] = {}
        self._held_until_s = 0.0
        self.killed = False
        self._run_ended = threading.Event()
        self._pool = ThreadPoolExecutor(4 * len(servers.by_name))
        self._going_on: list[Future[Any]] = []

    def request(self, link: ProxiedConnection, data: bytes) -> bool:
        if self.killed or self._run_ended.is_set():
            return False
        commands = self._transactions.run_by(link, data)
        order = "; ".join(" ".join(command) for command in mutating_commands(commands))
        if any(command[0].upper() in ("INFO", "ROLE") for command in commands):
            self.looked_s[link.server] = time.monotonic()
        if order or not self.looked_s:
            self._writers.hurry()
        if not self.orders and not any(fence in order for fence in _FENCES):
            return True
        words = order or "; ".join(" ".join(command[:2]) for command in parse_commands(data))
        self._count(order)
        self.log.append((time.monotonic(), f"{self._messages} to {link.server}: {words}"))
        passes = True
        for fault in [fault for number, fault in self._due if number == self._messages]:
            self._arm(fault, link, f"message {self._messages} to {link.server} ({words[:60]})")
            passes &= fault.delivered or fault.name != "kill_module"
        return passes

    def reply(self, link: ProxiedConnection) -> None:
        for strike in self._at_reply.pop(link, ()):
            strike()

    def end(self) -> None:
        """Fire no further fault, and wait until those that pass by themselves have passed."""
        self._run_ended.set()
        self._at_reply.clear()
        self._pool.shutdown()
        for going_on in self._going_on:
            going_on.result()
        if self._held_until_s:
            time.sleep(max(0.0, self._held_until_s - time.monotonic()) + _ARRIVAL_S)

    def _count(self, order: str) -> None:
        self._messages += 1
        self.orders += bool(order)
        for fault in list(self._waiting):
            if fault.order in order if isinstance(fault.order, str) else fault.order == self.orders:
                self._waiting.remove(fault)
                self._due.append((self._messages + fault.later, fault))

    def _arm(self, fault: Fault, link: ProxiedConnection, message: str) -> None:
        def strike() -> None:
            self.fired.append(f"{fault.name} {'after' if fault.delivered else 'before'} {message}")
            self.log.append((time.monotonic(), f"FAULT {fault}"))
            getattr(self, f"_{fault.name}")(fault, link)

        # The module sends some messages without waiting for a reply. So it is hit at once.
        if fault.delivered and not fault.name.endswith("_module") and fault.name != "split":
            self._at_reply.setdefault(link, []).append(strike)
        else:
            strike()

    def _go_on(self, work: Callable[..., object], *arguments: object) -> None:
        self._going_on.append(self._pool.submit(work, *arguments))

    def _victim(self, fault: Fault, link: ProxiedConnection) -> Process:
        if fault.victim == RECEIVER:
            return self._servers.deployment.process(link.server)
        return self._servers.by_name[fault.victim]

    def _signal(self, number: signal.Signals) -> None:
        _if_it_runs(lambda: os.kill(self.pid.result(), number))

    # One method for each of `FAULTS`

    def _kill_module(self, _fault: Fault, _link: ProxiedConnection) -> None:
        self.killed = True
        self._signal(signal.SIGKILL)

    def _stop_module(self, fault: Fault, link: ProxiedConnection) -> None:
        self._signal(signal.SIGSTOP)
        if not fault.delivered:
            self._delay(fault, link)
        self._go_on(_after, fault.seconds, lambda: self._signal(signal.SIGCONT))

    def _cut(self, _fault: Fault, link: ProxiedConnection) -> None:
        link.close()

    def _drop(self, _fault: Fault, link: ProxiedConnection) -> None:
        link.to_server.held_until_s = link.to_client.held_until_s = math.inf

    def _delay(self, fault: Fault, link: ProxiedConnection) -> None:
        way = link.to_client if fault.delivered else link.to_server
        way.held_until_s = time.monotonic() + fault.seconds
        self._held_until_s = max(self._held_until_s, way.held_until_s)

    def _split(self, fault: Fault, link: ProxiedConnection) -> None:
        link.split = (lambda data: offset_of_mutating_command(data, behind=fault.delivered), fault.seconds)
        self._held_until_s = max(self._held_until_s, time.monotonic() + fault.seconds)

    def _stop(self, fault: Fault, link: ProxiedConnection) -> None:
        victim = self._victim(fault, link)
        self.meddled |= fault.seconds >= self._servers.deployment.down_after_ms / 2000
        _if_it_runs(victim.pause)
        self._go_on(_after, fault.seconds, lambda: _if_it_runs(victim.resume))

    def _kill(self, fault: Fault, link: ProxiedConnection) -> None:
        self._end_process(self._victim(fault, link))

    def _restart(self, fault: Fault, link: ProxiedConnection) -> None:
        victim = self._victim(fault, link)
        if victim.role == "node" and saved_master(victim):
            self.unsaved |= (answer(victim.address, "ROLE", _ASK_S) or [""])[0] == "master"
        self._end_process(victim)
        self._start_again(victim)

    def _wipe(self, fault: Fault, link: ProxiedConnection) -> None:
        victim = self._victim(fault, link)
        self._end_process(victim)
        data = victim.config_path.with_suffix(".data")
        shutil.rmtree(data)
        data.mkdir()
        self._start_again(victim)

    def _rival(self, fault: Fault, link: ProxiedConnection) -> None:
        self.meddled = True
        answer(self._victim(fault, link).address, f"SENTINEL FAILOVER {MASTER}", _ASK_S)
        for name, server in self._servers.by_name.items() if fault.seconds else ():
            # Two leaders harm each other only if their orders cross, and on a quiet machine they hardly ever do.
            self._go_on(self._stutter, server, fault.seconds, random.Random(f"{fault} {name}"))

    def _stutter(self, server: Process, longest_s: float, dice: random.Random) -> None:
        while not self._run_ended.wait(dice.uniform(0, _BETWEEN_STUTTERS_S)):
            server.pause()
            _after(dice.uniform(0, longest_s), server.resume)

    def _end_process(self, victim: Process) -> None:
        self._proxy.refuse(victim.address)
        victim.kill()
        self.died_s[victim.address] = time.monotonic()
        if victim.role == "node":
            self.meddled = True
            self._go_on(self._note_what_died, victim)

    def _start_again(self, victim: Process) -> None:
        def admit() -> None:
            # A second fault may have killed it again.
            _if_it_runs(victim.wait_up)
            if victim.alive:
                self._proxy.admit(victim.address)

        victim.launch()
        self._go_on(admit)

    def _note_what_died(self, victim: Process) -> None:
        others = [held_by(node.address, _ASK_S) for node in self._servers.nodes if node is not victim]
        self.died_with |= {
            write.number
            for write in list(self._writers.writes)
            if write.node == victim.address
            and write.sent_s < self.died_s[victim.address]
            and all(held is not None and write.number not in held for held in others)
        }


def _after(seconds: float, act: Callable[[], object]) -> None:
    time.sleep(seconds)
    act()


def _if_it_runs(act: Callable[[], object]) -> None:
    with contextlib.suppress(LabError, FileNotFoundError, ProcessLookupError):
        act()
