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
        is_for_failback: Whether the switchover back to the old master reuses the option's value.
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
        """Return the option's entry in an Ansible argument spec."""
        return {
            "type": self.type,
            **({"elements": "str"} if self.type == "list" else {}),
            **({"choices": list(self.choices)} if self.choices else {}),
            **({} if self.default is None else {"default": self.default}),
        }


MOVE_OPTIONS = {
    "prefer": MoveOption(
        "list",
        "Hosts on which you would like the new master to be, by name or IP address. Their order does not matter.",
        (
            "A replica on one of them is chosen ahead of replicas with a better C(replica-priority) or a closer "
            "version. It is skipped if it is not eligible, has priority 0, or differs from the master in a way that "
            "may affect applications. A note in the result then gives the reason.",
            "This option only influences which replica is chosen, not whether the master moves. An explicit target "
            "overrides it.",
            "The switchover is refused if none of these hosts has a server, since that is probably a typo.",
        ),
        default=[],
        is_for_failback=False,
    ),
    "strategy": MoveOption(
        "str",
        "How to switch over. V(auto) uses a method that loses no writes as long as the master is up.",
        (
            "V(fenced) pauses writes on the old master (the I(fence)), waits for the replica to catch up, demotes the "
            "old master, and then promotes the replica. It needs access to the data nodes.",
            "V(coordinated) uses C(SENTINEL FAILOVER ... COORDINATED) of Valkey 9. Use it if you have access to the "
            "Sentinels only.",
            "V(plain) only sends C(SENTINEL FAILOVER). Use it when the master is down. B(A running master keeps "
            "accepting writes until Sentinel demotes it, and those writes are lost.)",
            "V(auto) uses V(fenced) if it can. Otherwise it uses V(plain) if the Sentinels agree that the master is "
            "down, or else V(coordinated) if Sentinel supports it and the module could log in to the nodes. If none is "
            "possible, the task fails and says why.",
        ),
        default=AUTO,
        choices=(AUTO, *map(str, Strategy)),
        is_for_failback=False,
    ),
    "promotion": MoveOption(
        "str",
        "Who promotes the replica in a V(fenced) switchover: this collection (V(program)) or Sentinel (V(sentinel)).",
        (
            "With V(program), the module promotes the replica and notifies every Sentinel immediately. This gives the "
            "shortest write pause.",
            "With V(sentinel), the write pause is longer, because it lasts until Sentinel's next C(INFO) shows the "
            "promotion. In both cases a Sentinel leads the failover and assigns its epoch.",
            "V(auto) normally selects V(program). It selects V(sentinel) if the module may not publish to the "
            "Sentinels, or is too far away to be faster than they are. It also does so if a Sentinel has a "
            "C(client-reconfig-script), because that script is called as C(leader) only when Sentinel promotes.",
        ),
        default=AUTO,
        choices=(AUTO, *map(str, PromotedBy)),
    ),
    "accept_loss": MoveOption(
        "bool",
        "Whether to go ahead although acknowledged writes may be lost. This allows the strategy V(plain) on a running "
        "master, and B(also allows promoting a replica that is known to lack data).",
        (
            "A replica lacks data if, for example, it has evicted keys, has fewer keys at the same offset, or is "
            "missing a database that the master uses.",
            "You do not normally need this option to replace a dead master. You do need it if more than the usual "
            "replication lag would be lost: when the replica has not connected to the master since its own restart, "
            "when the master is loading an append-only file, or when someone has already promoted another replica.",
        ),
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
        ("Lower it to switch over while a Sentinel is down. Sentinel's quorum and a majority are always required.",),
        limits=(1, 1000),
        is_shared=True,
    ),
    "max_lag_bytes": MoveOption(
        "int",
        "How many bytes a replica may be behind the master at the start and still be eligible. At least 0.",
        (
            "This is not an amount of data that may be lost. In a V(fenced) switchover, the replica catches up "
            "completely before it is promoted.",
        ),
        default=10 * 1024 * 1024,
        limits=(0, 2**53),
        is_shared=True,
    ),
    "catch_up_timeout": MoveOption(
        "float",
        "How many seconds writes may stay paused while the replicas catch up. If they need longer, writes resume and "
        "the master is not moved. From 0.05 to 60.",
        (
            "The value is capped at half of the Sentinels' smallest C(down-after-milliseconds), so that they do not "
            "mistake the pause for an outage.",
            "Before pausing writes, the module verifies that the replica can reach the master's offset within this "
            "time.",
        ),
        default=1.0,
        limits=(0.05, 60),
        unit="_s",
    ),
    "timeout": MoveOption(
        "float",
        "How many seconds to wait for the promotion, and then for the replicas to follow the new master. From 5 to "
        "86400.",
        (
            "Raise it if replicas may need a full resync. They resync one at a time, and the timeout covers all of "
            "them.",
            "If Sentinel promotes a different replica and the run moves the master a second time, the timeout applies "
            "again.",
        ),
        default=120.0,
        limits=(5, 86400),
        unit="_s",
    ),
    "waivers": MoveOption(
        "list",
        "Names of checks whose failure you accept, such as V(takeover_settings).",
        (
            "Use it to switch over despite a difference between the master and its replica. docs/reference/checks.md "
            "lists the checks, and says which can be waived. No waiver allows a known loss of data; that takes "
            "O(accept_loss).",
        ),
        default=[],
        is_shared=True,
    ),
    "rewrite_config": MoveOption(
        "bool",
        "Whether the nodes save their new roles with C(CONFIG REWRITE). Set to V(false) if their configuration files "
        "are read-only or managed elsewhere. A node that restarts then comes back in the role that its file gives it.",
        (
            "A rewrite also saves every other setting that was changed at run time. If C(loadmodule) or C(replicaof) "
            "is in an included file, a node may fail to start after a rewrite, or start in its old role. It also "
            "fails to start if it gets C(--loadmodule) on its command line, as in the official Redis 8 image.",
        ),
        default=True,
        is_shared=True,
    ),
    "disconnect_clients": MoveOption(
        "str",
        "When a V(fenced) switchover closes client connections, which makes the clients look up the new master.",
        (
            "V(auto) picks the best moment for each connection. Most are closed at the end. Blocking reads such as "
            "C(BLPOP) are closed before the demotion, so that job workers reconnect instead of failing. Clients that "
            "were reading from the promoted replica are disconnected at its promotion.",
            "V(auto) also disconnects ioredis and Lettuce early, because they then resend their writes. This adds up "
            "to 50 ms to the write pause. The plan warns if there are too many connections to close in time.",
            "V(late) closes all connections to both nodes at the end, once the Sentinels report the new master. "
            "Blocking reads on the old master then fail with C(UNBLOCKED).",
        ),
        default=AUTO,
        choices=(AUTO, LATE),
        is_shared=True,
    ),
    "client_libraries": MoveOption(
        "list",
        "Which client libraries your applications use, so that each connection is closed at the right moment. Only "
        "needed if C(CLIENT LIST) does not show the library, as before Redis 7.2.",
        (
            "Write C(LIBRARY) for all connections, C(host:ADDRESS=LIBRARY) for those from an IP address or network, "
            "or C(user:NAME=LIBRARY) for those of an ACL user.",
            f"The libraries are {', '.join(f'V({name})' for name in sorted(LIBRARIES))}, and V({OTHER}) for any other.",
            "If the server reports a connection's library, that is used. Otherwise the first matching host or user "
            "entry applies, and then the entry for all connections.",
            "B(Naming the wrong library can make a client apply a write twice.)",
        ),
        default=[],
        is_shared=True,
    ),
}

REQUEST_FIELDS = {name: name + option.unit for name, option in MOVE_OPTIONS.items()}
"""Maps the name of each option to the name of its field in ``Request``."""

FAILBACK_OPTIONS = tuple(name for name, option in MOVE_OPTIONS.items() if option.is_for_failback)
"""The options that a failback inherits from the switchover that it reverses."""
