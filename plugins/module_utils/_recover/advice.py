# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The reasons to refuse a recovery, and the commands that the operator can run next.

All reasons are reported together, because one option such as ``accept_loss`` may override several.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from .._model.address import Address
from .._model.command_line import Remedy, Shell
from .._model.condition import Condition
from .._model.errors import FailoverError, failure
from .._model.hold import current_or_new_hold, is_held_as_diverged
from .._model.identity import holds_data
from .._model.request import command
from .._model.snapshot import NodeView
from .._model.wording import counted, joined, with_verb
from .._state.markers import own_priority
from .._state.node_history import has_had_no_link, replication_of
from .._state.node_state import CLOCK_SLACK_S, is_loading, key_count, link_down_s, node_state, silence_ms
from .._state.outage import Outage, Step
from .._state.outage_advice import REPAIR_NETWORK, firewall_caution, how_to_start_master, how_to_start_safely
from .._state.restarted_master import is_emptied, restart_age_s
from .choice import Choice, RecoverRequest, choose, given_up, is_barred_from_promotion
from .evidence import Evidence
from .members import Members, is_agreed_master, is_reported
from .plan import is_recovery_needed
from .rules import is_contested_by_evidence, targets_to_offer
from .settings import MIN_REPLICAS, original_priority, replicas_needed

_UNDECIDED = "no node is known to have every write"
_OPTION_BY_REDIS_CLI_FLAG = {"--user": "redis_username"}
_TLS_OPTION_BY_REDIS_CLI_FLAG = {"--cacert": "ca_certs", "--cert": "client_cert_file", "--key": "client_key_file"}


@dataclass(frozen=True)
class Advice:
    """Builds the errors and suggested commands of ``recover`` for one state of a deployment.

    ``reach`` maps a node's announced address to the one that this host connects to. ``outage`` is set if promoting the
    chosen node would replace an unreachable master.
    """

    evidence: Evidence
    members: Members
    request: RecoverRequest
    sentinels: Sequence[Address]
    reach: Callable[[Address], Address]
    rewrite_config: bool
    outage: Outage | None = None

    def redis_cli(self, address: Address, *words: object) -> Shell:
        """Return a ``redis-cli`` command for a node, with this run's user and TLS options.

        If a password is needed, the command reads it from ``REDIS_PASSWORD``, and fails if that is unset.
        """
        given, reached = self.evidence.snapshot.connection, self.reach(address)
        names = {**_OPTION_BY_REDIS_CLI_FLAG, **(_TLS_OPTION_BY_REDIS_CLI_FLAG if "tls" in given else {})}
        options = [word for flag, name in names.items() if name in given for word in (flag, given[name])]
        if "tls" in given:
            options += ["--tls", "--insecure"] if "validate_certs" in given else ["--tls"]
        login = 'REDISCLI_AUTH="${REDIS_PASSWORD:?}" ' if "redis_password" in given else ""
        return Shell(login + Shell(["redis-cli", "-h", reached.host, "-p", reached.port, *options, *words]).line)

    def rerun_command(self, **more: object) -> str:
        """Return the command that runs ``recover`` again on the same servers, with the options in ``more``.

        This run's ``target``, ``accept_loss``, ``keep_diverged`` and ``min_sentinels`` are not carried over.
        """
        snapshot = self.evidence.snapshot
        named = [str(address) if address.port else address.host for address in self.request.nodes]
        named += map(str, self.members.doubtful if more.get("target") else ())
        return command(
            "recover",
            self.sentinels,
            snapshot.master_name,
            nodes=named,
            rewrite_config="" if self.rewrite_config else "false",
            **more,
            **snapshot.connection,
        )

    def refusal(self, choice: Choice, can_wait: bool = False) -> FailoverError | None:
        """Return one error that lists every reason not to promote the chosen node, or ``None`` if there is none.

        The error takes its error code from the first reason. With ``can_wait``, the outage rule alone is no reason yet.
        """
        found = [*self._unrelated_master_errors(), *self._data_loss_errors(choice)]
        if not found and not is_recovery_needed(self.evidence.snapshot, choice, self.request):
            return None
        found += [*self._missing_sentinel_errors(), *self._unreachable_node_errors(choice)]
        if found or not can_wait:
            found += self._outage_errors(choice)
        if not found:
            return self._plan_changed_error(choice)
        # Advise starting the unreachable nodes before giving up on the unreachable Sentinels, which may be on the same
        # hosts.
        remedies = [error.remedy for error in sorted(found, key=lambda error: error.code == "sentinels_missing")]
        # Omit the generic reason if it follows a specific one. The suggested commands already show the choice.
        reasons = [found[0].message, *(error.message for error in found[1:] if error.message != _UNDECIDED)]
        text = "; ".join(filter(None, (self.restart_of_master(), *reasons)))
        return failure(found[0].code, text, remedy=Remedy(*remedies, *self._rerun_instructions(choice)))

    @property
    def is_sentinels_turn(self) -> bool:
        """Whether Sentinel may still replace the unreachable master, and a current replica exists."""
        outage = self.outage
        return outage is not None and outage.may_be_replaced_soon and not (outage.is_alive or outage.why_stale)

    def restart_of_master(self) -> str:
        """Return "ADDRESS restarted N s ago" if the current master restarted recently, or else an empty string."""
        master = self.evidence.agreed_master
        age_s = restart_age_s(self.evidence.snapshot, master) if master else None
        return "" if master is None or age_s is None else f"{master.address} restarted {age_s} s ago"

    def _unrelated_master_errors(self) -> Iterator[FailoverError]:
        if self.members.doubtful and not self.request.keep_diverged:
            text = (
                f"the {with_verb(self.members.doubtful, 'has', 'have', 'second master')} an unrelated replication"
                " history"
            )
            yield FailoverError("foreign_node", text, "If it is not yours, see docs/runbooks/master-down.md.")

    def _data_loss_errors(self, choice: Choice) -> Iterator[FailoverError]:
        request, master, contested = self.request, choice.master.address, [node.address for node in choice.contested]
        risk = f"{joined(contested)} may have writes that {master} lacks"
        if request.target is None and contested:
            loading = [node.address for node in choice.contested if is_loading(node)]
            text = self._why_emptied(choice.master) or (risk if choice.likely else _UNDECIDED)
            yield FailoverError(
                "target_needed", f"{with_verb(loading, 'is', 'are')} still loading" if loading else text, ""
            )
        elif request.target is None and is_barred_from_promotion(self.evidence.snapshot, choice.master):
            why = (
                "an earlier run set it aside as diverged"
                if is_held_as_diverged(choice.master)
                else "has replica-priority 0"
            )
            yield FailoverError("target_needed", f"{master} is otherwise the best reachable node, but {why}", "")
        elif contested and not (request.accept_loss or request.keep_diverged):
            text = risk if contested[1:] else f"{contested[0]} would be overwritten, and {choice.lacking[contested[0]]}"
            yield FailoverError("loss_not_accepted", text, "")

    def _why_emptied(self, best: NodeView) -> str:
        master = self.evidence.agreed_master
        if master is None or not is_emptied(master, best):
            return ""
        counts = f"only {counted(key_count(master), 'key')}, against {key_count(best)} on {best.address}"
        return f"the master {master.address} has {counts}. Act now, before their data diverge further"

    @property
    def _lacks_sentinel_majority(self) -> bool:
        snapshot = self.evidence.snapshot
        return len(snapshot.monitoring_sentinels) <= len(snapshot.present_sentinels) // 2

    def _missing_sentinel_errors(self) -> Iterator[FailoverError]:
        snapshot, wanted = self.evidence.snapshot, self.request.min_sentinels
        all_know_name = all(view.master for view in snapshot.reachable_sentinels)
        verb = "answer" if all_know_name else f"report {snapshot.master_name}"
        count = f"{len(snapshot.monitoring_sentinels)} of {len(snapshot.present_sentinels)} Sentinels {verb}"
        if wanted is not None and len(snapshot.monitoring_sentinels) < wanted:
            yield failure(
                "sentinels_missing",
                f"{count}, and min_sentinels is {wanted}",
                remedy="Start or reconnect the other Sentinels, or lower min_sentinels.",
            )
        if self._lacks_sentinel_majority and not (wanted and self.request.accept_loss):
            yield failure(
                "sentinels_missing",
                f"only {count}",
                remedy="Make sure the others are down, not partitioned.",
            )

    def _outage_errors(self, choice: Choice) -> Iterator[FailoverError]:
        """Yield an error for each condition of the outage rule that is neither shown nor waived by the operator."""
        outage = self.outage
        if outage is None or self.request.has_consent:
            return
        # Without a majority, another error already asks the operator to confirm that the other hosts are down.
        if outage.why_not_gone and not (self.request.min_sentinels or self._lacks_sentinel_majority):
            alone = "" if outage.can_elect else ", and reachable Sentinels cannot elect a leader"
            tilt = outage.tilt and f", and {outage.tilt}"
            text = f"the master {outage.master.address} may still take writes: {outage.why_not_gone}{alone}{tilt}"
            yield FailoverError("master_heard", text, "" if outage.why_stale else REPAIR_NETWORK)
        if outage.why_stale and not any(self._unreachable_node_errors(choice)):
            hurry = ". Hurry, Sentinel may promote a replica" if outage.may_be_replaced_soon else ""
            yield FailoverError("loss_not_accepted", outage.why_stale + hurry, self._first_start(choice))

    def _why_candidate_may_be_stale(self, master: NodeView) -> str:
        """Explain why an unreachable node may have much newer data than ``master``, the proposed new master.

        Return an empty string if there is no such risk, or if all Sentinels already report ``master`` as the master.
        """
        return "" if is_agreed_master(self.evidence.snapshot, master) else self.why_silent_may_be_newer(master)

    def safe_start_advice(self) -> str:
        """Return instructions for starting the unreachable nodes so that no full resync overwrites their data.

        Return an empty string if no node seems stopped. Do the same if no node is reachable, because the instructions
        need the ``masteruser`` setting of a running node.
        """
        states = (node_state(self.evidence.snapshot, node.address) for node in self.members.silent)
        silent = [state.address for state in states if state.condition != Condition.NO_ACCESS]
        if not (silent and self.evidence.nodes):
            return ""
        start = self._how_to_start_master() or how_to_start_safely(self.evidence.snapshot, silent, self.evidence.nodes)
        return f"{start}, and rerun."

    def _how_to_start_master(self) -> str:
        if self.outage is None or self.outage.step != Step.START_MASTER:
            return ""
        return how_to_start_master(self.evidence.snapshot, self.outage)

    def while_waiting(self, chosen: NodeView) -> str:
        """Say what the operator can do while the run waits for an unreachable master."""
        start = self._how_to_start_master()
        caution = firewall_caution(self.outage) if self.outage else ""
        sooner = "To promote now, giving up writes that only the master has, cancel this run and rerun with"
        return f"{start and start + '. '}{caution and caution + ' '}{sooner} target={chosen.address}"

    def until_recovery(self, chosen: NodeView, held: Collection[Address]) -> str:
        """Say what threatens the ``chosen`` replica of an unreachable master between a plan and its execution."""
        if self.outage is None or chosen.is_master or chosen.address in held:
            return ""
        unheld = f"{chosen.address} is not protected from a resync" if held else "No node is protected from a resync"
        stay = (
            f", so keep {self.outage.master.address} stopped until the recovery has run: if it returns with older data"
            " or none, the replicas can resync from it and lose theirs"
        )
        return f"{unheld}{stay}. {firewall_caution(self.outage)}".strip()

    def crash_loop_error(self, best: NodeView, starts: int) -> FailoverError:
        """Return the error for a master that restarts before it has loaded. Sentinel does not replace such a master."""
        master = self.evidence.snapshot.master_address
        # This refusal may leave ``best`` held, and then ``target`` alone would not be enough.
        options = {**self._options_required_to_promote(best), "keep_diverged": True, "accept_loss": True}
        return failure(
            "loss_not_accepted",
            f"the master {master} was last seen loading, and has restarted at least {counted(starts - 1, 'time')}"
            " during this run",
            remedy=Remedy(
                "Read its log; it may lack memory. If you cannot fix that, keep it stopped.",
                f"Then, to promote {best.address}, giving up writes that only {master} has:",
                self.rerun_command(target=best.address, **options),
            ),
        )

    def _first_start(self, choice: Choice) -> str:
        """Say that the unreachable nodes should be started. Beside other errors, the notes have the instructions."""
        if any(self._data_loss_errors(choice)) or any(self._missing_sentinel_errors()):
            return f"First start {joined(node.address for node in self.members.silent)} (see notes)."
        return self.safe_start_advice()

    def why_silent_may_be_newer(self, master: NodeView) -> str:
        """Explain why an unreachable node may be ahead of ``master`` by more than ordinary replication lag.

        Return a phrase about ``master``, such as "has no keys", or an empty string if there is no such risk.
        """
        evidence = self.evidence
        if not self.members.silent:
            return ""
        if not holds_data(master):
            return "has no keys"
        reported = next((node for node in self.members.silent if is_reported(evidence.snapshot, node)), None)
        if reported and evidence.was_held_before(master) and not master.is_master:
            dead_s = (silence_ms(evidence.snapshot, reported.address) or 0) / 1000
            if current_or_new_hold(master).priority is not None and link_down_s(master) > dead_s + CLOCK_SLACK_S:
                return "was blocked from replicating earlier"
        covered = [node for node in evidence.loaded if holds_data(node) and evidence.covers(master, node)]
        return "has not replicated since it started" if all(map(has_had_no_link, covered)) else ""

    def _unreachable_node_errors(self, choice: Choice) -> Iterator[FailoverError]:
        # If the run is refused despite accept_loss, list this risk too: the next run would accept it silently.
        is_waived = self.request.accept_loss and not [*self._data_loss_errors(choice), *self._missing_sentinel_errors()]
        stale = [
            f"{node.address} {why}"
            for node in self._targets_to_offer(choice)
            if (why := self._why_candidate_may_be_stale(node))
        ]
        if stale and not is_waived:
            silent = joined(node.address for node in self.members.silent)
            text = f"{stale[0]}, so {silent} may be newer"
            if self._may_sentinel_promote:
                text += ". Hurry, Sentinel may promote a replica"
            yield FailoverError("loss_not_accepted", text, self._first_start(choice))

    @property
    def _may_sentinel_promote(self) -> bool:
        replicas = [node for node in self.evidence.nodes if not node.is_master and own_priority(node)]
        return bool(replicas) and self.evidence.agreed_master is None and not self._lacks_sentinel_majority

    def _plan_changed_error(self, choice: Choice) -> FailoverError | None:
        request, master = self.request, choice.master.address
        if request.approved and str(master) != request.approved[0]:
            return failure(
                "plan_changed", f"the plan was to make {request.approved[0]} the master, and now it would be {master}"
            )
        unseen = (
            node for node in choice.others if request.has_outgrown_plan(node) or not request.may_overwrite(node.address)
        )
        if request.overwrites and (more := [node.address for node in unseen if node.address in choice.lacking]):
            return failure("plan_changed", f"{joined(more)} may lose writes that the approved plan did not show")
        return None

    def _targets_to_offer(self, choice: Choice) -> list[NodeView]:
        return [choice.master] if self.request.target else targets_to_offer(self.evidence, choice)

    def _rerun_instructions(self, choice: Choice) -> list[str]:
        """Return labelled ``recover`` commands to suggest after this run has refused to promote a node.

        There is one command if one node is clearly the best, and otherwise one for each possible new master.
        """
        if self.request.target is None and any(map(is_loading, choice.contested)):
            return ["To wait for the loading nodes:", self.rerun_command()]
        if better := self._choice_without_loss(choice):
            first = self._command_to_promote(better.master, better, [better.master])
            second = self._command_to_promote(choice.master, choice, [choice.master])
            nodes = "the reachable, non-diverged nodes" if better.lacking else "the nodes that answer"
            return [f"{better.master.address} has every write of {nodes}.", *first, *second]
        offered = self._targets_to_offer(choice)
        verdict = []
        if choice.likely and not self.request.target:
            verdict.append(f"{choice.master.address} is likely the best.")
        if len(offered) > 1:
            verdict.append("Choose one; the others' data remain.")
        return [*verdict, *(step for node in offered for step in self._command_to_promote(node, choice, offered))]

    def _choice_without_loss(self, choice: Choice) -> Choice | None:
        """Return the choice of a node that has every write, if the operator's ``target`` lacks some."""
        if self.request.target is None or not any(self._data_loss_errors(choice)):
            return None
        best = choose(self.evidence, replace(self.request, target=None), given_up(self.evidence, has_target=True))
        return best if best and not best.contested else None

    def _command_to_promote(self, node: NodeView, choice: Choice, offered: Sequence[NodeView]) -> tuple[str, str]:
        options, fate = self._options_required_to_promote(node), ""
        if choice.lacking:
            is_contested = is_contested_by_evidence(self.evidence, node)
            options = {"target": node.address, "keep_diverged" if is_contested else "accept_loss": True, **options}
            fate = ", and keep the others' data" if is_contested else ", and overwrite the others' data"
        elif self.request.target or is_barred_from_promotion(self.evidence.snapshot, node) or self.members.doubtful:
            options = {"target": node.address, "keep_diverged": bool(options), **options}
        elif not options and any(self._outage_errors(choice)):
            options = {"target": node.address}
        name = f"the current master {node.address}" if node is self.evidence.agreed_master else node.address
        verb = "To stay with" if node is self.evidence.agreed_master else "To promote"
        if loss := self._what_is_given_up(node):
            label = f"{'For' if offered[1:] else verb} {name}, giving up {loss}"
            if "overwrite" in fate:
                label += fate
        else:
            label = f"For {name}" if offered[1:] else f"{verb} {name}{fate}"
        return f"{label}:", self.rerun_command(**options)

    def _what_is_given_up(self, master: NodeView) -> str:
        """Describe the data on unreachable servers that promoting ``master`` abandons; an empty string if none."""
        if self.members.silent and not is_agreed_master(self.evidence.snapshot, master):
            # With consent the refusal does not mention the gap, and the command must not hide it.
            gap = _known_gap(self.outage) if self.outage and self.request.has_consent else ""
            return f"writes that only {with_verb([node.address for node in self.members.silent], 'has', 'have')}{gap}"
        return "writes to any master promoted elsewhere" if self._lacks_sentinel_majority else ""

    def _options_required_to_promote(self, master: NodeView) -> dict[str, object]:
        """Return the ``accept_loss`` and ``min_sentinels`` options that a rerun needs to promote ``master``."""
        if self._lacks_sentinel_majority:
            return {"min_sentinels": len(self.evidence.snapshot.monitoring_sentinels), "accept_loss": True}
        return {"accept_loss": True} if self._why_candidate_may_be_stale(master) else {}

    def diverged_nodes_remedy(self, master: NodeView, kept: Sequence[Address]) -> str:
        """Return instructions to back up the diverged nodes in ``kept``, and then resync them from ``master``."""
        waivers = self._options_required_to_promote(master) if self._lacks_sentinel_majority else {}
        return Remedy(
            "Back up each of these nodes, and copy its dump file:",
            *(self.redis_cli(address, "BGSAVE") for address in kept),
            "Then, to overwrite their data and make them replicate again:",
            self.rerun_command(target=master.address, **{**waivers, "accept_loss": True}),
        )

    def cost_of_holds(self, held: Collection[Address], master: NodeView | None = None) -> FailoverError | None:
        """Return an error if keeping the ``held`` nodes from replicating blocks writes or the next failover.

        Return ``None`` if enough replicas remain. ``master`` defaults to the master that all Sentinels report.
        """
        master = master or self.evidence.agreed_master
        free = [node for node in self.evidence.nodes if node.address not in held and original_priority(node)]
        if not held:
            return None
        if master and (starved := self.too_few_replicas(master, held)):
            return starved
        # If there is no master, Sentinel promotes one node that is not held. The next failover needs a second one.
        promotable = [node for node in self.evidence.nodes if not node.is_master and own_priority(node)]
        first = master or next(iter(free or promotable), None)
        if first is None:
            # A master does not show its priority, so Sentinel may still take a held one.
            has_master = any(node.is_master for node in self.evidence.nodes)
            text = "No replica can be promoted" if has_master else "Sentinel can promote no replica that answers"
        else:
            is_alone = all(node.address == first.address for node in free)
            condition = "" if master else " if promoted"
            text = f"{first.address} has no replica to fail over to{condition}" if is_alone else ""
        return FailoverError("node_held", text, "") if text else None

    def too_few_replicas(self, master: NodeView, held: Collection[Address]) -> FailoverError | None:
        """Return an error if ``master`` has too few replicas for its ``min-replicas-to-write``, or else ``None``.

        ``held`` lists the nodes that are kept from replicating to protect their data, and so do not count.
        """
        free = [node for node in self.evidence.nodes if node.address != master.address and node.address not in held]
        count, needed = max(len(free), replication_of(master).good_replicas or 0), replicas_needed(master)
        if count >= needed:
            return None
        return failure(
            "recovery_unfinished",
            f"{master.address} refuses writes as master:"
            f" {MIN_REPLICAS} is {needed}, with {counted(count, 'usable replica')}",
            remedy=Remedy(
                f"If {master.address} stays the master, lower that setting temporarily:",
                self.redis_cli(master.address, "CONFIG", "SET", MIN_REPLICAS, count),
            ),
        )


def _known_gap(outage: Outage) -> str:
    if outage.missed_s:
        return f" (up to {outage.missed_s} s of them)"
    return f" (at least {outage.missing_bytes:,} bytes)" if outage.missing_bytes else ""
