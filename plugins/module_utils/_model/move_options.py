# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of a move, which every module, role and playbook that moves a master takes.

To add one, add a row here and a field to ``Request``, and run ``make generate``. It writes the doc fragment, the
specifications and defaults of the roles, and the variables of the playbooks.
This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from .libraries import LIBRARIES, OTHER
from .strategy import PromotedBy, Strategy

AUTO = "auto"
LATE = "late"


@dataclass(frozen=True)
class MoveOption:
    """The definition of one option of a switchover. Its texts are in the markup of ansible-doc.

    Attributes:
        type: Its type, as Ansible names it. The elements of a list are strings.
        summary: What it means; modules and roles show this.
        details: Further paragraphs, which only modules show.
        limits: The smallest and the largest value of a number.
        unit: The suffix of its field in ``Request``.
        is_shared: Whether it describes the deployment, so that ``redis_ha_NAME`` sets it for all roles.
        is_for_failback: Whether the failback of a move takes over its value.
        version_added: The release that added it, if that is later than 1.0.0.
    """

    type: str
    summary: str
    details: tuple[str, ...] = ()
    default: Any = None
    choices: tuple[str, ...] = ()
    limits: tuple[float, float] | None = None
    unit: str = ""
    is_shared: bool = False
    is_for_failback: bool = True
    version_added: str = ""

    def spec(self) -> dict[str, Any]:
        """The option's entry in an Ansible argument spec."""
        return {
            "type": self.type,
            **({"elements": "str"} if self.type == "list" else {}),
            **({"choices": list(self.choices)} if self.choices else {}),
            **({} if self.default is None else {"default": self.default}),
        }


MOVE_OPTIONS = {
    "prefer": MoveOption(
        "list",
        "Preferred hosts for the new master, by name or IP address, in any order.",
        (
            "A replica there is chosen regardless of its version and of its C(replica-priority), unless that is 0. "
            "This option does not decide whether a master is moved, and an explicit target takes precedence.",
            "A preferred replica is skipped if it is not eligible, or differs from the master in a way that may "
            "affect applications. A note gives the reason.",
            "The move is refused if none of these hosts has a server. The result lists those that have none.",
        ),
        default=[],
        is_for_failback=False,
    ),
    "strategy": MoveOption(
        "str",
        "How the master is moved.",
        (
            "V(fenced) pauses writes on the old master, waits for the replica to catch up, demotes the old master, "
            "and then promotes the replica. Requires access to the data nodes.",
            "V(coordinated) uses C(SENTINEL FAILOVER ... COORDINATED) of Valkey 9. Use it if you have access to the "
            "Sentinels only.",
            "V(plain) only sends C(SENTINEL FAILOVER). Use it when the master is down. On a healthy master, writes "
            "are lost until Sentinel demotes it.",
            "V(auto) selects the first that applies of V(fenced), V(plain) if the Sentinels agree that the master is "
            "down, and V(coordinated) if Sentinel supports it. If none applies, the task fails with the reasons.",
        ),
        default=AUTO,
        choices=(AUTO, *map(str, Strategy)),
        is_for_failback=False,
    ),
    "promotion": MoveOption(
        "str",
        "Who promotes the replica with the strategy V(fenced). In both cases a Sentinel leads the failover and "
        "assigns its epoch.",
        (
            "With V(program), the module promotes the replica and notifies every Sentinel immediately. This gives the "
            "shortest write pause.",
            "With V(sentinel), Sentinel does both. The write pause lasts until Sentinel's next C(INFO) shows the "
            "promotion.",
            "V(auto) selects V(program) if the module can publish to the Sentinels, its latency is low enough to be "
            "faster than they are, and none of them has a C(client-reconfig-script). Otherwise it selects "
            "V(sentinel). Such a script is called as C(leader) only if Sentinel promotes.",
        ),
        default=AUTO,
        choices=(AUTO, *map(str, PromotedBy)),
    ),
    "accept_loss": MoveOption(
        "bool",
        "Whether to accept the loss of acknowledged writes. Required for the strategy V(plain) unless the master "
        "is dead, is seen down by all Sentinels or loads a snapshot, and the replica has had a link to it since its own start.",
        default=False,
        is_for_failback=False,
    ),
    "not_after": MoveOption(
        "str",
        "Deadline for starting the write pause. Either a time with a time zone, such as C(2026-01-31T02:00:00Z), "
        "or a duration from the start of the run, such as C(10m), C(2h), or a number of seconds up to 86400.",
        (
            "Larger numbers and numbers with a leading zero are refused. Quote the value, because YAML reads an "
            "unquoted C(15:30) as the number 930.",
            "After the deadline nothing is moved and the task fails, also in check mode.",
        ),
        is_for_failback=False,
    ),
    "min_sentinels": MoveOption(
        "int",
        "Number of Sentinels that must respond, from 1 to 1000. Defaults to all known Sentinels.",
        ("Set it to move the master while a Sentinel is down. Quorum and majority are always required.",),
        limits=(1, 1000),
        is_shared=True,
    ),
    "max_lag_bytes": MoveOption(
        "int",
        "Maximum replication lag in bytes of the replica to promote, at the start of the run. At least 0.",
        default=10 * 1024 * 1024,
        limits=(0, 2**53),
        is_shared=True,
    ),
    "catch_up_timeout": MoveOption(
        "float",
        "Maximum write pause in seconds while the replicas catch up. From 0.05 to 60, and capped at half of the "
        "Sentinels' smallest C(down-after-milliseconds). On timeout, writes resume and nothing is moved.",
        (
            "Before pausing writes, the module verifies that the replica can reach the master's offset within this "
            "time.",
        ),
        default=1.0,
        limits=(0.05, 60),
        unit="_s",
    ),
    "timeout": MoveOption(
        "float",
        "Time in seconds to wait for the promotion, and then for all replicas together to follow. From 5 to 86400.",
        (
            "If a replica may need a full synchronization, allow enough time for it. Replicas do their full "
            "synchronizations one at a time.",
            "If Sentinel promotes a different replica and the run moves the master a second time, the timeout applies "
            "again.",
        ),
        default=120.0,
        limits=(5, 86400),
        unit="_s",
    ),
    "waivers": MoveOption(
        "list",
        "Names of checks of M(redis_ha.sentinel.health_check) that may fail.",
        (
            "A waiver allows a move despite a difference between the master and its replica. A known data loss "
            "requires O(accept_loss), and the prerequisites of a move cannot be waived.",
        ),
        default=[],
        is_shared=True,
    ),
    "rewrite_config": MoveOption(
        "bool",
        "Whether the nodes save their new roles with C(CONFIG REWRITE). Set to V(false) if their configuration "
        "files are read-only or managed elsewhere. The module then rewrites no file, and notes that a restarted "
        "node takes the role in its file.",
        (
            "A rewrite also saves every other setting that was changed at run time. If C(loadmodule) or C(replicaof) "
            "is in an included file, a node may fail to start after a rewrite, or start in its old role.",
        ),
        default=True,
        is_shared=True,
    ),
    "disconnect_clients": MoveOption(
        "str",
        "When the connections to the old and the new master are closed, with the strategy V(fenced).",
        (
            "V(auto) closes blocking reads before the demotion, so that job workers keep running. It does the same "
            "for ioredis and Lettuce, which then resend their writes; while they are in use, writes pause for up to 50 ms "
            "longer. Other connections are closed last. The plan warns if there are too many to close in time. "
            "The connections that the new master had as a replica are closed with its promotion.",
            "V(late) closes the connections of both masters last, when the Sentinels report the new one. Blocking reads "
            "of the old master fail with C(UNBLOCKED).",
        ),
        default=AUTO,
        choices=(AUTO, LATE),
        is_shared=True,
    ),
    "client_libraries": MoveOption(
        "list",
        "The library of the connections that show none, as on servers before Redis 7.2. Each entry is C(LIBRARY) for "
        "all of them, C(host:ADDRESS=LIBRARY) for an IP address or a network, or C(user:NAME=LIBRARY).",
        (
            f"The libraries are {', '.join(f'V({name})' for name in sorted(LIBRARIES))}, and V({OTHER}) for any other.",
            "A name that the server shows wins. Then the first matching host or user counts, and then the entry for "
            "all.",
            "The library decides when a connection is closed. A wrong name can make a client apply a write twice.",
        ),
        default=[],
        is_shared=True,
    ),
}

REQUEST_FIELDS = {name: name + option.unit for name, option in MOVE_OPTIONS.items()}
"""Maps the name of each option to the name of its field in ``Request``."""

FAILBACK_OPTIONS = tuple(name for name, option in MOVE_OPTIONS.items() if option.is_for_failback)
"""The options that a failback inherits from the switchover that it reverses."""
