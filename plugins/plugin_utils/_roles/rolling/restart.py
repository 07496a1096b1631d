# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Restarts one unit of systemd or one container. It says what a slow restart waits for, and gives up on one that cannot end.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Callable

from ....module_utils._host.secrets import without_secrets
from ..._records.parser import parse_lines

STUCK_S = 20.0
"""How long a server must be seen neither to stop nor to save. Redis itself waits up to ten seconds for replicas."""


@dataclass(frozen=True)
class Restart:
    """The result of the step ``restart`` on one host.

    Attributes:
        run_began_s: Identifies the run, because a play may have several.
        has_chosen_services: Whether the role itself has chosen the services to restart.
        old_versions: Package -> its version before the upgrade.
        dependents: The units that must run again once the servers do.
    """

    run_began_s: str
    has_chosen_services: bool
    old_versions: Mapping[str, str]
    new_versions: Mapping[str, str]
    dependents: tuple[str, ...] = ()


@dataclass(frozen=True)
class Standing:
    """What redis_ha_restart.sh has printed. ``state`` is empty once the restart has ended.

    ``unit`` is the one that it is waiting for, which may be another than the one that was restarted.
    """

    done: bool
    unit: str
    failed: str
    state: str
    status: str
    folder: str
    free_kb: int | None
    saving: bool
    stuck: bool


def restart_unit(
    unit: str,
    timeout_s: float,
    call: Callable[[str], str],
    show: Callable[[str], None],
    now_s: Callable[[], float],
    is_new: bool = False,
    actions: Sequence[str] = ("restart", "wait"),
) -> str:
    """Restart a unit, and return why that has failed; empty if it has not.

    ``call`` runs redis_ha_restart.sh with an action, and returns its output some seconds later. A server that
    ``is_new`` may be writing its first append-only file, and would refuse to stop. ``actions`` has the first
    action, and the one that waits for it.
    """
    began_s, stuck_since_s = now_s(), None
    while is_new and parse_lines(Standing, call("aof")).state:
        if now_s() - began_s >= timeout_s:
            return f"{unit} has not written its append-only file within rolling_timeout, so it was not restarted"
        show(f"{now_s() - began_s:7.1f} s  waiting: {unit} is writing its append-only file.")
    seen = parse_lines(Standing, call(actions[0]))
    while seen.state:
        waited_s, standing = now_s() - began_s, _describe(seen.unit or unit, seen)
        stuck_since_s = (stuck_since_s or now_s()) if seen.stuck else None
        if stuck_since_s and now_s() - stuck_since_s >= STUCK_S:
            return (
                f"{standing} A node refuses to stop if it cannot save its data, or while it writes its first "
                "append-only file. Its log says which. It was not killed, and the resumed run asks it again"
            )
        if waited_s >= timeout_s:
            return (
                f"{standing} rolling_timeout has passed, but the server was not killed. Wait for it, or raise the limit"
            )
        show(f"{waited_s:7.1f} s  waiting: {standing}")
        seen = parse_lines(Standing, call(actions[1]))
    return "" if seen.done else f"{seen.unit or unit} could not be restarted: {_cause(seen)}"


def reload_failure(output: str) -> str:
    """Return why the script's action ``reload`` has failed; empty if it has not."""
    seen = parse_lines(Standing, output)
    return "" if seen.done else f"The reload of systemd has failed: {_cause(seen).rstrip('.')}."


def _cause(seen: Standing) -> str:
    # The run reads the journal itself. An engine repeats the command that it could not start.
    return without_secrets(seen.failed.partition(" See ")[0])


def _describe(unit: str, seen: Standing) -> str:
    parts = [f"{unit} has not {'stopped' if seen.state == 'deactivating' else 'started'} yet"]
    if seen.folder:
        parts[0] += f", and is {'' if seen.saving else 'not '}saving its data"
        if seen.free_kb is not None:
            parts.append(f"{seen.folder} has {seen.free_kb // 1024:,} MB free")
    if seen.status:
        status = seen.status.rstrip(".")
        parts.append(f'Its last status was "{status}"')
    return f"{'. '.join(parts)}."
