# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every error code, with its outcome, meaning and default remedy.

``make generate`` writes docs/reference/errors.md from this table.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from typing import NamedTuple


class Row(NamedTuple):
    """The definition of one error code, used both for module results and for the manual's page of errors.

    Attributes:
        meaning: What has happened, in Markdown.
        advice: What to do. Commands and names stand in backticks; there are no links, because results show it, too.
        template: The default remedy of a result, if it says more than ``advice``. The code that raises the error fills
            in the names in braces.
        outcome: What became of the deployment, if that is not the outcome of the section.
        code: The code that the user sees, if that is not the key of the row. An error with two outcomes or remedies has
            two rows.
        rare: Less likely causes and their fixes, in Markdown. Only the manual has them.
    """

    meaning: str
    advice: str
    template: str = ""
    outcome: str = ""
    code: str = ""
    rare: str = ""

    @property
    def remedy(self) -> str:
        """Return the advice shown with this error unless the caller supplies its own, without Markdown backticks."""
        return self.template or self.advice.replace("`", "")


class Section(NamedTuple):
    """A group of errors under one heading of the manual's page of errors.

    ``outcome`` is the result's ``outcome`` for these errors, such as ``refused``. It is empty if they have different
    outcomes, or come from modules that report none.
    """

    title: str
    outcome: str
    rows: dict[str, Row]


_LOOK = (
    "Check each affected server's process, network and log. See where the master is with `topology_info`, then run "
    "again."
)
_LOOK_AT_NODE = "Check this node and run again."
_REPORT = "Report it with `msg`, and run again."
_REPORT_IN_FULL = (
    "This is probably a bug in the module: please report it with this message. Check the deployment with "
    "topology_info, and run again to finish or undo anything that this run has begun."
)
_SET_BY_HAND = "Fix the error on that node and run again, or make the change by hand."
_EQUALISE = "Follow `remedy`, or add this code to `waivers`."
_PERMIT = "Grant what `msg` names."
_NAME_THE_HOST = "Name the host as Sentinel shows it."

SECTIONS = (
    Section(
        "Options and library",
        "refused",
        {
            "option_invalid": Row("An option or variable has an invalid value.", "Correct it."),
            "library_missing": Row(
                "The module's Python cannot import redis-py.",
                "Install it, or set `ansible_python_interpreter` (roles: `redis_ha_python_interpreter`).",
            ),
            "library_too_old": Row("redis-py is [too old](compatibility.md).", "Upgrade it."),
            "name_unknown": Row(
                "A variable, or a check in `waivers`, has an unknown name. It is probably a typo.", "See `msg`."
            ),
            "name_misplaced": Row(
                "A setting is in a place where the role would ignore it: in `module_defaults`, or under a [short "
                "name](variables.md#short-names), which only playbooks read.",
                "See `msg`.",
            ),
            "option_unsupported": Row(
                "This role or playbook does not support an option, `--limit` or Ansible keyword that you used.",
                "Leave it out. For a dry run use `--check`.",
            ),
            "limit_ambiguous": Row("`--limit` selects several deployments.", "Select one, or run `fleet`."),
            "limit_foreign": Row(
                "None of the hosts in `--limit` is known to belong to the deployment, so the run might change the "
                "wrong one.",
                "Give the hosts their own `redis_ha_sentinels`.",
            ),
            "several_deployments": Row(
                "The play's hosts appear to belong to more than one deployment.", "Set `redis_ha_run_once: false`."
            ),
            "hosts_disagree": Row(
                "Hosts of the same deployment have different values for a setting such as the target or `accept_loss`.",
                "Align them.",
            ),
            "delegate_unavailable": Row("No host of `redis_ha_delegate_to` is usable.", "Name others, or a group."),
            "servers_unidentified": Row(
                "The task runs on several hosts, and one of them cannot identify any server. It stops, so that the "
                "same master is not moved twice.",
                "Set `expected_master`.",
            ),
        },
    ),
    Section(
        "Sentinels",
        "refused",
        {
            "sentinel_unreachable": Row(
                "A Sentinel does not answer.",
                "Check that this Sentinel is running and reachable. Behind NAT, set `address_map`.",
                rare="If only other hosts reach it, [run there](../guides/connecting.md#run-on-another-host). A "
                "connection that closes without an answer means TLS, or a proxy with no server behind it. A "
                "Sentinel with `resolve-hostnames` stalls while a DNS look-up is slow.",
            ),
            "sentinel_auth": Row(
                "A Sentinel needs a password, or rejected the one that was given.",
                "Set `sentinel_username` and `sentinel_password`, or follow `remedy`.",
                rare="In protected mode, a server admits only connections over loopback, even on its own host. See "
                "also `node_auth`.",
            ),
            "sentinel_clients": Row("A Sentinel has reached its connection limit.", "Raise its `maxclients`."),
            "sentinel_tls": Row(
                "The [TLS handshake](../guides/connecting.md#tls) with a Sentinel failed.", "Check CA and certificates."
            ),
            "sentinel_not_permitted": Row(
                "A [permission](permissions.md) is missing on a Sentinel.",
                _PERMIT,
                "Check that the user in sentinel_username has +sentinel|set on the Sentinels "
                "(docs/reference/permissions.md).",
            ),
            "sentinels_missing": Row(
                "Too few Sentinels are reachable. A switchover needs all of them, unless you set `min_sentinels`.",
                "Start them. If one is gone for good or has a new run id, run `forget`, or set `min_sentinels`.",
                "Check that each Sentinel is running and reachable, then run again.",
            ),
            "master_unknown": Row(
                "No Sentinel knows this master, or its address.", "Use a name that `topology_info` lists."
            ),
            "sentinels_disagree": Row(
                "The Sentinels report different masters or epochs, or one of them does not monitor this master.",
                "With different epochs, wait ten seconds. Otherwise follow `remedy`.",
            ),
            "sentinel_ids": Row(
                "Two Sentinels have the same id, usually because a `sentinel.conf` was copied.",
                "On all but one: stop it, remove `sentinel myid`, start it.",
            ),
            "too_many_servers": Row(
                "The deployment exceeds [the limits](compatibility.md#limits).",
                "Name fewer masters, or follow `remedy`.",
            ),
            "tilt": Row(
                "A Sentinel is in TILT mode: after a clock jump or a stall, it takes no action for 30 seconds.",
                "A Sentinel leaves TILT mode 30 s after its last stall or clock jump. Wait for that, then run again.",
            ),
            "no_quorum": Row(
                "A Sentinel cannot reach enough other Sentinels for the quorum or for a majority.",
                "Start Sentinels, fix their network, or correct the quorum.",
            ),
            "master_seen": Row(
                "A Sentinel sees the master down. If it is dead, see [Recover](../runbooks/master-down.md).",
                "Fix that Sentinel's network or `auth-pass`.",
            ),
            "sentinels_apart": Row(
                "A Sentinel does not know one of the others, cannot reach it, or receives no hello messages from it.",
                "Fix their network or passwords.",
            ),
            "no_replica": Row("Sentinel lists no replica.", "Attach one. If one is attached, see `hidden_replica`."),
            "no_failover": Row(
                "The new master of a failover is down, and too few Sentinels are free to replace it. [No node takes "
                "writes](../runbooks/master-down.md).",
                "Follow `remedy`.",
            ),
        },
    ),
    Section(
        "Nodes",
        "refused",
        {
            "node_unreachable": Row(
                "A node does not answer. [`status`](../guides/status.md) says whether to run `recover`.",
                "Fix the network; behind NAT set `address_map`.",
                _LOOK_AT_NODE,
                rare="On a host with several addresses, a replica of Redis 7.0 or later may be listed under one where "
                "it does not listen. Set its `replica-announce-ip` or `bind-source-addr`, send it `CLIENT KILL TYPE "
                "master`, and run `forget` with the wrong address in `servers`.",
            ),
            "node_auth": Row(
                "A node needs a password, or rejected the one that was given.",
                "Set `redis_username` and `redis_password`, or follow `remedy`.",
                rare="Playbooks read the variables of the group `all`, or of the hosts in `--limit`, but no `group_vars` "
                "beside an importing playbook. A run has one login: if the masters' passwords differ, create one [ACL "
                "user](permissions.md) on all nodes.",
            ),
            "node_clients": Row(
                "A node is too close to its connection limit. The module needs three connections.",
                "Raise its `maxclients`.",
            ),
            "node_tls": Row(
                "The [TLS handshake](../guides/connecting.md#tls) with a node failed.", "Check CA and certificates."
            ),
            "node_not_permitted": Row("A [permission](permissions.md) is missing on a node.", _PERMIT),
            "command_unavailable": Row(
                "Commands are renamed or disabled on a node.",
                "Enable them, or set `renamed_commands` and `sentinel rename-command`.",
            ),
            "master_is_replica": Row(
                "The reported master is a replica. It may have [restarted without its "
                "data](../runbooks/master-down.md).",
                "If not, follow `remedy`.",
            ),
            "master_loading": Row(
                "The master has restarted and is loading its data from disk. That data may be old, and a full resync "
                "would copy it to the replicas.",
                "Follow `remedy` at once.",
            ),
            "last_copy": Row(
                "A node that was made a replica of itself, to protect it from a resync, has data that the master may "
                "lack.",
                "At once: `SAVE` on it, and copy its dump file. Then follow `remedy`.",
            ),
            "node_held": Row(
                "`recover` has put a node on hold, which stops it from replicating so that its data is not "
                "overwritten.",
                "Follow `remedy`.",
            ),
            "two_masters": Row(
                "Split brain: a second node is also a master. If Sentinel demotes it, the writes that it accepted are "
                "lost.",
                "Follow `remedy` at once.",
                "A failover could erase any writes that only this node has. Run recover at once: it compares the "
                "nodes' data before it chooses the master.",
            ),
            "other_names": Row(
                "A server is monitored under [another "
                "name](../internals/design.md#a-master-with-several-names-is-not-moved), or by an unknown Sentinel.",
                "Find out which Sentinels monitor this server, and under which names. If it has two names, point the "
                "applications to one, then `SENTINEL REMOVE` the other.",
            ),
            "foreign_node": Row(
                "A node belongs to another deployment, or has restarted as a second master. If Sentinel lists it, "
                "Sentinel will make it a replica, which erases its data.",
                "Follow `remedy` at once.",
            ),
            "one_address": Row(
                "A Sentinel lists one server at several addresses.", "Let it announce one, then run `forget`."
            ),
            "hidden_replica": Row(
                "A replica is missing from Sentinel's list, usually because of `replica-announced no` or a host name. "
                "Either the switchover needs it, or Sentinel could promote it instead of the chosen one.",
                "Set `replica-announced yes` or `replica-priority 0`. For a host name, give the Sentinels "
                "`resolve-hostnames yes`. Then wait ten seconds.",
            ),
            "server_too_old": Row(
                "A server is older than 6.0.",
                "Upgrade the replicas first. Then stop every application that writes, or its writes are lost, and "
                "move the master with `strategy: plain` and `accept_loss: true`. Upgrade the old master last.",
            ),
            "node_failover_in_progress": Row(
                "The master is running `FAILOVER`.", "Wait for it to end, or send `FAILOVER ABORT`."
            ),
            "replica_writable": Row(
                "The old master would still accept writes as a replica, and they would be lost.",
                "Set `replica-read-only yes` on every node.",
            ),
            "min_replicas": Row(
                "There are too few replicas for `min-replicas-to-write`, now or after the switchover.",
                "Attach replicas, or lower it.",
            ),
            "masterauth_missing": Row(
                "The master has no `masterauth`, so it could not log in to the new master after the switchover.",
                "Set it on every node.",
            ),
            "replication_login": Row(
                "A node would be unable to log in to the new master.",
                "Set `masteruser` and `masterauth` on every node.",
            ),
            "node_out_of_memory": Row(
                "A node is above `maxmemory`, and refuses transactions.",
                "Raise `maxmemory` for the move.",
            ),
            "sentinel_user": Row(
                "Sentinel's user lacks a [permission](permissions.md) for the strategy `coordinated`.", _PERMIT
            ),
        },
    ),
    Section(
        "Target and strategy",
        "refused",
        {
            "expected_master_mismatch": Row(
                "The master is not `expected_master`, or a drain's approved plan has changed.", "Find out who moved it."
            ),
            "target_unknown": Row("`target` is not a replica of this master.", "Name one as Sentinel shows it."),
            "target_avoided": Row(
                "`target` is on a host to avoid or drain, even if it is already the master.",
                "Name another, or none.",
            ),
            "hosts_unknown": Row("None of the hosts that you named runs a server of this deployment.", _NAME_THE_HOST),
            "avoid_unknown": Row("None of the hosts in `avoid` runs a server of this deployment.", _NAME_THE_HOST),
            "targets_unknown": Row(
                "`targets` names a master that this drain does not cover.", "Correct it, or add it to `master_names`."
            ),
            "avoid_leaves_nobody": Row(
                "Every listed replica is on a host to avoid.",
                "Drain fewer hosts. If all nodes share one host, use `target` instead of `avoid`.",
            ),
            "no_suitable_replica": Row("No replica is eligible for promotion.", "Fix what `msg` names."),
            "target_down": Row(
                "Sentinel considers the replica down, or cannot reach it.",
                "Check that the replica is running, and that Sentinel can reach it and log in to it.",
            ),
            "target_never_promoted": Row(
                "The replica has `replica-priority 0`, which forbids its promotion.",
                "Set its `replica-priority` to more than 0, or name another target.",
            ),
            "target_stale": Row(
                "Sentinel has had no recent `INFO` reply from the replica, so it would not promote it.",
                "Fix the network between them.",
                "Check the network between Sentinel and this replica, and that Sentinel's user may send INFO to it. "
                "If the master is down, run again in a few seconds.",
            ),
            "target_link_down": Row(
                "The replica's link to the master is down.",
                "Fix its replication: check `masterauth`, the network and its log.",
            ),
            "target_is_master": Row(
                "The node is listed as a replica, but says that it is a master.",
                "Run `status_info` at once, and follow its remedy: if Sentinel demotes this node, any writes that "
                "only this node has are lost.",
            ),
            "target_chained": Row(
                "The replica replicates from another node, not from the master.",
                "Choose another replica, or point this one at the master with `REPLICAOF`. That discards any writes "
                "that only it has.",
            ),
            "target_loading": Row(
                "The replica is loading its data.", "Wait until the replica is in sync, then run again."
            ),
            "target_syncing": Row(
                "The replica is doing a full resync.", "Wait until the replica is in sync, then run again."
            ),
            "target_too_small": Row(
                "The master's data does not fit into the replica's `maxmemory`.",
                "Give the replica the master's `maxmemory`, or a limit well above the master's `used_memory`.",
            ),
            "target_refuses_writes": Row(
                "As master, the replica would refuse writes: it cannot save to disk, or is nearly full with "
                "`noeviction`.",
                "Fix its disk, or its `maxmemory-policy`.",
                "If the replica cannot save, check its log and its disk, and let BGSAVE succeed on it. If its memory "
                "is nearly full, raise its maxmemory, or give it the maxmemory-policy of the master.",
            ),
            "target_lagging": Row(
                "The replica is more than `max_lag_bytes` behind the master.",
                "Wait until the replica has caught up, or raise `max_lag_bytes`.",
            ),
            "target_not_catching_up": Row(
                "The replica is too slow to catch up within `catch_up_timeout`.",
                "Wait, or raise that option.",
                "Wait until the replica has caught up, or raise catch_up_timeout, which can lengthen the write pause.",
                code="target_lagging",
            ),
            "target_not_steerable": Row(
                "Sentinel might promote a different replica, and the module cannot change that replica's priority to "
                "prevent it.",
                "Let this host set it, or follow `remedy`.",
            ),
            "takeover_data": Row(
                "The replica [lacks data or would lose some](checks.md#the-comparison-with-the-master), or has keys of "
                "its own.",
                "Follow `remedy`. Only `accept_loss` accepts a loss.",
            ),
            "takeover_users": Row("An ACL user of the master is missing on the replica, or may do less.", _EQUALISE),
            "takeover_replication": Row(
                "After the switchover, replication from the new master would fail, or may need full resyncs.", _EQUALISE
            ),
            "takeover_modules": Row("The replica lacks a Redis module that is in use on the master.", _EQUALISE),
            "takeover_settings": Row(
                "Only the master saves its data, or a setting of the replica, such as `maxclients`, does not fit the "
                "master's clients.",
                _EQUALISE,
            ),
            "announced_name": Row(
                "Sentinel knows the master by a [host name](../guides/connecting.md#host-names) that the master does "
                "not announce, and would list it twice after the switchover.",
                _EQUALISE,
            ),
            "persistence": Row(
                "The host that is to be replaced has the only node that saves the data.",
                _EQUALISE,
            ),
            "module_arguments": Row(
                "A node gets [modules on its command line](../guides/containers.md#modules-on-the-command-line), and "
                "could not start again after the switchover.",
                "Follow `remedy`.",
            ),
            "included_users": Row(
                "An [included file](../guides/redis-conf.md#included-files) defines a user or loads a module, or "
                "Valkey 8.1 would spoil a password. So the node could not start again after the switchover.",
                "Follow `remedy`.",
            ),
            "loss_not_accepted": Row(
                "Going ahead could lose writes, and `accept_loss` is not set. This applies to `strategy: plain`, to "
                "`recover`, to replacing a dead master, and to a replica that does not finish its append-only file "
                "within `timeout`.",
                "Follow `remedy`.",
            ),
            "master_not_down": Row(
                "You asked for `strategy: plain`, but the master may still be running and accepting writes.",
                "Wait: Sentinel moves a dead master itself.",
            ),
            "strategy_unavailable": Row(
                "No usable Sentinel supports `strategy: coordinated`, which needs Valkey 9.", "Use `strategy: fenced`."
            ),
            "news_closed": Row(
                "You asked for `promotion: program`, but the module cannot announce the new master to the Sentinels.",
                "Fix what `msg` names, or use `promotion: auto`.",
                "Fix that, or set promotion to auto: then Sentinel promotes, and the write pause is longer.",
            ),
            "no_lossless_way": Row(
                "No strategy can switch over without losing writes. The message gives the reasons.",
                "Fix the other reasons.",
            ),
        },
    ),
    Section(
        "Before the write pause",
        "refused",
        {
            "contact_lost": Row("A server stopped answering.", _LOOK),
            "program_failed": Row("The module has a bug.", _REPORT, _REPORT_IN_FULL),
            "another_run": Row(
                "Another run is working on this master. Its lock is an open connection to a node.",
                "Wait. If its host is gone, the lock ends after twice `tcp-keepalive`, unless that is 0; `remedy` "
                "ends it at once.",
                "If that run is alive, wait for it, and check with topology_info before you rerun. If the host of "
                "that run is gone, the node closes that run's connection after twice tcp-keepalive (by default after "
                "600 s; with 0, never). To release that dead run's lock now, send CLIENT KILL ID {connection} to "
                "{node}.",
            ),
            "another_maintenance": Row(
                "Another [rolling maintenance](../guides/rolling-maintenance.md#one-run-at-a-time) with these "
                "Sentinels is running.",
                "Wait until it has ended, or stop it. Then run the same command again.",
            ),
            "lock_failed": Row(
                "No node has accepted the [lock](rolling-maintenance.md#the-watcher-and-the-lock) of a rolling "
                "maintenance.",
                "Allow `CLIENT SETNAME` on the nodes, or mend the cause that the message names. Then run it again.",
            ),
            "target_in_maintenance": Row(
                "A rolling maintenance may take the replica down at any moment, so it must not be promoted.",
                "Wait until the maintenance of its host has ended, or name another target.",
            ),
            "repair_failed": Row(
                "A temporary setting could not be restored, or a replica could not be pointed at the master.",
                _SET_BY_HAND,
            ),
            "steering_failed": Row(
                "The module could not change a `replica-priority`, which it does so that Sentinel picks the target.",
                _LOOK_AT_NODE,
            ),
            "steering_not_shown": Row(
                "No Sentinel noticed the changed priorities, or saw the target as healthy, in time.",
                "Check the network between Sentinels and replicas.",
                "Check the network between the Sentinels and the replicas, and run again.",
            ),
            "too_far": Row(
                "The servers answer [too slowly](../internals/protocol.md#if-the-pause-ends-too-early).",
                "Run the module nearer to them, or raise `down-after-milliseconds` up to 8000.",
                "Writes were not stopped. Run the module nearer to the servers, for example on the host of a "
                "Sentinel. Or, if down-after-milliseconds is below 8000, raise it: each CLIENT PAUSE lasts a quarter "
                "of that time, and 2 s at most.",
            ),
            "too_late": Row(
                "The deadline in `not_after` has passed.",
                "Run again with a later `not_after`.",
                "No switchover starts after that deadline. Run again in the next window, or with a later not_after.",
            ),
            "interrupted": Row(
                "The run was cancelled.", "Run again.", "Nothing was moved. Run again when you are ready."
            ),
            "master_changed": Row(
                "The master changed or restarted after the checks.", "Run `status_info`, and follow its remedies."
            ),
            "master_silent": Row(
                "The master has stopped answering, and may have just died.",
                "Wait: Sentinel moves a dead master itself.",
                "This run did not move the master. If the master answers again, rerun. If it is dead and the "
                "Sentinels have a quorum, they normally fail over a few seconds after down-after-milliseconds. If "
                "they do not, run status_info and follow its remedy.",
            ),
            "failover_started": Row(
                "A Sentinel started another failover after the checks.", "Check with `topology_info` and run again."
            ),
        },
    ),
    Section(
        "Rolled back",
        "aborted",
        {
            "fence_failed": Row(
                "Writes could not be paused.",
                "Check the master.",
                "Nothing was moved. Check this node and run again.",
            ),
            "fence_lost": Row(
                "The write pause could not be extended.",
                "Run again.",
                "Nothing was moved, and CLIENT PAUSE expires by itself. Check this node and run again.",
            ),
            "fence_lapsed": Row(
                "The pause [expired before the demotion](../internals/protocol.md#if-the-pause-ends-too-early) in the "
                "last try.",
                "Check for stalls of this host or a Sentinel, or do as for `too_far`.",
                "Nothing was moved. Possible causes are a stall of the host that runs the module, a slow "
                "network, or a slow Sentinel. Run again, if possible nearer to the servers. If "
                "down-after-milliseconds is below 8000, raising it allows a longer pause.",
            ),
            "catch_up_timeout": Row(
                "The replicas did not catch up in time.",
                "Find what slows them, or raise `catch_up_timeout` up to half of `down-after-milliseconds`.",
                "Nothing was moved; writes were paused for {stood_ms} ms. Check the replicas' network and load, or "
                "raise catch_up_timeout. Values above half of down-after-milliseconds do not lengthen the pause.",
            ),
            "late_writes": Row(
                "A replica that Sentinel could promote lacked some writes, for example because the write pause ended "
                "early. The rollback kept them.",
                "Check for stalls of this host, or run at a quieter time.",
                "The switchover was rolled back. The replica may have been slow or unreachable. Or the write pause "
                "expired too early, for example because the host that runs the module stalled. Check the replica, and "
                "run again at a quieter time. If down-after-milliseconds is below 8000, raising it allows a longer "
                "pause.",
            ),
            "demotion_refused": Row(
                "The master refused to become a replica.",
                "Check the master.",
                "The master answered with an error and was not demoted, so nothing was moved. Fix that error, then "
                "run again.",
            ),
            "demotion_not_sent": Row(
                "The command to become a replica could not be sent to the master.",
                "Run again.",
                "Nothing was moved: the demotion could not be sent to the master. Check that the master is reachable "
                "and accepts writes, then run again.",
            ),
            "demotion_lost": Row(
                "The command to become a replica was sent, but the node is still a master.",
                "Run again.",
                "Nothing was moved: the demotion was sent, but the node is still a master. If it has restarted, check "
                "its data first. Then run again.",
            ),
            "rival_failover": Row(
                "A Sentinel began a concurrent failover.",
                "Check with `topology_info`, and run again.",
                "Nothing was moved by this run. Check the result of that failover with topology_info, and run again "
                "if the master should be elsewhere.",
            ),
            "trigger_refused": Row(
                "No Sentinel promoted the replica.",
                "Check the Sentinels with `topology_info`.",
                "Nothing was moved. Check the Sentinels with topology_info. A Sentinel whose failover has failed "
                "starts no automatic failover until twice its failover-timeout has passed.",
            ),
            "joined_failover_failed": Row(
                "The module waited for a failover that was already in progress, and it ended without a new master.",
                "Run again.",
                "Nothing was moved. Run again to move the master.",
            ),
        },
    ),
    Section(
        "Something is left to do",
        "incomplete",
        {
            "left_to_do": Row(
                "A final step is unfinished. For example, a Sentinel or replica does not follow the new master yet, "
                "or a configuration file was not saved.",
                "Fix what `msg` names. A slow replica needs only time.",
                "Fix the reported problems. If a replica is only slow, wait for it. Check with topology_info.",
            ),
            "new_master_unseen": Row(
                "A Sentinel cannot reach the new master.",
                "Fix its `auth-pass` or network.",
            ),
            "repair_left": Row("A temporary setting could not be restored.", _SET_BY_HAND, code="repair_failed"),
            "master_elsewhere": Row(
                "The master moved, but it is not where you asked for, or the module could not confirm that it is.",
                "Run again without `expected_master`, and with only one of `target` and `avoid`.",
                "Run again without expected_master if the master should be elsewhere. If you had set both target and "
                "avoid, now set only target, and name a replica outside the hosts to avoid.",
            ),
            "moved_on": Row(
                "Sentinel failed over again. There may be two masters, or none.",
                "Check `topology_info` and the Sentinels' logs.",
                "Check with topology_info whether one master is left. Find out in the logs of the Sentinels why they "
                "failed over. They may have seen {master} as down, or received a delayed SENTINEL FAILOVER, perhaps "
                "from this run. Run again if the master should be elsewhere.",
            ),
            "rival_won": Row(
                "A concurrent failover promoted a replica. The old master's last writes may be lost.",
                "The Sentinels' logs show why that failover began. Check the new master's data, and run again if the "
                "master should be elsewhere.",
            ),
            "writes_lost": Row(
                "The reinstated master [has copied a replica that was "
                "behind](../internals/protocol.md#if-the-pause-ends-too-early), has restarted, or does not say what "
                "it has.",
                "Check its data: writes may be missing.",
                "The master was not moved. Check its data: the last writes before the demotion may be missing, or "
                "all data if a node has restarted. Before you run again, check whether the network or the host that "
                "runs the module has stalled.",
            ),
            "new_master_restarted": Row(
                "The new master [may have lost its "
                "data](../internals/protocol.md#if-the-new-master-has-lost-its-data) in a restart.",
                "At once, before another run: `SAVE` on the old master, and copy its dump file. Then follow `remedy`.",
                "Act at once: expect Sentinel to make {old_master} resync from {master} within failover-timeout, "
                "three minutes by default. Then every write that only {old_master} has is lost. Send SAVE to "
                "{old_master}, and copy its dump file to another folder. Do not run again before you have that copy. "
                "Then check the data of {master}. If nothing is missing, make {old_master} follow it with REPLICAOF. "
                "Otherwise look for the missing data in the dump file.",
            ),
            "new_master_restarted_and_copied": Row(
                "The new master has restarted, and the old one may already have done a full resync from it.",
                "Restore missing data from a backup.",
                "Check the data of {master} before you continue. Its replicas copy what it has. If data are missing, "
                "restore them from a backup. Look in the log of {master} for a restart and its cause.",
                code="new_master_restarted",
            ),
        },
    ),
    Section(
        "The outcome is unknown",
        "unknown",
        {
            "contact_lost_halfway": Row(
                "A server stopped answering during the switchover.", _LOOK, code="contact_lost"
            ),
            "program_failed_halfway": Row(
                "A bug in the module interrupted the switchover.", _REPORT, _REPORT_IN_FULL, code="program_failed"
            ),
            "delegate_lost": Row(
                "Ansible lost its connection to the host that was running the module.", "Run it again."
            ),
            "leader_lost": Row(
                "One host was running the role on behalf of the play's other hosts, and it has dropped out of the "
                "play.",
                "Check the status.",
            ),
            "fence_left": Row(
                "An unreachable node may still refuse writes ([repair by "
                "hand](../runbooks/run-interrupted.md#repair-by-hand)).",
                "Run again as soon as it answers.",
                "Run again as soon as this node is reachable and accepts CONFIG SET: the run restores "
                "min-replicas-to-write. By hand: CONFIG SET {settings}",
            ),
            "writes_missing": Row(
                "After an interrupted run, the replica lacks acknowledged writes, and an unreachable Sentinel may "
                "promote it.",
                "Bring that Sentinel back and run again at once, or these writes are lost.",
                "Start each Sentinel named here, or make it reachable, and run again at once: unless a replica has "
                "been promoted by then, the run makes {old_master} the master again, which keeps its writes. If the "
                "process of each such Sentinel has certainly ended, REPLICAOF NO ONE on {old_master} does the same. "
                "If nobody does either, {if_left_alone}. If Sentinel promotes a replica, the writes that only "
                "{old_master} has are lost.",
            ),
            "demotion_in_doubt": Row(
                "Contact was lost during the demotion. No write is lost unless one passed the fence or the master "
                "crashed. [Sentinel usually steps in](../runbooks/run-interrupted.md#if-nobody-runs-it-again).",
                "Run again: that finishes the move.",
                "Check the old master with ROLE. If it is still a master, check with topology_info that the Sentinels "
                "have not promoted another node. If the old master is a replica, run again to finish the switchover; "
                "if you do not, {if_left_alone}. Writes can be lost if the old master has crashed, or if it was "
                "demoted after the write pause had ended.",
            ),
            "roll_back_failed": Row(
                "The old master could not be made a master again. See `lossless`.",
                "Rerun: that finishes or undoes the move.",
                "Run again to finish or undo the switchover. If you do not, {if_left_alone}.",
            ),
            "promotion_timeout": Row(
                "No new master is confirmed within `timeout`.",
                "Run again: that joins or finishes the failover.",
                "The failover may still succeed. Check with topology_info, and run again: the next run waits for the "
                "failover, or finishes it.",
            ),
            "promotion_in_doubt": Row(
                "For example, a Sentinel may still promote the replica, or [failed over while the run "
                "stalled](../internals/protocol.md#if-the-run-stalls).",
                "Run again: the next run waits for a failover in progress, finishes this switchover, or starts it "
                "over. If that run is refused, follow its remedy.",
            ),
            "sentinels_split": Row(
                "The Sentinels report different masters with the same epoch, so they will never agree by themselves.",
                "Find the true master. Copy the other Sentinels' `sentinel.conf` for its settings, then follow "
                "`remedy`.",
                "Sentinels that disagree within one epoch never converge. Check with topology_info which of these "
                "nodes is the master{hint}. On each Sentinel that reports another node, copy sentinel.conf to keep "
                "its settings, then send SENTINEL REMOVE {name}. Only then, on each of them: SENTINEL MONITOR {name} "
                "with the address of the master, and SENTINEL SET for the copied settings.",
            ),
            "joined_failover_unfinished": Row(
                "The module waited for a failover that was already in progress. That failover is stuck or took longer "
                "than `timeout`, or a Sentinel stopped answering.",
                "Check with `topology_info` and run again.",
                "Check with topology_info whether that failover has ended. Run again if it is unfinished, or if the "
                "master should be elsewhere.",
            ),
        },
    ),
    Section(
        "Cordons",
        "",
        {
            "target_cordoned": Row(
                "The replica is [cordoned](modules/cordon.md), so it must not be promoted.",
                "Lift the cordon with the module `cordon` and `state=absent`, or name another target.",
                outcome="refused",
            ),
            "cordon_incomplete": Row(
                "The cordon could not be set or lifted on every node.", "Fix the error of each node, and run again."
            ),
        },
    ),
    Section(
        "forget, replica and replace_host",
        "",
        {
            "master_unstable": Row(
                "The master is down or being moved.",
                "Run again when there is one working master and no failover is in progress. If that does not happen, "
                "run `status_info` and follow its remedy.",
            ),
            "server_in_use": Row(
                "The server is the master, is still attached, has replicas, or is a running Sentinel.",
                "Move, remove or stop it first.",
            ),
            "server_away": Row(
                "Another server is down or detached, and would be forgotten too.",
                "Bring that server back. If it is gone for good, run `forget` with its address in the option "
                "`servers`.",
            ),
            "too_few_sentinels": Row(
                "Too few Sentinels would be left for the quorum or for a majority.", "Start another Sentinel first."
            ),
            "too_few_replicas": Row(
                "Too few replicas would be left.",
                "Attach another replica first, or lower `min_replicas` or `min-replicas-to-write`.",
                "Attach or repair another replica first, or lower min_replicas.",
            ),
            "replica_not_empty": Row(
                "The server holds data, has replicas, or belongs to another deployment.",
                "Check the address. Set `accept_loss` only if its data may be deleted.",
            ),
            "replica_incompatible": Row("The server could not replicate the master.", "Change what `msg` names."),
            "config_not_writable": Row(
                "A node cannot write its configuration file. Its role is unchanged.",
                "If the node is started with `--loadmodule`, first move those modules into the file, or the node "
                "cannot start after a rewrite. Let the server's user write to the file and its directory. "
                "If the file is read-only on purpose, set `rewrite_config: false`.",
            ),
            "reset_stopped": Row(
                "While the Sentinels were being reset, a node failed or a failover began.",
                "If the master is dead and Sentinel does not move it, run `failover`. Then repeat this task.",
            ),
            "reset_timeout": Row(
                "After being reset, not every Sentinel rediscovered the other servers in time.",
                "Check that the Sentinels reach every node and each other, and run again.",
            ),
            "membership_unfinished": Row(
                "A server failed after the first change, or keeps coming back.",
                "Check each server named here, and run again. If a server is to be forgotten, first stop or detach "
                "it, or the Sentinels rediscover it.",
            ),
        },
    ),
    Section(
        "recover",
        "",
        {
            "target_needed": Row(
                "`recover` cannot show that any eligible node has all the writes, so it leaves the choice to you.",
                "Choose a `target`.",
            ),
            "target_unfit": Row(
                "`target` is unknown, matches several nodes, is unreachable, is loading, or is in use as a replica.",
                "Name an eligible node in `target`, as `host:port`. To move a working master, use `failover` instead.",
            ),
            "master_heard": Row(
                "The unreachable master may be alive, or only restarting: nothing shows that it is gone.",
                "If the master is running, repair the network or run from another host. Otherwise wait for Sentinel "
                "to fail over.",
            ),
            "no_node": Row(
                "No node is reachable and has finished loading its data.",
                "Start a node or make it reachable, and let it load its data. If the Sentinels do not list it, set "
                "`nodes` to its address.",
            ),
            "recovery_unfinished": Row(
                "The recovery has begun, but a step is unfinished. The message says which.",
                "The recovery is unfinished. Check the servers named here, then run `recover` again.",
            ),
        },
    ),
    Section(
        "Other modules",
        "",
        {
            "masters_left": Row(
                "`drain` did not complete every switchover.", "Follow the remedies in `masters`, and run again."
            ),
            "not_begun": Row(
                "`drain` stopped before it reached this master, because of `stop_on_failure` or because it was "
                "cancelled.",
                "Run again.",
            ),
            "not_well": Row(
                "A master's status has reached the level in `fail_on`, or the Sentinels monitor no master.",
                "See the findings in `masters`.",
            ),
            "replicas_stalled": Row("Replicas or Sentinels made no progress for `stall_timeout`.", "Follow `remedy`."),
            "replicas_timeout": Row(
                "A replica or Sentinel has not settled within `timeout`.",
                "Follow `remedy`. A full sync may need a longer `timeout`.",
            ),
            "servers_stalled": Row(
                "Missing servers made no progress for `stall_timeout`.",
                "Follow the remedy of each server in `missing`.",
            ),
            "servers_timeout": Row("Servers are not back within `timeout`.", "Rerun with a longer `timeout`."),
            "master_not_stopped": Row(
                "A drill's master still answers after `stop_timeout`.", "Check the stop command."
            ),
            "master_came_back": Row(
                "A drill's master came back before Sentinel moved it.", "Find what restarts it (systemd: `Restart`)."
            ),
            "watch_timeout": Row(
                "A drill's replicas do not all follow a new master within `timeout`.", "Read the Sentinels' logs."
            ),
            "marker_not_written": Row(
                "`replication_marker` could not find the master, or could not write its test key there.",
                "Fix what `msg` names.",
            ),
            "marker_not_arrived": Row(
                "The test key of `replication_marker` did not reach every replica in time.", "Follow `remedy`."
            ),
        },
    ),
    Section(
        "Roles",
        "",
        {
            "precheck_failed": Row(
                "A [check](checks.md) prevented the move, or could not run.",
                "Fix it. `waivers` helps with some checks.",
            ),
            "not_confirmed": Row("The plan was not confirmed.", "Run again, or leave out `confirm`."),
            "plan_changed": Row("The run differs from the approved plan.", "Start again, and approve the new plan."),
            "vetoed": Row("`failover_before_tasks` failed. Nothing was moved.", "Read their messages."),
            "module_failed": Row(
                "The module ended without a result.",
                "Check with `topology_info` where the master is, then run it again.",
            ),
            "postcheck_failed": Row(
                "A check failed after the switchover.", "Fix it, then run `health_check` with `phase=after`."
            ),
            "after_tasks_failed": Row("`failover_after_tasks` failed.", "Do by hand what is left."),
            "drill_failed": Row(
                "The drill failed for a reason that has no code of its own.",
                "If the master may still be stopped, run the start command.",
            ),
        },
    ),
)

ERRORS = {
    key: row._replace(outcome=row.outcome or section.outcome, code=row.code or key)
    for section in SECTIONS
    for key, row in section.rows.items()
}
"""The key of each row -> the row, with its outcome and code filled in."""
