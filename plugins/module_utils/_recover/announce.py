# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells the Sentinels of the master that a recovery has chosen.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection

from .._client.connection import as_pattern, raise_first_error
from .._client.job import Job, refusal_of
from .._client.reconfig_scripts import wait_for_scripts
from .._client.views import NO_SUCH_MASTER
from .._model.address import Address
from .._model.errors import ServerError, failure
from .._model.hello import detour_warning
from .._model.notes import warning
from .._model.replies import parse_master_entry
from .._model.snapshot import NodeView, SentinelView, Snapshot
from .._model.wording import joined, with_verb
from .hellos import IgnoredHello, detour_address, hello_commands, hello_sender, needs_detour, next_epoch, second_rows
from .members import is_agreed_master


def require_sentinel_permissions(job: Job, snapshot: Snapshot, master: NodeView) -> None:
    """Fail if a Sentinel's ACL denies a command needed to announce the master: ``PUBLISH`` or ``SENTINEL RESET``."""
    if is_agreed_master(snapshot, master):
        return
    for view in snapshot.monitoring_sentinels:
        if view.hello_refused.startswith("NOPERM"):
            raise failure(
                "sentinel_not_permitted",
                f"Sentinel {view.address} refuses PUBLISH: {view.hello_refused}",
                remedy=(
                    "Give the collection's user +publish and allchannels on the Sentinels"
                    " (docs/reference/permissions.md)."
                ),
            )
        if view.hello_refused:
            text = f"Sentinel {view.address} refuses PUBLISH ({view.hello_refused})"
            job.note(warning(f"{text}: the recovery may end with steps for you to take on the Sentinels at once"))
        if hello_sender(snapshot, view) is None:
            try:
                job.pool.sentinel(view.address).query("SENTINEL", "RESET", NO_SUCH_MASTER)
            except ServerError as error:
                raise refusal_of("sentinel", view.address, error) from error


def announce(job: Job, snapshot: Snapshot, node: NodeView) -> dict[Address, str]:
    """Make every reachable Sentinel report ``node`` as the master, and list it under no other address.

    Return an error message for each Sentinel that does not, by address.
    """
    master, doubles = node.address, second_rows(snapshot, node)
    epoch, name, pool = next_epoch(snapshot, job.clock.wall_s()), snapshot.master_name, job.pool
    views = {view.address: view for view in snapshot.monitoring_sentinels}
    for view in views.values():
        job.record(f"Sentinel {view.address} reports", view.current, master)
    away = _prepare_temporary_master_switch(job, snapshot, master, epoch - 1)
    refusals: dict[Address, dict[object, str]] = {}

    def tell(address: Address) -> Address:
        hellos = [*away.get(address, ()), *hello_commands(snapshot, views[address], master, epoch)]
        commands = _with_reset(snapshot, views[address], hellos, doubles.get(address, ()))
        commands.append(("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name))
        replies = pool.sentinel(address).query_many(commands, keep_errors=True)
        raise_first_error(replies[-1:])
        refusals[address] = {
            sent[0]: reply.message for sent, reply in zip(commands, replies) if isinstance(reply, ServerError)
        }
        host, port = replies[-1]
        return Address(str(host), int(port))

    if scripted := _sentinels_with_reconfig_script(snapshot):
        text = (
            f"{with_verb(scripted, 'calls its', 'call their', 'Sentinel')} client-reconfig-script only if the master's"
            " address changes, and in a recovery the script's role argument is observer, never leader"
        )
        job.note(warning(f"{text}. Check that what the script moves, such as a virtual address, leads to {master}"))
    left: dict[Address, str] = {}
    for address, answer in pool.gather(views, tell).items():
        if isinstance(answer, ServerError):
            left[address] = f"Sentinel {address} did not confirm the new master ({answer.message})"
        elif not snapshot.same(answer, master) and pool.endpoint(answer) != pool.endpoint(master):
            verb = f"answered '{why}' to" if (why := refusals[address].get("PUBLISH")) else "received"
            left[address] = IgnoredHello(f"Sentinel {address} {verb} the announcement but still reports {answer}")
        elif why := refusals[address].get("SENTINEL"):
            harm = f", or it will make {master} a replica of itself within seconds" if address in doubles else ""
            left[address] = f"Sentinel {address} refused a reset ({why}). Send it SENTINEL RESET {name} at once{harm}"
        else:
            job.say("announce", f"Sentinel {address} reports {master} (announced with config epoch {epoch})")
    return left


def _with_reset(
    snapshot: Snapshot, view: SentinelView, hellos: list[tuple[object, ...]], doubles: Collection[Address]
) -> list[tuple[object, ...]]:
    """Add ``SENTINEL RESET`` if the Sentinel must forget a made-up sender, or ``doubles``, the master's second rows.

    If possible, it comes first. The hello then turns the old master into a replica's row, so that Sentinel still
    demotes that node when it returns.
    """
    reset = ("SENTINEL", "RESET", as_pattern(snapshot.master_name))
    if hello_sender(snapshot, view) is None or (view.master and view.master.address in doubles):
        return [*hellos, reset]
    return [*hellos[:-1], reset, *hellos[-1:]] if doubles else hellos


def _sentinels_with_reconfig_script(snapshot: Snapshot) -> list[Address]:
    return [view.address for view in snapshot.sentinels if view.master and view.master.client_reconfig_script]


def _sentinels_about_to_fail_over(job: Job, snapshot: Snapshot, master: Address) -> list[Address]:
    """Return the Sentinels that are about to fail over the new master.

    The Sentinels are queried again, because their view of the master may have changed since ``snapshot``.
    """
    same = [view.address for view in snapshot.sentinels if view.master and snapshot.same(view.master.address, master)]
    rows = job.pool.gather(
        same, lambda address: job.pool.sentinel(address).query("SENTINEL", "MASTER", snapshot.master_name)
    )
    return [
        address
        for address, row in rows.items()
        if not isinstance(row, ServerError) and needs_detour(parse_master_entry(row))
    ]


def _prepare_temporary_master_switch(
    job: Job, snapshot: Snapshot, master: Address, epoch: int
) -> dict[Address, list[tuple[object, ...]]]:
    """Return, for each Sentinel about to fail over the new master, commands that announce another node instead.

    Only a change of the master's address makes a Sentinel forget that it saw the master down. The caller sends these
    commands in one pipeline with the announcement of the real ``master``.

    If any Sentinel has a ``client-reconfig-script``, this function itself announces the other node to all Sentinels,
    and waits for the scripts.
    """
    doubting, detour = _sentinels_about_to_fail_over(job, snapshot, master), detour_address(snapshot, master)
    if not doubting or detour is None:
        return {}
    job.note(detour_warning(doubting, master, detour))
    away = {view.address: hello_commands(snapshot, view, detour, epoch) for view in snapshot.monitoring_sentinels}
    if scripted := _sentinels_with_reconfig_script(snapshot):
        job.pool.gather(away, lambda address: job.pool.sentinel(address).query_many(away[address]))
        job.say("announce", f"waiting for the scripts of Sentinel {joined(scripted)}")
        if late := wait_for_scripts(job.pool, job.clock, scripted):
            job.note(late)
    return {address: away[address] for address in doubting}
