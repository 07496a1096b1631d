# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells the Sentinels of the master that a recovery has chosen.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._membership.job import Job
from .._membership.reset import as_pattern
from .._model.address import Address
from .._model.errors import ServerError
from .._model.snapshot import Snapshot
from .hellos import hellos, next_epoch, speaker_for


def announce(job: Job, snapshot: Snapshot, master: Address) -> dict[Address, str]:
    """Make every Sentinel that answers report this master. Return those that do not, each with a sentence."""
    epoch, name, pool = next_epoch(snapshot), snapshot.master_name, job.pool
    views = {view.address: view for view in snapshot.monitoring_sentinels}

    def tell(address: Address) -> Address:
        view = views[address]
        reset = [] if speaker_for(snapshot, view) else [("SENTINEL", "RESET", as_pattern(name))]
        question = ("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name)
        host, port = pool.sentinel(address).query_many([*hellos(snapshot, view, master, epoch), *reset, question])[-1]
        return Address(str(host), int(port))

    for view in views.values():
        job.record(f"Sentinel {view.address} reports", view.current, master)
    left = {}
    for address, answer in pool.gather(views, tell).items():
        if isinstance(answer, ServerError):
            left[address] = f"Sentinel {address} could not be told ({answer.message})"
        elif not snapshot.same(answer, master) and pool.endpoint(answer) != pool.endpoint(master):
            left[address] = f"Sentinel {address} received the announcement but still reports {answer}"
        else:
            job.say("announce", f"Sentinel {address} reports {master} since epoch {epoch}")
    return left
