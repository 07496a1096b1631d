# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Failovers during which the network is cut at a chosen step: `python -m lab.faults.partitions`, with the deployment and the cases as JSON on standard input.

The cases run one after another. The hosts are containers. iptables in a container cuts it off from this program, or from other hosts of the
deployment. The applications that write have a host of their own, which no cut affects. After each cut the network is fixed, and the module runs
again. The output is a list as JSON. For each case it has how both runs ended, what became of the writes, and in `wrong` whatever contradicts what was
promised or what redis-cli says.
"""

from __future__ import annotations

import csv
import json
import os
import re
import shlex
import socket
import subprocess
import sys
import threading
import time
import traceback
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path
from typing import Any, Self

from ansible_collections.redis_ha.sentinel.plugins.module_utils._move.context import Run

from lab.errors import LabError
from lab.faults.interrupted_run import run_failover_with_hooks, validate_fault_point

NODE_PORT, SENTINEL_PORT = 6379, 26379
SHORT_PACKET_BYTES = 100
"""Packets with MULTI or its reply are shorter than this. Packets with a transaction or its replies are longer."""
LOAD_MAX_S = 600
"""Only ends writers that nobody stops. On an overloaded machine, one case can take minutes."""
PAUSE_MS = 25.0
"""The pause of each writer after a write, also after one that failed."""
HEALTHY_S = 60
AGAIN_S = 45
"""How long after the network was fixed a second run may still be refused: Sentinels have to see each other again."""
RETRY_S = 0.5
SENT_AGAIN_S = 30
SPREAD_S = 3.0
"""How long a Sentinel may need to name a new master that the module could not tell it. The others send it a hello every two seconds."""
MOST_TRIES = 5
LEFT_OVER = {"min-replicas-to-write": "0", "min-replicas-max-lag": "10", "replica-priority": "100"}
_END = "-- end --"


class FaultNotInjectedError(LabError):
    """The case did not come about, because the host is too slow.

    If the module cannot promote in time, it leaves that to Sentinel. If a cut lasts too long, Sentinel fails over by itself.
    """


class ContainerHost:
    """A container, and a shell in it that stays open. To start a new shell for each cut would take too long."""

    def __init__(self, container: str, address: str) -> None:
        self.address = address
        self.node = f"{address}:{NODE_PORT}"
        self.sentinel = f"{address}:{SENTINEL_PORT}"
        self._lock = threading.Lock()
        self._shell = subprocess.Popen(
            ["docker", "exec", "--interactive", container, "sh"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            bufsize=1,
        )

    def run(self, script: str) -> list[str]:
        """Run a script, and return the lines that it prints."""
        assert self._shell.stdin is not None
        assert self._shell.stdout is not None
        with self._lock:
            self._shell.stdin.write(f"{script}\necho '{_END}'\n")
            self._shell.stdin.flush()
            lines: list[str] = []
            for line in self._shell.stdout:
                if line.rstrip("\n") == _END:
                    return lines
                lines.append(line.rstrip("\n"))
        raise LabError(f"the shell on {self.address} has ended")

    def cli(self, *words: str) -> list[str]:
        """Send a command to the node with redis-cli, and return the lines that it prints."""
        return self.run(f"timeout 20 redis-cli -p {NODE_PORT} {' '.join(words)} 2>&1")

    def replies(self, *commands: str, port: int = NODE_PORT) -> list[list[str]]:
        """Send several commands with one redis-cli, whose start takes longer than they do. Return the words of each reply.

        Raises:
            LabError: Not every command was answered.
        """
        lines = self.run(f"printf '%s\\n' {shlex.join(commands)} | timeout 20 redis-cli -p {port} --csv 2>&1")
        if len(lines) != len(commands):
            raise LabError(f"{self.address}:{port} has answered {commands} with {lines}")
        return list(csv.reader(lines))

    def close(self) -> None:
        """End the shell."""
        assert self._shell.stdin is not None
        self._shell.stdin.close()
        self._shell.wait(10)


# Cuts. The rules are conditions of iptables: which incoming and which outgoing packets a host drops.

Rules = list[str]


def _apart(address: str, port: str = "") -> Rules:
    ports = f"-p tcp -m multiport --ports {port}" if port else ""
    return [f"INPUT -s {address} {ports}", f"OUTPUT -d {address} {ports}"]


def packet_filter_rules(kind: str, controller: str, peers: Sequence[str]) -> Rules:
    """Return which packets a host drops in a cut of this kind.

    Raises:
        LabError: There is no such kind.
    """
    long = f"-m length --length {SHORT_PACKET_BYTES}:65535"
    kinds: dict[str, Rules] = {
        "controller": _apart(controller),
        "controller_sentinel": _apart(controller, str(SENTINEL_PORT)),
        "orders": [f"INPUT -s {controller} -p tcp --dport {NODE_PORT} {long}"],
        "replies": [f"OUTPUT -d {controller} -p tcp --sport {NODE_PORT} {long}"],
        "replication": [rule for peer in peers for rule in _apart(peer, str(NODE_PORT))],
        "sentinels": [rule for peer in peers for rule in _apart(peer, str(SENTINEL_PORT))],
        "peers": [rule for peer in peers for rule in _apart(peer)],
    }
    if kind not in kinds:
        raise LabError(f"no cut {kind!r}; there are {', '.join(kinds)}")
    return kinds[kind]


@dataclass
class PartitionCase:
    """What is cut, where, when, and for how long.

    Attributes:
        name: The name of the case.
        step: When the cut is made: at the beginning of the step of that name, or at the first entry of that kind.
        cut: The kind of the cut, see ``packet_filter_rules``.
        host: The host that drops packets: ``master``, ``target``, ``sibling`` or ``leader``.
        heal_s: After how many seconds the network is fixed. If it is ``None``, the cut lasts until the run has ended.
        options: Further options of the run.
    """

    name: str
    step: str
    cut: str
    host: str
    heal_s: float | None = None
    options: dict[str, Any] = field(default_factory=dict)


class ContainerDeployment:
    """A deployment in containers. The lab sees it through redis-cli on its hosts."""

    def __init__(self, description: Mapping[str, Any]) -> None:
        self.controller = str(description["controller"])
        self.client = str(description["client"])
        self.master_name = str(description["master_name"])
        self.hosts = [ContainerHost(container, address) for container, address in description["hosts"].items()]
        self.dropped_packets = 0
        self.was_whole = False
        """Whether the last wait ended with nothing wrong. Each case ends with such a wait, so the next one needs none."""

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_error: object) -> None:
        self.fix()
        for host in self.hosts:
            host.close()

    def cut(self, host: ContainerHost, kind: str) -> None:
        """Drop packets on a host until `fix` is called."""
        peers = [other.address for other in self.hosts if other is not host]
        rules = packet_filter_rules(kind, self.controller, peers)
        said = host.run("\n".join(f"iptables -w -I {rule} -j DROP 2>&1" for rule in rules))
        if said:
            raise LabError(f"iptables on {host.address}: {said}")

    def fix(self) -> None:
        """Stop dropping packets, and count those that were dropped."""
        for host in self.hosts:
            counted = host.run("iptables -w -nvxL | awk '$3 == \"DROP\" { print $1 }'")
            self.dropped_packets += sum(map(int, counted))
            if said := host.run("iptables -w -F INPUT 2>&1; iptables -w -F OUTPUT 2>&1"):
                raise LabError(f"iptables on {host.address}: {said}")

    def by_node(self, node: str) -> ContainerHost:
        return next(host for host in self.hosts if host.node == node)

    def named(self) -> dict[str, str]:
        """The master that each Sentinel reports."""
        return {host.sentinel: ":".join(self._sentinel(host, "GET-MASTER-ADDR-BY-NAME")[0]) for host in self.hosts}

    def roles(self) -> dict[str, str]:
        """The role that each node reports: `master`, or the node that it follows and the state of that link."""
        roles = {}
        for host in self.hosts:
            role, *more = host.cli("ROLE") or ["silent"]
            roles[host.node] = f"follows {more[0]}:{more[1]} {more[2]}" if role == "slave" else role
        return roles

    def takes_writes(self, host: ContainerHost) -> bool:
        """Whether a write by redis-cli succeeds. During a pause the write waits."""
        return host.cli("SET", "cut_run:probe", "1", "EX", "60") == ["OK"]

    def left_over(self) -> list[str]:
        """List settings that a failover must not leave behind: of a node, in memory or in its file, and a Sentinel's failover-timeout."""
        found = []
        for host in self.hosts:
            settings = host.replies(*(f"CONFIG GET {name}" for name in LEFT_OVER))
            if settings != [[name, value] for name, value in LEFT_OVER.items()]:
                found.append(f"{host.node}: {settings}")
            if lines := host.run("grep -h -E '100000|200000' /etc/redis/node.conf"):
                found.append(f"{host.node}: {lines} in its file")
            if (timeout_ms := _row(self._sentinel(host, "MASTER")[0])["failover-timeout"]) != "60000":
                found.append(f"{host.sentinel}: failover-timeout {timeout_ms}")
        return found

    def ailments(self) -> list[str]:
        """List what is wrong. Every Sentinel must reach all hosts and report the same master, and all other nodes must follow that master."""
        questions = ("GET-MASTER-ADDR-BY-NAME", "MASTER", "REPLICAS", "SENTINELS")
        said = {host.sentinel: self._sentinel(host, *questions) for host in self.hosts}
        named = {sentinel: ":".join(replies[0]) for sentinel, replies in said.items()}
        found = [] if len(set(named.values())) == 1 else [f"the Sentinels report {named}"]
        master = next(iter(named.values()))
        for node, role in self.roles().items():
            if role != ("master" if node == master else f"follows {master} connected"):
                found.append(f"{node}: {role}")
        for sentinel, (_named, of_master, replicas, peers) in said.items():
            row, others = _row(of_master), len(self.hosts) - 1
            if (row["flags"], row["num-slaves"], row["num-other-sentinels"]) != ("master", str(others), str(others)):
                found.append(f"{sentinel}: {row['flags']} {row['num-slaves']} {row['num-other-sentinels']}")
            flags = {flags for name, flags in pairwise(replicas + peers) if name == "flags"}
            if flags != {"slave", "sentinel"}:
                found.append(f"{sentinel} does not reach everybody: {flags}")
        return found

    def wait_until_whole(self) -> list[str]:
        """Wait until nothing is wrong any more. Return what is still wrong when the time is up."""
        deadline_s = time.monotonic() + HEALTHY_S
        while (found := self.ailments()) and time.monotonic() < deadline_s:
            # Each check starts a redis-cli for each server.
            time.sleep(0.4)
        self.was_whole = not found
        return found

    def _sentinel(self, host: ContainerHost, *questions: str) -> list[list[str]]:
        return host.replies(*(f"SENTINEL {question} {self.master_name}" for question in questions), port=SENTINEL_PORT)


def _row(words: Sequence[str]) -> dict[str, str]:
    return dict(zip(words[::2], words[1::2], strict=True))


class Writers:
    """Four applications on a host of their own. They write during each case."""

    def __init__(self, lab: ContainerDeployment) -> None:
        self._lab = lab
        self._shell = ContainerHost(lab.client, "the host of the applications")
        self._process = subprocess.Popen(
            [
                "docker",
                "exec",
                "--interactive",
                "--workdir",
                "/opt",
                lab.client,
                "python3",
                "-m",
                "lab.clients.write_load",
                "serve",
            ],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            bufsize=1,
        )
        self._folder = ""

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_error: object) -> None:
        self._process.kill()
        self._process.communicate()
        self._shell.close()

    def begin(self) -> None:
        """Begin to write, and return when writes are acknowledged.

        Raises:
            LabError: No write is acknowledged in time.
        """
        self._folder = self._shell.run("mktemp -d")[0]
        options = {
            "sentinels": [host.sentinel for host in self._lab.hosts],
            "nodes": [host.node for host in self._lab.hosts],
            "master_name": self._lab.master_name,
            "max_s": LOAD_MAX_S,
            "pause_ms": PAUSE_MS,
            "backoff_ms": PAUSE_MS,
        }
        assert self._process.stdin is not None
        self._process.stdin.write(json.dumps({"folder": self._folder, "options": options}) + "\n")
        wait = f"until [ -e {self._folder}/writing ]; do sleep 0.05; done"
        if self._shell.run(f"timeout 60 sh -c '{wait}' || echo late") or self._process.poll() is not None:
            raise LabError("no application has written anything within 60 s")

    def end(self, master: str) -> dict[str, Any]:
        """End the writing. Return what became of the writes, read back from the master.

        Raises:
            LabError: The writers have failed.
        """
        self._shell.run(f"echo {master} > {self._folder}/end; mv {self._folder}/end {self._folder}/stop")
        assert self._process.stdout is not None
        line = self._process.stdout.readline()
        if not line:
            raise LabError("the writers have failed")
        recording: dict[str, Any] = json.loads(line)
        return recording


def wait_for_tcp_queues_to_drain(lab: ContainerDeployment) -> None:
    """Wait until the deployment has acknowledged every packet. TCP sends a packet again until then, also after a cut.

    Raises:
        LabError: Some packets are still not acknowledged when the time is up.
    """
    # proc(5): addresses in hexadecimal, in the byte order of this machine.
    addresses = {f"{int.from_bytes(socket.inet_aton(host.address), sys.byteorder):08X}" for host in lab.hosts}
    deadline_s = time.monotonic() + SENT_AGAIN_S
    while True:
        rows = [line.split() for line in Path("/proc/self/net/tcp").read_text().splitlines()[1:]]
        waiting = [row for row in rows if row[2].split(":")[0] in addresses and int(row[4].split(":")[0], 16)]
        if not waiting:
            return
        if time.monotonic() > deadline_s:
            raise LabError(f"still on its way: {waiting}")
        time.sleep(0.2)


def run_failover(
    lab: ContainerDeployment, options: Mapping[str, Any], actions: Mapping[str, Callable[[Run], None]]
) -> dict[str, Any]:
    """Run a failover once, with the module's own code. Each action is called at its moment."""
    return run_failover_with_hooks(actions, {"master_name": lab.master_name, "connect_timeout": 1.0, **options})


def run_failover_with_partition(
    lab: ContainerDeployment, case: PartitionCase, options: Mapping[str, Any], places: Mapping[str, ContainerHost]
) -> dict[str, Any]:
    """Run a failover, and cut the network during it. Fix the network during the run if the case says when."""
    validate_fault_point(case.step)
    made = threading.Event()
    timers: list[threading.Timer] = []

    def disturb(run: Run) -> None:
        made.set()
        host = places.get(case.host)
        if host is None:
            leader = run.record.leader or (run.record.plan and run.record.plan.leaders[0])
            host = next(host for host in lab.hosts if host.sentinel == str(leader))
        lab.cut(host, case.cut)
        if case.heal_s is not None:
            timers.append(threading.Timer(case.heal_s, lab.fix))
            timers[0].start()

    result = run_failover(lab, {**options, **case.options}, {case.step: disturb})
    if not made.is_set():
        raise FaultNotInjectedError(f"the run never came to {case.step}: {result['outcome']} {result.get('msg')}")
    for timer in timers:
        timer.join()
    return result


def repoint_as_advised(lab: ContainerDeployment, node: str, refusal: Mapping[str, Any]) -> None:
    """Send the node the commands that a refusal with ``target_chained`` prints."""
    if advised := re.search(r"send it (REPLICAOF \S+ \d+) and (CONFIG REWRITE)", refusal["msg"]):
        lab.by_node(node).replies(*advised.groups())


def rerun_as_advised(
    lab: ContainerDeployment, options: Mapping[str, Any], sibling: ContainerHost
) -> tuple[dict[str, Any], list[str]]:
    """Repeat the run as long as its result asks for that. Return the last result, and the errors of the runs before it.

    A run is refused until the Sentinels see each other again. If it joins a failover that Sentinel has begun, the master may end up elsewhere.
    If Sentinel has promoted the sibling meanwhile, the target may follow the old master for a whole failover-timeout. The refusal's remedy ends that.
    """
    errors: list[str] = []
    deadline_s = time.monotonic() + AGAIN_S
    while True:
        result = run_failover(lab, options, {})
        once_more = (
            result["outcome"] == "refused" or result["error"] == "master_elsewhere" or sentinel_promoted_first(result)
        )
        if not once_more or time.monotonic() > deadline_s:
            return result, errors
        errors.append(str(result["error"]))
        if result["error"] == "target_chained" and set(lab.named().values()) == {sibling.node}:
            repoint_as_advised(lab, options["target"], result)
        time.sleep(RETRY_S)


def sentinel_promoted_first(result: Mapping[str, Any]) -> bool:
    """Whether the leading Sentinel had already promoted another replica when the module told it of the new master.

    That can happen on a busy host. The other replica has every write, too. But for a moment the module's replica was a master as well. Nobody can
    show that nothing was written there, unless the run itself has made it a replica again.
    """
    promoted = any(note.startswith("Sentinel promoted ") and " instead of " in note for note in result["notes"])
    shown = result["lossless"] or "was a master too" in result["lossless_reason"]
    return bool(promoted and result["outcome"] == "incomplete" and shown)


def result_mismatches(lab: ContainerDeployment, result: Mapping[str, Any], old: ContainerHost) -> list[str]:
    """List where a result differs from what redis-cli says."""
    outcome = result["outcome"]
    found = [f"lossless, though {outcome}"] if result["lossless"] and outcome not in ("switched", "incomplete") else []
    if outcome in ("refused", "aborted"):
        return found + _contradictions_of_no_move(lab, result, old)
    if outcome in ("switched", "unchanged", "incomplete"):
        return found + _contradictions_of_a_move(lab, result)
    return found


def _contradictions_of_no_move(lab: ContainerDeployment, result: Mapping[str, Any], old: ContainerHost) -> list[str]:
    outcome, roles, found = result["outcome"], lab.roles(), []
    left = any("set replica-priority back" in note for note in result["notes"])
    # A rollback rewrites the old master's file.
    is_rolled_back = any(entry["kind"] == "rolled_back" for entry in result["timeline"])
    if result["changed"] is not (left or is_rolled_back):
        found.append(f"changed is {result['changed']}, though {outcome}")
    if roles[old.node] != "master" or not lab.takes_writes(old):
        found.append(f"{outcome}, and {old.node} is no master that takes writes: {roles}")
    if set(lab.named().values()) != {old.node}:
        found.append(f"{outcome}, and the Sentinels report {lab.named()}")
    return found


def _contradictions_of_a_move(lab: ContainerDeployment, result: Mapping[str, Any]) -> list[str]:
    outcome, roles, found = result["outcome"], lab.roles(), []
    master = "{host}:{port}".format(**result["new_master"])
    deadline_s = time.monotonic() + SPREAD_S
    while (named := lab.named()) and set(named.values()) != {master} and time.monotonic() < deadline_s:
        time.sleep(RETRY_S)
    if outcome != "incomplete" and set(named.values()) != {master}:
        found.append(f"{outcome}, and the Sentinels report {named}")
    if roles[master] != "master" or not lab.takes_writes(lab.by_node(master)):
        found.append(f"{outcome}, and {master} is no master that takes writes: {roles}")
    # A run with nothing to do does not wait for the replicas. After a cut a link may still be on its way back.
    while outcome == "unchanged" and not _all_follow(master, roles) and time.monotonic() < deadline_s:
        time.sleep(RETRY_S)
        roles = lab.roles()
    if outcome != "incomplete" and not _all_follow(master, roles):
        found.append(f"{outcome}, and not everybody follows: {roles}")
    return found


def _all_follow(master: str, roles: Mapping[str, str]) -> bool:
    return {role for node, role in roles.items() if node != master} == {f"follows {master} connected"}


def summarize_result(result: Mapping[str, Any]) -> dict[str, Any]:
    """Return the parts of a result that the playbook checks, and that a person reads if the check fails."""
    keys = ("outcome", "error", "phase", "msg", "lossless", "lossless_reason", "changed", "leader", "notes", "repaired")
    return {key: result.get(key) for key in keys}


def run_partition_case(lab: ContainerDeployment, writers: Writers, case: PartitionCase) -> dict[str, Any]:
    """Cut the network during a run, fix it, run again, and count the writes. Return the report on the case.

    Raises:
        LabError: The case did not come about.
    """
    if not lab.was_whole and (ill := lab.wait_until_whole()):
        raise LabError(f"the deployment was not whole before {case.name}: {ill}")
    lab.dropped_packets = 0
    old = lab.by_node(next(iter(lab.named().values())))
    sibling, target = (host for host in lab.hosts if host is not old)
    # The first Sentinel leads where the module promotes, the second one where Sentinel promotes.
    sentinels = [sibling.sentinel, target.sentinel, old.sentinel]
    options = {"sentinels": sentinels, "target": target.node, "min_sentinels": 2, "timeout": 12}
    places = {"master": old, "target": target, "sibling": sibling}
    writers.begin()
    began_s = time.monotonic()
    first = run_failover_with_partition(lab, case, options, places)
    first_s = time.monotonic() - began_s
    wrong = [f"first run: {text}" for text in result_mismatches(lab, first, old)]
    lab.fix()
    wait_for_tcp_queues_to_drain(lab)
    second, errors = rerun_as_advised(lab, options, sibling)
    if second["outcome"] not in ("switched", "unchanged"):
        if any(entry["kind"] == "+odown" for result in (first, second) for entry in result["timeline"]):
            raise FaultNotInjectedError(
                f"Sentinel called the master down before the cut was fixed: {second.get('msg')}"
            )
        wrong.append(f"second run: {second['outcome']}, {second.get('msg')}")
    else:
        wrong += [f"second run: {text}" for text in result_mismatches(lab, second, old)]
    wrong += [f"in the end: {text}" for text in (*lab.wait_until_whole(), *lab.left_over())]
    recording = writers.end(next(iter(lab.named().values())))
    wrong += [f"{recording[name]} {name}" for name in ("writes_lost", "denied_but_present") if recording[name]]
    figures = Path(os.environ["LAB_RESULTS"]) / f"partition-{case.name}.json"
    figures.write_text(json.dumps({**recording, "name": case.name}))
    return {
        "first": {
            **summarize_result(first),
            "sentinel_was_faster": sentinel_promoted_first(first),
            "took_s": round(first_s, 1),
        },
        "second": {**summarize_result(second), "before": errors},
        "recording": recording,
        "dropped_packets": lab.dropped_packets,
        "wrong": wrong,
        "timelines": [result["timeline"] for result in (first, second)] if wrong or not first["lossless"] else [],
    }


def run_partition_cases(description: Mapping[str, Any], cases: Sequence[PartitionCase]) -> Iterator[dict[str, Any]]:
    """Yield the report on each case, in their order.

    A case that does not come about because the host is too slow is tried again, five times in all. After that, or after any other error, it is
    reported as wrong. Each time new shells and new writers are started for what comes next.
    """
    left = list(cases)
    tries = Counter[str]()
    while left:
        with ContainerDeployment(description) as lab, Writers(lab) as writers:
            for case in list(left):
                began_s = time.monotonic()
                left.remove(case)
                tries[case.name] += 1
                try:
                    said = run_partition_case(lab, writers, case)
                except (LabError, OSError, LookupError, ValueError, subprocess.SubprocessError) as error:
                    if isinstance(error, FaultNotInjectedError) and tries[case.name] < MOST_TRIES:
                        left.insert(0, case)
                    else:
                        yield {"name": case.name, "wrong": [traceback.format_exc()]}
                    break
                yield {"name": case.name, "took_s": round(time.monotonic() - began_s, 1), **said}


def main(description: Mapping[str, Any], cases: Sequence[PartitionCase]) -> int:
    """Run all cases, and print the reports."""
    print(json.dumps(list(run_partition_cases(description, cases))))
    return 0


if __name__ == "__main__":
    request = json.load(sys.stdin)
    sys.exit(main(request["lab"], [PartitionCase(**case) for case in request["cases"]]))
