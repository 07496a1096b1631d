# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares the master, its offset, the old master's role and the priorities with an earlier snapshot (the baseline).

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import replace

from .._model.finding import CRITICAL, WARNING, Check, finding, not_known, ok
from .._model.snapshot import NodeView
from .._model.wording import joined
from .._state.access import node_check
from .._state.markers import is_cordon, plain_priority
from .._state.node_remedies import full_resync_advice
from .._state.saving import how_to_rewrite, how_to_save, lacks_config_file, with_loadmodule_step
from .context import CheckContext
from .spec import CheckSpec


@CheckSpec(
    "baseline_read",
    "Every server of the baseline is identified. Ansible masks addresses that contain a password; those are matched "
    "by run id, or not compared.",
    after=170,
    statuses=(WARNING,),
)
def check_baseline_read(context: CheckContext) -> list[Check]:
    if context.baseline is None:
        return []
    if not context.baseline.unread:
        return [ok("the baseline can be read")]
    return [
        finding(
            WARNING,
            "Ansible has masked text in the baseline that looks like a password, so "
            f"{joined(context.baseline.unread)} cannot be identified",
            "These servers are not compared with the baseline. This happens if a password is a part of a host's"
            " name: choose a longer password.",
        )
    ]


@CheckSpec(
    "master_moved",
    "The master has changed since the baseline. Critical if it changed without Sentinel raising the configuration "
    "epoch.",
    after=180,
)
def check_master_moved(context: CheckContext) -> list[Check]:
    if context.baseline is None or context.snapshot.master_address is None:
        return []
    epoch = max((view.master.config_epoch for view in context.snapshot.monitoring_sentinels if view.master), default=0)
    now, before = context.snapshot.master_address, context.baseline.master
    if before is None:
        return [not_known("the baseline does not show which node was the master")]
    if context.old_master is None:
        return [
            finding(
                WARNING,
                f"{now} was the master in the baseline, too (configuration epoch {context.baseline.config_epoch}, now "
                f"{epoch})",
                "If it should have moved, the result of redis_ha.sentinel.failover says why it did not.",
            )
        ]
    if epoch > context.baseline.config_epoch:
        return [
            ok(
                f"the master has changed from {before} to {now}, and the configuration epoch from"
                f" {context.baseline.config_epoch} to {epoch}",
            )
        ]
    return [
        finding(
            CRITICAL,
            f"the master has changed from {before} to {now}, but the configuration epoch has not risen as in a"
            f" failover (it was {context.baseline.config_epoch}, and is {epoch})",
            "Perhaps the Sentinels were reconfigured by hand, or one was restored from an old file. Check them with"
            " topology_info.",
        )
    ]


@CheckSpec(
    "history_kept",
    "The new master took over at or after the old one's offset in the baseline. Otherwise writes may be lost.",
    after=190,
    statuses=(CRITICAL,),
)
def check_history_kept(context: CheckContext) -> list[Check]:
    master = context.master
    old = context.before(context.old_master) if context.old_master else None
    if old is None or master is None or master.replication is None or old.offset is None or not old.replid:
        return []
    replication = master.replication
    if old.replid == replication.replid:
        kept, verb = replication.offset, "is"
    elif old.replid == replication.replid2:
        kept, verb = replication.second_offset - 1, "took over"
    else:
        return [
            not_known(
                f"{master.address} does not report the replication id that {old.address} had in the baseline; perhaps"
                " the master has moved twice, or a node has restarted",
            )
        ]
    if kept >= old.offset:
        return [
            ok(
                f"{master.address} {verb} at offset {kept}, and {old.address} was at {old.offset} in the baseline",
            )
        ]
    return [
        finding(
            CRITICAL,
            f"{master.address} {verb} at offset {kept}, but {old.address} was already at {old.offset} in the"
            " baseline: the new master lacks any writes in between",
            "If the old master does not follow the new one yet, send it SAVE at once and copy its dump file: once it"
            " has resynced, the writes that only the old master had are lost.",
        )
    ]


@CheckSpec(
    "old_master",
    "The baseline's master answers, is a replica, and can save that role (with `check_config_writable`). A warning "
    "without a configuration file, or if no node could be queried in the baseline either.",
    after=200,
    may_recover=True,
)
def check_old_master(context: CheckContext) -> list[Check]:
    if context.old_master is None:
        return []
    node = context.snapshot.node(context.old_master)
    if node is None or not node.reachable:
        check = node_check(context.snapshot, node or NodeView(context.old_master, "no Sentinel lists it"))
        status = WARNING if context.never_had_access else CRITICAL
        return [replace(check, detail=f"the old master cannot be queried: {check.detail}", status=status)]
    if node.is_master:
        return [
            finding(
                CRITICAL,
                f"the old master {node.address} still reports the role master",
                "Sentinel normally demotes it within about 20 s. Otherwise send it REPLICAOF with the new master's"
                f" host and port{'' if lacks_config_file(node) else ', then ' + how_to_rewrite(node)}. What is written"
                " to it meanwhile is lost.",
            )
        ]
    saved = context.probes.role_saves.get(node.address)
    if saved:
        return [
            finding(
                CRITICAL,
                f"the old master {node.address} did not confirm that it can save its role: {saved}",
                with_loadmodule_step(
                    "Check that its disk is not full, and that it may write its configuration file and directory. "
                    "Until it can save, a restart may make it a master.",
                    node,
                ),
            )
        ]
    if saved == "":
        return [ok(f"{node.address} is a replica, and its configuration file says so")]
    if lacks_config_file(node):
        return [
            Check(
                "",
                WARNING,
                f"the old master {node.address} is a replica, but was started without a configuration file: a restart"
                " may make it a master again",
                with_loadmodule_step(
                    "Start it with a file that it can write to. Otherwise Sentinel needs about 20 s after each "
                    "restart to make it a replica again.",
                    node,
                ),
                caused_by="config_file",
            )
        ]
    return [
        ok(
            f"{node.address} is a replica; it is not known whether its configuration file says so "
            "(set check_config_writable to rewrite the file)",
        )
    ]


@CheckSpec(
    "resynchronised",
    "No replica has needed a full resync from the new master since the baseline. The server only keeps a count, so "
    "the check cannot name the replica.",
    after=260,
    statuses=(WARNING,),
)
def check_resynchronised(context: CheckContext) -> list[Check]:
    master = context.master
    before = context.before(master.address) if master is not None and context.old_master else None
    if master is None or before is None:
        return []
    if not before.run_id or before.run_id != master.run_id or before.full_resyncs is None:
        return [
            not_known(
                f"{master.address} has restarted since the baseline, or the baseline lacks its run id or resync counts"
            )
        ]
    full, partial = master.sync_counters
    full -= before.full_resyncs
    partial -= before.partial_resyncs or 0
    text = f"since the baseline {master.address} served {partial} partial and {full} full synchronizations"
    if full <= 0:
        return [ok(text)]
    return [
        finding(
            WARNING,
            text,
            f"{full_resync_advice(master.replication)}.",
        )
    ]


@CheckSpec(
    "priorities_restored",
    "Each replica has the same `replica-priority` as in the baseline. Cordons and the temporary changes of a "
    "switchover are ignored.",
    after=330,
    statuses=(WARNING,),
)
def check_priorities_restored(context: CheckContext) -> list[Check]:
    if context.baseline is None:
        return []
    changed = []
    for node in context.nodes:
        before = context.before(node.address)
        now = node.replication.priority if node.replication else -1
        if before is None or before.priority is None or now < 0:
            continue
        then = before.priority
        if plain_priority(now) != plain_priority(then):
            changed.append((node.address, then, now))
    if not changed:
        return [ok("no replica-priority was seen to differ from the baseline, apart from cordons and temporary values")]
    checks = []
    for address, then, now in changed:
        detail = (
            f"{address} has replica-priority {_shown_priority(now)}, in the baseline it had {_shown_priority(then)}"
        )
        remedy = (
            f"If that was not intended, send it CONFIG SET replica-priority {plain_priority(then)},"
            f" and {how_to_save(context.snapshot.node(address))}."
        )
        if is_cordon(now):
            remedy += " That lifts its cordon, so cordon it again."
        checks.append(finding(WARNING, detail, remedy).about(address))
    return checks


def _shown_priority(priority: int) -> str:
    plain = plain_priority(priority)
    added = "cordon" if is_cordon(priority) else "temporary increase"
    return str(priority) if priority == plain else f"{priority} ({plain} without the {added})"
