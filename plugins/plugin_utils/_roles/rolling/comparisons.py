# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that compare the deployment with what it was before the batch, and record the batch as done.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ....module_utils._model.wording import with_verb
from ..._records.health import Health
from ..pending_edits import Answer
from . import servers
from .blocked_replicas import FIT_REPLICAS, judge_batch, read_blockers
from .edits import calls
from .saving import lost_saving, other_settings, read_saving
from .state_file import finish
from .takedown import replaced_sentinels
from .turn import Turn


def prove(turn: Turn) -> None:
    """Note which servers were restarted. If the role has chosen a host's services, all of them must have been."""
    groups = turn.groups(turn.topology(_lock={"maintained": []}))
    record, running = turn.record, servers.servers_on(groups, turn.batch.hosts)
    upgrades = {host: it for host, it in turn.restarts.items() if it.new_versions}
    turn.record = record = replace(
        record,
        servers=servers.after(record.servers, running),
        packages={**record.packages, **{host: it.old_versions for host, it in upgrades.items()}},
        installed={**record.installed, **{host: it.new_versions for host, it in upgrades.items()}},
    )
    turn.progress.old_ids = replaced_sentinels(groups)
    chosen = [host for host, it in turn.restarts.items() if it.has_chosen_services]
    if left := [it.address for it in record.servers if it.host in chosen and it.restarted is False]:
        turn.note_failure(
            "maintenance",
            f"{with_verb(left, 'was', 'were')} not restarted, as the run id shows. "
            "Set rolling_services to the services that run the servers, or use your own tasks",
        )


def check_takeover(turn: Turn) -> None:
    """Check that the replicas on the hosts could be promoted; if not, warn or stop.

    The check runs after the user's last task file, which may still configure those replicas.
    """
    batch, record = turn.batch, turn.record
    health = turn.check_health(turn.plan.touched, "before", patience_s=0)
    blockers = read_blockers(health, batch.waivers)
    groups = batch.groups({it.item: it.snapshot for it in health}, record)
    later_hosts = [host for host in record.hosts if host not in (*record.done, *batch.hosts)]
    tolerated = [it.address for it in blockers] if FIT_REPLICAS in batch.waivers else record.blocked_before
    _check_saving(turn, health, ())
    failure, warnings = judge_batch(groups, blockers, batch.hosts, later_hosts, tolerated)
    first = (it for it in groups if it.master_on(later_hosts) and not it.on(record.done))
    turn.show(warnings or other_settings(health, [node.address for it in first for node in it.on(batch.hosts)]))
    _stop_if_harmed(turn, failure)
    could_save = [node for it in groups for node in it.nodes if "dir" in record.saving.get(node.address, ())]
    turn.progress.calls = tuple(calls("look", could_save, batch.hosts))


def check_folders(turn: Turn) -> None:
    """Check that the nodes may still write their data files, from the look that ``check_takeover`` has asked for."""
    _check_saving(turn, (), turn.answers)


def release(turn: Turn) -> None:
    """Record the hosts as done."""
    turn.save(turn.with_visit(finish(turn.record, turn.batch.hosts), "done"))
    # Repeating the hosts would only leave a further old id.
    if turn.progress.old_ids and not turn.options["min_sentinels"]:
        turn.stop_if("done", f"{turn.progress.old_ids} To go on while the old id counts, set min_sentinels.")


def _check_saving(turn: Turn, health: Sequence[Health], answers: Sequence[Answer]) -> None:
    now = read_saving((node for nodes in turn.plan.nodes.values() for node in nodes), health, answers)
    _stop_if_harmed(turn, lost_saving(turn.record.saving, now, turn.batch.waivers))


def _stop_if_harmed(turn: Turn, failure: str) -> None:
    turn.stop_if("takeover", failure and f"{failure.rstrip('.')}. {_cordon_harmed_hosts(turn)}")


def _cordon_harmed_hosts(turn: Turn) -> str:
    """Make Sentinel promote last (cordon) the replicas that the maintenance has left unfit to be a master.

    Return a sentence that tells the operator. For example, Sentinel does not know that a replica's ``maxmemory`` is
    now too small, and promoting that replica would evict keys on all nodes. The cordon is not saved, so that
    redis.conf stays as the user's tasks left it.
    """
    if turn.plan.has_cordon and not turn.owns_cordon():
        return "The host's existing cordon stays. Sentinel may still promote a replica there that is not cordoned"
    if not turn.options["cordon"]:
        turn.save_cordoned(turn.batch.hosts)
        if why := turn.cordon("present", rewrite_config=False):
            return (
                "Sentinel may still promote this replica if the master dies, because the cordon was not confirmed: "
                f"{why}"
            )
    return "The host is cordoned, so that Sentinel promotes it last. The resumed run lifts the cordon"
