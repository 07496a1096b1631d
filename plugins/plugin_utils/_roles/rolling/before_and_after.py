# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that compare the deployment with what it was before the batch, and record the batch as done.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from ....module_utils._host.pending_or_unsaved import PENDING
from ....module_utils._model.wording import with_verb
from ..._records.health import Health, Topology
from ..._records.parser import parse
from ..file_answers import Answer
from . import servers
from .blocked_replicas import (
    FIT_REPLICAS,
    dropping_nodes,
    judge_batch,
    other_settings,
    read_blockers,
    with_edited_users,
    without_priority,
)
from .changed_settings import changed_settings
from .groups import MasterGroup
from .losses import Change, Stock, changes_between, losses, refused_questions, seen_from_hosts, stock_before
from .reachable_files import files_of
from .restarts import harm_done
from .sentinel_edits import files_of_sentinels, note_erased
from .state_file import finish
from .takedown import replaced_sentinels
from .turn import Turn


def take_stock(turn: Turn, topology: Topology) -> list[str]:
    """Note what the servers on the hosts can do before their turn. Return the lines to show."""
    record, now = turn.record, parse(Stock, topology.raw.get("_stock"))
    turn.progress.is_resumed = not set(record.in_hand).isdisjoint(turn.batch.hosts)
    stored = record.before if turn.progress.is_resumed else Stock()
    by_plan = {node: record.saving[node] for node in _master_of(turn) if node in record.saving}
    turn.record = replace(record, before=stock_before(stored, now, by_plan))
    return _tell_of_refusals(turn, now)


def note_restarts(turn: Turn, topology: Topology) -> None:
    """Note the servers on other hosts that have restarted during this turn. The run stops if one was a master."""
    groups, progress = turn.groups(topology), turn.progress
    now, own = servers.run_ids(groups), [server.address for server in servers.servers_on(groups, turn.batch.hosts)]
    masters = servers.restarted(progress.masters, now, own)
    found = {"restarted_masters": masters, "restarted_elsewhere": servers.restarted(progress.run_ids, now, own)}
    progress.doubts = {**progress.doubts, **{key: addresses for key, addresses in found.items() if addresses}}
    advice = "If the maintenance has done that, let it restart only the servers of its own host."
    turn.note_failure("maintenance", f"{servers.restarted_masters(masters)} {advice}" if masters else "")


def prove(turn: Turn) -> None:
    """Note which servers were restarted. If the role has chosen a host's services, all of them must have been."""
    topology = turn.topology(
        _lock={"maintained": []}, _abilities=list(turn.batch.servers), _running=list(turn.batch.servers)
    )
    note_restarts(turn, topology)
    groups = turn.groups(topology)
    record, running = turn.record, servers.servers_on(groups, turn.batch.hosts)
    upgrades = {host: restart for host, restart in turn.restarts.items() if restart.new_versions}
    turn.record = record = replace(
        record,
        servers=servers.after(record.servers, running),
        images={**record.images, **turn.images},
        packages={**record.packages, **{host: upgrade.old_versions for host, upgrade in upgrades.items()}},
        installed={**record.installed, **{host: upgrade.new_versions for host, upgrade in upgrades.items()}},
    )
    turn.progress.old_ids = replaced_sentinels(groups)
    chosen = [host for host, restart in turn.restarts.items() if restart.has_chosen_services]
    if left := [server.address for server in record.servers if server.host in chosen and server.restarted is False]:
        turn.note_failure(
            "maintenance",
            f"{with_verb(left, 'was', 'were')} not restarted, as the run id shows. "
            "Set rolling_services to the services that run the servers, or use your own tasks",
        )


def check_takeover(turn: Turn) -> None:
    """Stop if the servers on the hosts have lost an ability. If their replicas could not be promoted, warn or stop.

    This step compares the answers that ``prove`` has got. It runs after the user's last task file, because those tasks
    may configure the servers.
    """
    topology = turn.seen or turn.topology(_abilities=list(turn.batch.servers))
    turn.stop_if("takeover", topology.failure(final_key="masters"))
    now = parse(Stock, topology.raw.get("_stock"))
    turn.show(_tell_of_refusals(turn, now))
    changes = changes_between(turn.record.before, now, _master_of(turn))
    _stop_for_losses(turn, changes)
    health = turn.check_health(turn.plan.touched, "before", patience_s=0, with_probes=False)
    connected = {node: change.ever("connected_users") for node, change in changes.items()}
    _stop_if_harmed(turn, harm_done(turn, turn.groups(topology), health, connected))
    groups = turn.batch.groups({result.item: result.snapshot for result in health}, turn.record)
    failure, warnings = _judge_replicas(turn, groups, health, changes)
    turn.show(warnings or _warn_of_other_settings(turn, groups, health, now))
    _stop_if_harmed(turn, failure)


def _judge_replicas(
    turn: Turn, groups: Sequence[MasterGroup], health: Sequence[Health], changes: Mapping[str, Change]
) -> tuple[str, list[str]]:
    """Return the error and the warnings about the replicas on the hosts that cannot be promoted."""
    batch, record = turn.batch, turn.record
    blockers = read_blockers(health, batch.waivers)
    blockers += [without_priority(node) for node, change in changes.items() if change.lost("priority")]
    tolerated = record.blocked_before
    if FIT_REPLICAS in batch.waivers:
        tolerated = tuple(blocker.address for blocker in blockers)
    dropping = dropping_nodes(blockers, health, record.differences)
    blockers = [with_edited_users(blocker, record.differences.get(blocker.address, ())) for blocker in blockers]
    return judge_batch(groups, blockers, batch.hosts, _later_hosts(turn), tolerated, record.masters.values(), dropping)


def _warn_of_other_settings(
    turn: Turn, groups: Sequence[MasterGroup], health: Sequence[Health], now: Stock
) -> list[str]:
    """Warn if the first node of a master to be maintained now has other settings than that master."""
    record, later_hosts = turn.record, _later_hosts(turn)
    nodes = []
    for group in groups:
        is_first_turn = not group.on(record.done)
        if is_first_turn and group.master_on(later_hosts):
            nodes += [node.address for node in group.on(turn.batch.hosts)]
    # Unless another node has run CONFIG SET, a new value is the user's edit, and no loss.
    doubted = [address for address in nodes if now.abilities.get(address, {}).get("settings_at_run_time", True)]
    differences = (difference for node in _master_of(turn) for difference in record.differences.get(node, ()))
    # The checks have one name for the output buffer limits of all classes.
    edited = [difference.name.partition(" ")[0] for difference in differences if difference.kind == PENDING]
    return other_settings(health, doubted, edited)


def _later_hosts(turn: Turn) -> list[str]:
    """Return the hosts whose turn comes after this batch."""
    record = turn.record
    return [host for host in record.hosts if host not in (*record.done, *turn.batch.hosts)]


def check_folders(turn: Turn) -> None:
    """Check that the nodes may still write their files. The look also notes the files from which they have started."""
    topology, batch = turn.seen or turn.topology(_running=list(turn.batch.servers)), turn.batch
    groups = turn.groups(topology)
    nodes = [node for group in groups for node in group.on(batch.hosts)]
    nodes = [node for node in nodes if node.address in turn.record.saving or node.host in batch.edits.hosts]
    # A switchover makes the Sentinels save their files, so the last look at those files is outdated.
    sentinels = files_of_sentinels(turn, groups) if turn.plan.moves else []
    answers = turn.files.look([*files_of(nodes, batch.hosts), *sentinels], topology.running, writes_note=True)
    note_erased(turn, answers)
    _note_settings(turn, answers, topology)
    _stop_for_losses(turn, changes_between(turn.record.before, seen_from_hosts(nodes, answers), {}))


def _note_settings(turn: Turn, answers: Iterable[Answer], topology: Topology) -> None:
    """Note what the restarts have changed. A hidden value counts only if no unseen command line can override it."""
    record = turn.record
    restarted = {server.address for server in record.servers if server.restarted}
    comparisons = {node: seen for answer in answers for node, seen in answer.comparisons.items() if node in restarted}
    differences = {
        node: [row for row in record.differences.get(node, ()) if row.runs or seen.has_command_line]
        for node, seen in comparisons.items()
        if not seen.is_sentinel
    }
    changed = changed_settings(differences, topology.running)
    settings = dict(record.settings)
    for node, rows in differences.items():
        # An earlier attempt may have changed a value that this one has restored.
        names = {row.name for row in rows}
        earlier = {name: values for name, values in settings.get(node, {}).items() if name not in names}
        settings[node] = {**earlier, **changed.get(node, {})}
    turn.record = replace(record, settings={node: of_node for node, of_node in settings.items() if of_node})


def release(turn: Turn) -> None:
    """Record the hosts as done."""
    left = {
        server: differences
        for server, differences in turn.record.differences.items()
        if server not in turn.batch.servers
    }
    turn.save(turn.with_visit(finish(replace(turn.record, differences=left), turn.batch.hosts), "done"))
    # The hosts count as done before this stop, because another turn would give their Sentinels yet another id.
    if turn.progress.old_ids and not turn.options["min_sentinels"]:
        turn.stop_if("done", f"{turn.progress.old_ids} To go on while the old id counts, set min_sentinels.")


def _master_of(turn: Turn) -> dict[str, str]:
    """Return the name of the master for each node on the hosts."""
    return {node.address: name for name, nodes in turn.plan.nodes.items() for node in nodes}


def _tell_of_refusals(turn: Turn, now: Stock) -> list[str]:
    """Return a warning about the commands that the servers have refused. A maintenance names each command once."""
    record = turn.record
    if not (new := [command for command in refused_questions(now) if command not in record.refused_questions]):
        return []
    turn.record = replace(record, refused_questions=(*record.refused_questions, *new))
    return [
        f"Warning: the run may not send {' or '.join(new)}, so it can miss a lost user or command "
        "(docs/reference/permissions.md)."
    ]


def _stop_for_losses(turn: Turn, changes: Mapping[str, Change]) -> None:
    nodes, waivers = _master_of(turn), turn.batch.waivers
    failure = " ".join(losses(changes, waivers))
    # A cordon does nothing for a Sentinel's loss. But if the run has set a cordon already, the message must say so.
    if turn.options["cordon"] or losses(
        {server: change for server, change in changes.items() if server in nodes}, waivers
    ):
        _stop_if_harmed(turn, failure)
    turn.stop_if("takeover", failure)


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
