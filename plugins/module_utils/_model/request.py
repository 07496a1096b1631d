# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of one switchover as a value, their one-line summary, and the command for the failback.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from .address import Address
from .command_line import Command, Remedy
from .move_options import AUTO, FAILBACK_OPTIONS, LATE, MOVE_OPTIONS, REQUEST_FIELDS
from .strategy import Strategy


@dataclass(frozen=True)
class Request:
    """The options of one switchover, as given to ``redis_ha.sentinel.failover``.

    Attributes:
        in_drain: Whether this is one of a drain's switchovers. The hosts in ``prefer`` then need not have a server of
            this particular master.
        is_proposal: Whether a drain chose ``target`` only to spread the masters, so that another replica will do.
        is_late: Whether ``not_after`` had already passed when the run began.
        edited: The settings that the old master's restart is about to change, so that a difference is no news.
    """

    master_name: str
    target: Address | None = None
    avoid: tuple[str, ...] = ()
    min_sentinels: int | None = None
    expected_master: Address | None = None
    strategy: str = AUTO
    promotion: str = AUTO
    accept_loss: bool = False
    not_after: str = ""
    not_after_s: float | None = None
    max_lag_bytes: int = MOVE_OPTIONS["max_lag_bytes"].default
    catch_up_timeout_s: float = MOVE_OPTIONS["catch_up_timeout"].default
    timeout_s: float = MOVE_OPTIONS["timeout"].default
    in_drain: bool = False
    is_proposal: bool = False
    is_late: bool = False
    waivers: tuple[str, ...] = ()
    rewrite_config: bool = True
    save_roles: bool = False
    prefer: tuple[str, ...] = ()
    disconnect_clients: str = AUTO
    client_libraries: tuple[str, ...] = ()
    edited: tuple[str, ...] = ()


def understood(request: Request) -> str:
    """Return a one-line summary of the options, so that the operator can see how they were interpreted."""
    words = [
        f"master {request.master_name}",
        f"target {request.target or 'any'}",
        f"away from {', '.join(request.avoid) or 'no host'}",
        f"expected {request.expected_master or 'any'}",
        f"strategy {request.strategy}",
        f"promotion {request.promotion}",
    ]
    if request.prefer:
        words.append(f"preferably to {', '.join(request.prefer)}")
    if request.min_sentinels is not None:
        words.append(f"at least {request.min_sentinels} Sentinels")
    if request.not_after:
        words.append(f"not after {request.not_after}")
    if request.waivers:
        words.append(f"waived {', '.join(request.waivers)}")
    if not request.rewrite_config:
        words.append("no file is rewritten")
    unusual = {
        "clients are disconnected late": request.disconnect_clients == LATE,
        f"client libraries {', '.join(request.client_libraries)}": bool(request.client_libraries),
        "changed roles are saved": request.save_roles,
        "loss accepted": request.accept_loss,
    }
    return "; ".join([*words, *(text for text, is_asked in unusual.items() if is_asked)])


def failback(request: Request, old_master: Address, new_master: Address, connection: Mapping[str, object]) -> str:
    """Return the ``ansible`` command line that undoes a switchover by making ``old_master`` the master again.

    ``request`` has the options of that switchover, and ``connection`` the module's connection options, including
    ``sentinels``.
    """
    move = {"master_name": request.master_name, "target": old_master, "expected_master": new_master}
    inherited = inherited_options({name: getattr(request, field) for name, field in REQUEST_FIELDS.items()})
    options = {"sentinels": connection["sentinels"], **move, **inherited, **connection}
    return Remedy(Command("failover", options, is_failback=True))


def inherited_options(options: Mapping[str, object]) -> dict[str, object]:
    """Return the options of a switchover to repeat in its failback, the switchover back to the old master.

    Defaults and options that accept data loss are left out.
    """
    names = (*FAILBACK_OPTIONS, *(() if options.get("strategy") == Strategy.PLAIN else ("strategy",)))
    # Where the default is empty, a role writes 0 and a request an empty tuple.
    return {
        name: value
        for name, value in options.items()
        if name in names and (value or None) != (MOVE_OPTIONS[name].default or None)
    }


def command(module: str, sentinels: Sequence[Address], master_name: str, **options: object) -> Remedy:
    """Return the ad-hoc ``ansible`` command that calls ``module`` for this master, as advice for the operator."""
    return Remedy(Command(module, {"sentinels": list(sentinels), "master_name": master_name, **options}))
