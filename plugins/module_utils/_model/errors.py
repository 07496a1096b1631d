# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The errors of the collection. Each carries a code, the phase, what was seen last, and what to do.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any


class FailoverError(Exception):
    """An error that the user sees.

    Args:
        code: The error code of the documentation, for example ``master_unknown``.
        message: One sentence: what is wrong, and where.
        remedy: What to do now.
        phase: The phase of the failover in which the error happened; empty outside of a failover.
        seen: What was seen last, as plain data for the result.
    """

    outcome = "refused"

    def __init__(
        self, code: str, message: str, remedy: str, phase: str = "", seen: dict[str, Any] | None = None
    ) -> None:
        super().__init__(message)
        self.code = code
        self.message = message
        self.remedy = remedy
        self.phase = phase
        self.seen = seen or {}

    @property
    def sentence(self) -> str:
        """What is wrong and what to do, for ``msg``."""
        end = "" if self.message.endswith("?") else "."
        return f"{self.message.rstrip('.')}{end} {self.remedy}"


class RefusedError(FailoverError):
    """The move did not begin. The master is where it was."""

    outcome = "refused"


class AbortedError(FailoverError):
    """The move was tried and rolled back. The old master is still the master."""

    outcome = "aborted"


class IncompleteError(FailoverError):
    """Something is left to do. As a rule the master was moved."""

    outcome = "incomplete"


class UnknownOutcomeError(FailoverError):
    """How the move ended could not be established. It may still finish by itself."""

    outcome = "unknown"


@dataclass(frozen=True)
class Kind:
    """What an error of a run means, and what to do about it.

    Attributes:
        error: The class of the error, which says what became of the deployment.
        remedy: What to do now. :func:`failure` fills in the names in braces.
    """

    error: type[FailoverError]
    remedy: str


_LOOK = "Look at this server, and at the deployment with topology_info, and run again."
_REPORT = (
    "This is a fault of the program, not of the servers: please report it with this message. Look at the deployment with topology_info, and run"
    " again: the next run puts right what this one has begun."
)

ERRORS: dict[str, Kind] = {
    "contact_lost": Kind(RefusedError, _LOOK),
    "contact_lost_halfway": Kind(UnknownOutcomeError, _LOOK),
    "program_failed": Kind(RefusedError, _REPORT),
    "program_failed_halfway": Kind(UnknownOutcomeError, _REPORT),
    "node_unreachable": Kind(RefusedError, "Look at this node and run again."),
    "another_run": Kind(
        RefusedError,
        "Wait until that run has ended, and look with topology_info before you run again. If the host of that run is gone, the master closes the"
        " connection by itself after tcp-keepalive (300 s unless it is set; never if it is 0)."
        " To close it at once, send CLIENT KILL ID {connection} to the master.",
    ),
    "repair_failed": Kind(RefusedError, "Set it by hand, or run again when the node can be asked."),
    "repair_left": Kind(IncompleteError, "Set it by hand, or run again when the node can be asked."),
    "steering_failed": Kind(RefusedError, "Look at this node and run again."),
    "steering_not_shown": Kind(
        RefusedError, "Look at the network between the Sentinels and the replicas, and run again."
    ),
    "target_lagging": Kind(
        RefusedError,
        "Wait until the replica has caught up, or raise catch_up_timeout: writes may then stand still for that long.",
    ),
    "interrupted": Kind(RefusedError, "Nothing was moved. Run again when it suits."),
    "too_far": Kind(
        RefusedError,
        "Writes were not stopped. Run the module nearer to the servers, for example on the host of a Sentinel. Or raise down-after-milliseconds:"
        " the pause lasts for a quarter of it, and 2 s at most.",
    ),
    "too_late": Kind(RefusedError, "Nothing was moved. Run again in the next window, or with a later not_after."),
    "master_changed": Kind(RefusedError, "Look with topology_info and run again."),
    "master_silent": Kind(
        RefusedError,
        "Nothing was begun. Wait: Sentinel itself moves a dead master, some seconds after down-after-milliseconds. Look with topology_info.",
    ),
    "failover_started": Kind(RefusedError, "Run again: the run joins this failover."),
    "tilt": Kind(RefusedError, "Wait 30 s and run again."),
    "sentinels_missing": Kind(RefusedError, "Start it, or mend the way to it, and run again."),
    "sentinel_not_permitted": Kind(
        RefusedError, "Give the collection's user +sentinel|set on the Sentinels (docs/permissions.md)."
    ),
    "news_closed": Kind(
        RefusedError,
        "Mend what is named, or leave promotion at auto: then Sentinel promotes, and writes stand still for about 1.2 s.",
    ),
    "fence_failed": Kind(AbortedError, "Nothing was moved. Look at this node and run again."),
    "fence_lost": Kind(AbortedError, "Nothing was moved, and a pause ends by itself. Look at this node and run again."),
    "fence_lapsed": Kind(
        AbortedError,
        "Nothing was moved or lost. Look for pauses of this host and for a slow Sentinel, run the module nearer to the servers, or raise"
        " down-after-milliseconds: the lease is a quarter of it.",
    ),
    "fence_left": Kind(
        UnknownOutcomeError,
        "Run again as soon as this node can be asked: the run lifts the fence. By hand: CONFIG SET {settings}",
    ),
    "catch_up_timeout": Kind(
        AbortedError,
        "Nothing was moved; writes stood still for {stood_ms} ms. Look at what slows this replica, or raise catch_up_timeout.",
    ),
    "late_writes": Kind(
        AbortedError,
        "Nothing was lost. The fence did not hold: look for long pauses of this host, raise down-after-milliseconds, or run again at a quieter time.",
    ),
    "writes_missing": Kind(
        UnknownOutcomeError,
        "Start this Sentinel, or mend the way to it, and run again at once: the run makes {old_master} the master again, and nothing is lost. If the"
        " process of this Sentinel has certainly ended, REPLICAOF NO ONE on {old_master} does the same. If nobody does either, {if_left_alone}."
        " If it promotes one, the writes that only {old_master} has are lost.",
    ),
    "writes_lost": Kind(
        IncompleteError,
        "The master was not moved, and writes go on. Check its data: the last writes before the demotion may be missing, or all data if a node has"
        " restarted. Look for long pauses of this host or of the network before you run again.",
    ),
    "demotion_refused": Kind(AbortedError, "Nothing was moved; writes go on. Look at this node."),
    "demotion_not_sent": Kind(AbortedError, "Nothing was moved; writes go on when the pause ends."),
    "demotion_lost": Kind(AbortedError, "Nothing was moved; writes go on. Run again."),
    "demotion_in_doubt": Kind(
        UnknownOutcomeError,
        "If the old master is still a master, writes go on. If not, run again: the run finishes the move. Otherwise {if_left_alone}."
        " No write is lost either way, unless the demotion came after the fence had ended, and the replica was behind.",
    ),
    "roll_back_failed": Kind(UnknownOutcomeError, "Run again: the run finishes the move. Otherwise {if_left_alone}."),
    "rival_failover": Kind(
        AbortedError, "Nothing was moved by this run. Look with topology_info where that failover led, and run again."
    ),
    "rival_won": Kind(
        IncompleteError, "Find out who began that failover. Run again if the master is not where it should be."
    ),
    "trigger_refused": Kind(
        AbortedError,
        "Nothing was moved. Look at the Sentinels with topology_info. A Sentinel that had begun a failover begins none by itself for twice"
        " failover-timeout.",
    ),
    "promotion_timeout": Kind(
        UnknownOutcomeError,
        "The failover may still end well. Look with topology_info, and run again: the run joins the failover, or finishes it.",
    ),
    "promotion_in_doubt": Kind(
        UnknownOutcomeError, "Run again: the run joins the failover, finishes it, or begins a new one."
    ),
    "sentinels_split": Kind(
        UnknownOutcomeError,
        "Sentinels of one epoch never agree by themselves. Find out, with topology_info, which of these nodes is the master{hint}. On each Sentinel"
        " that names another node: SENTINEL REMOVE {name}. Only then, on each of them: SENTINEL MONITOR {name} with the address of the master, and"
        " SENTINEL SET for its settings.",
    ),
    "left_to_do": Kind(
        IncompleteError,
        "Mend what is named; a replica that is only slow needs nothing but time. Look with topology_info.",
    ),
    "master_elsewhere": Kind(
        IncompleteError,
        "Run again without expected_master: the run moves the master from where it is now.",
    ),
    "moved_on": Kind(
        IncompleteError,
        "Look with topology_info whether one master is left. Find out in the logs of the Sentinels why they failed over."
        " They may have seen {master} as down. Or an order to fail over came late, perhaps from this run. Run again if the master should be elsewhere.",
    ),
    "new_master_restarted": Kind(
        IncompleteError,
        "Act at once: after failover-timeout, three minutes by default, Sentinel makes {old_master} copy {master}."
        " Then every write that only {old_master} has is lost. Send SAVE to {old_master}, and copy its dump file to another folder."
        " Do not run again before that. Then look at the data of {master}."
        " If they are complete, make {old_master} follow it with REPLICAOF. If not, the dump file has what is missing.",
    ),
    "new_master_restarted_and_copied": Kind(
        IncompleteError,
        "Look at the data of {master} before you go on. Its replicas copy what it has. If data are missing, restore them from a backup."
        " Find out in its log why it has restarted.",
    ),
    "joined_failover_unfinished": Kind(
        UnknownOutcomeError, "That failover may still end. Look with topology_info and run again."
    ),
    "joined_failover_failed": Kind(AbortedError, "Nothing was moved. Run again to move the master."),
}
"""Code -> what the error means for the deployment, and what to do. The run adds the step in which it happened."""


def failure(code: str, message: str, seen: dict[str, Any] | None = None, **values: object) -> FailoverError:
    """Return the error of a run.

    Args:
        code: A key of ``ERRORS``. An error with two outcomes or remedies has two keys; ``ONE_CODE`` gives the code that the user sees.
        message: One sentence: what is wrong, and where.
        seen: What was seen last, as plain data for the result.
        values: The values for the names in braces in the remedy.
    """
    kind = ERRORS[code]
    return kind.error(ONE_CODE.get(code, code), message, kind.remedy.format(**values), seen=seen)


ONE_CODE = {
    "contact_lost_halfway": "contact_lost",
    "program_failed_halfway": "program_failed",
    "repair_left": "repair_failed",
    "new_master_restarted_and_copied": "new_master_restarted",
}
"""The second key in ``ERRORS`` of an error with two outcomes or remedies -> the code that the user sees."""


class ServerError(Exception):
    """A server gave no usable answer: it could not be asked, or it answered with an error."""

    address: str
    message: str


class LinkError(ServerError):
    """A server could not be asked.

    Args:
        address: ``host:port`` of the server, as Sentinel or the user names it.
        message: Why it could not be asked, in words.
        sent: Whether the command may have reached the server. ``False`` proves that it was never received.
    """

    code = "unreachable"

    def __init__(self, address: str, message: str, sent: bool = False) -> None:
        super().__init__(f"{address}: {message}")
        self.address = address
        self.message = message
        self.sent = sent


class AuthError(LinkError):
    """A server refused the user name or password, or demands a login."""

    code = "auth"


class TlsError(LinkError):
    """The TLS handshake failed: unknown authority, expired certificate, wrong name, no client certificate."""

    code = "tls"


class ReplyError(ServerError):
    """A server answered with an error.

    Args:
        address: ``host:port`` of the server.
        prefix: The first word of the error, for example ``NOPERM``, ``NOGOODSLAVE`` or ``ERR``.
        message: The rest of the error.
    """

    def __init__(self, address: str, prefix: str, message: str) -> None:
        super().__init__(f"{address}: {prefix} {message}")
        self.address = address
        self.prefix = prefix
        self.message = message
