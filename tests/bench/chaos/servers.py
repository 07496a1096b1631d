# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The deployment of a trial, and what its servers and their files say."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager

from bench.chaos.oracle import LEFT_OVER, Finding, Look
from bench.chaos.plans import NODES, SENTINELS, Plan
from bench.chaos.wire import answer
from bench.strategies import MASTER
from lab import Deployment, Process

_FAILOVER_TIMEOUT_MS = 10_000
_TILT_TRIGGER_MS = 2000
_READY_S = 60.0
_SETTINGS = ("min-replicas-to-write", "min-replicas-max-lag", "replica-priority")


class Servers:
    """A master, two replicas and three Sentinels.

    Attributes:
        by_name: The processes, by the names that plans use.
    """

    def __init__(self, deployment: Deployment) -> None:
        self.deployment = deployment
        self.nodes, self.sentinels = deployment.nodes(), deployment.sentinels
        self.by_name = dict(zip((*NODES, *SENTINELS), deployment.processes, strict=True))
        self._settings = {node: _settings(node) for node in self.nodes}

    def with_names(self, text: str) -> str:
        """Return a text with names in place of addresses."""
        for name, process in self.by_name.items():
            text = re.sub(rf"{re.escape(process.host)}[:, ]{process.port}\b", f"<{name}>", text)
        return text

    def look(self) -> Look:
        """Ask every server that runs."""
        roles = _answers(self.nodes, "ROLE")
        named = _answers(self.sentinels, f"SENTINEL GET-MASTER-ADDR-BY-NAME {MASTER}")
        return Look(
            {node: "" if role[0] == "master" else f"{role[1]}:{role[2]}" for node, role in roles.items()},
            {sentinel: ":".join(master) for sentinel, master in named.items()},
        )

    def in_tilt(self) -> bool:
        """Whether a Sentinel is in TILT."""
        return any("sentinel_tilt:1" in "".join(info) for info in _answers(self.sentinels, "INFO sentinel").values())

    def changed_settings(self) -> list[str]:
        """List the settings of nodes that are not what they were at the start."""
        return [
            f"{node.address} has {name} {value}"
            for node in self.nodes
            for name, value in _settings(node).items()
            if value != self._settings[node][name]
        ]

    def left_over(self, master: str) -> list[Finding]:
        """Find roles and settings that a finished run must not leave, in memory or in a file."""
        found = self.changed_settings()
        for sentinel, row in _answers(self.sentinels, f"SENTINEL MASTER {MASTER}").items():
            if (timeout_ms := row[row.index("failover-timeout") + 1]) != str(_FAILOVER_TIMEOUT_MS):
                found.append(f"{sentinel} has failover-timeout {timeout_ms}")
        follows = self.look().follows
        for node in self.nodes:
            right = "" if node.address == master else master
            if follows.get(node.address) != right:
                found.append(f"{node.address} follows {follows.get(node.address) or 'nobody'}")
            elif saved_master(node) != right:
                found.append(f"the file of {node.address} makes it follow {saved_master(node) or 'nobody'}")
            saved = re.findall(rf"^({'|'.join(_SETTINGS)}) (\d+)$", node.config_path.read_text(), re.MULTILINE)
            found += [
                f"the file of {node.address} has {it} {value}"
                for it, value in saved
                if value != self._settings[node][it]
            ]
        return [Finding(LEFT_OVER, what) for what in found]


@contextmanager
def servers_of(plan: Plan) -> Iterator[Servers]:
    """Start the servers of a trial. A node that is killed keeps its data, because each write is in its append-only file."""
    priorities = (100, 110 if plan.sibling_preferred else 100, 100)
    with Deployment(
        plan.server,
        down_after_ms=plan.down_after_ms,
        failover_timeout_ms=_FAILOVER_TIMEOUT_MS,
        node_config=lambda place: ["appendonly yes", "appendfsync no", f"replica-priority {priorities[place.index]}"],
    ) as deployment:
        if plan.tilt:
            _answers(deployment.sentinels, f"SENTINEL DEBUG tilt-trigger {_TILT_TRIGGER_MS}")
        deployment.wait_for(lambda: all(map(_keeps_its_data, deployment.nodes())), _READY_S, "append-only files")
        yield Servers(deployment)


def saved_master(node: Process) -> str:
    """Return the node that a node would follow after a restart; empty if it would be a master."""
    # Valkey 9.2 quotes the host.
    lines = re.findall(r'^replicaof "?([^\s"]+)"? (\d+)$', node.config_path.read_text(), re.MULTILINE)
    return ":".join(lines[-1]) if lines else ""


def _keeps_its_data(node: Process) -> bool:
    info = answer(node.address, "INFO persistence") or ""
    return all(it in info for it in ("aof_enabled:1", "aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0"))


def _settings(node: Process) -> dict[str, str]:
    replies = [reply for name in _SETTINGS for reply in _answers([node], f"CONFIG GET {name}").values()]
    return {reply[0]: reply[1] for reply in replies}


def _answers(processes: list[Process], command: str) -> dict[str, list[str]]:
    replies = {it.address: answer(it.address, command) for it in processes if it.alive and not it.paused}
    return {address: reply for address, reply in replies.items() if reply is not None}
