# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a recovery objects to, and the commands that lead on from there. Every objection is named at once, because one option may waive several.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass

from .._checks.access import FORGET
from .._checks.node_state import has_only_its_files, is_loading
from .._checks.result import joined
from .._model.address import Address
from .._model.command_line import Remedy, Shell
from .._model.errors import FailoverError, failure
from .._model.hold import PLACEHOLDER_AUTH, Hold, is_kept
from .._model.identity import holds_data
from .._model.request import command
from .._model.snapshot import NodeView
from .choice import Choice, RecoverRequest, candidates, is_barred
from .evidence import Evidence
from .history import replication_of
from .members import Members, is_established, is_reported
from .plan import is_needed
from .settings import MIN_REPLICAS, own_hold, replicas_needed

_CLI_OPTIONS = {"--user": "redis_username"}
_CLI_TLS_OPTIONS = {"--cacert": "ca_certs", "--cert": "client_cert_file", "--key": "client_key_file"}


def held_start(sibling: NodeView) -> str:
    """The lines with which a node that logs in like this one starts held."""
    user = f"`masteruser {Hold(own_hold(sibling).user).marker}`"
    return f"{user} and, if it has no masterauth, `masterauth {PLACEHOLDER_AUTH}`"


@dataclass(frozen=True)
class Advice:
    """The objections and commands for one state of a deployment. ``reach`` gives the address at which this host reaches a node."""

    evidence: Evidence
    members: Members
    request: RecoverRequest
    sentinels: Sequence[Address]
    reach: Callable[[Address], Address]
    rewrite_config: bool

    def redis_cli(self, address: Address, *words: object) -> Shell:
        """The command that sends something to a node as this run would. It takes the password from ``REDIS_PASSWORD``, and fails without."""
        given, reached = self.evidence.snapshot.connection, self.reach(address)
        names = {**_CLI_OPTIONS, **(_CLI_TLS_OPTIONS if "tls" in given else {})}
        options = [word for flag, name in names.items() if name in given for word in (flag, given[name])]
        if "tls" in given:
            options += ["--tls", "--insecure"] if "validate_certs" in given else ["--tls"]
        login = 'REDISCLI_AUTH="${REDIS_PASSWORD:?}" ' if "redis_password" in given else ""
        return Shell(login + Shell(["redis-cli", "-h", reached.host, "-p", reached.port, *options, *words]).line)

    def rerun(self, **more: object) -> str:
        """The command of this run, without what it has chosen or waived."""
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

    def refusal(self, choice: Choice) -> FailoverError | None:
        """All objections to a choice as one error, which has the code of the first. ``None`` if there is none."""
        found = [*self._about_strangers(), *self._about_data(choice)]
        if found or is_needed(self.evidence.snapshot, choice, self.request):
            found += [*self._about_sentinels(), *self._about_silent_nodes(choice)]
        if not found:
            return self._unapproved(choice)
        remedy = Remedy(*(error.remedy for error in found), *self._ways_on(choice))
        return failure(found[0].code, ". Also, ".join(error.message for error in found), remedy=remedy)

    def _about_strangers(self) -> Iterator[FailoverError]:
        if self.members.doubtful and not self.request.keep_diverged:
            yield failure(
                "foreign_node",
                f"{joined(self.members.doubtful)} is a master with a different replication history from the working master",
                remedy=f"If it belongs to another deployment, {FORGET} at once, and end its hold by hand (docs/recover.md).",
            )

    def _about_data(self, choice: Choice) -> Iterator[FailoverError]:
        request, master = self.request, choice.master.address
        reasons = "; ".join(f"{node.address} {choice.lacking[node.address]}" for node in choice.contested)
        if request.target is None and reasons:
            verdict = (
                f"{master} is likely the best: {choice.likely}" if choice.likely else "Nothing shows which is the best"
            )
            waits = any(map(is_loading, choice.contested))
            remedy = Remedy("To wait for the nodes that load:", self.rerun()) if waits else "Choose the master."
            yield failure("target_needed", f"no node is known to have every write: {reasons}. {verdict}", remedy=remedy)
        elif request.target is None and is_barred(self.evidence.snapshot, choice.master):
            why = "was kept beside another master" if is_kept(choice.master) else "has replica-priority 0"
            text = f"{master} has the newest data that can be read, but {why}"
            yield failure("target_needed", text, remedy="Name it as the target, and move the master later.")
        elif reasons and not (request.accept_loss or request.keep_diverged):
            text = f"with {master} as the master, data would be overwritten: {reasons}"
            yield failure("loss_not_accepted", text, remedy="Choose another target, or say what becomes of these data.")

    @property
    def _is_minority(self) -> bool:
        snapshot = self.evidence.snapshot
        return len(snapshot.monitoring_sentinels) <= len(snapshot.present_sentinels) // 2

    def _about_sentinels(self) -> Iterator[FailoverError]:
        snapshot, wanted = self.evidence.snapshot, self.request.min_sentinels
        count = f"{len(snapshot.monitoring_sentinels)} of {len(snapshot.present_sentinels)} Sentinels answer"
        if wanted is not None and len(snapshot.monitoring_sentinels) < wanted:
            yield failure(
                "sentinels_missing",
                f"{count}, and min_sentinels is {wanted}",
                remedy="Make the others answer, or lower min_sentinels.",
            )
        if self._is_minority and not (wanted and self.request.accept_loss):
            yield failure(
                "sentinels_missing",
                f"only {count}, so the others may have a master that takes writes",
                remedy="Make sure that the other Sentinels are down and not just cut off.",
            )

    def _why_stale(self, master: NodeView) -> str:
        """:meth:`why_silent_may_be_newer`, unless that node is the master already."""
        return "" if is_established(self.evidence.snapshot, master) else self.why_silent_may_be_newer(master)

    def safe_start(self) -> str:
        """How to start the silent nodes so that nothing overwrites them. Empty if there are none, or no node shows how they log in."""
        if not (self.members.silent and self.evidence.nodes):
            return ""
        silent = joined(node.address for node in self.members.silent)
        return (
            f"To start {silent} without losing newer data there, first append {held_start(self.evidence.nodes[0])}"
            " to the configuration file. Then rerun."
        )

    def why_silent_may_be_newer(self, master: NodeView) -> str:
        """Why a silent node may have far more than this one, and not just the last moments."""
        evidence = self.evidence
        if not self.members.silent:
            return ""
        if not holds_data(master):
            return "has no keys"
        is_master_silent = any(is_reported(evidence.snapshot, node) for node in self.members.silent)
        if is_master_silent and own_hold(master).priority is not None:
            return "was held while the master went on"
        covered = [node for node in evidence.loaded if holds_data(node) and evidence.covers(master, node)]
        return "has had no link to a master since it started" if all(map(has_only_its_files, covered)) else ""

    def _about_silent_nodes(self, choice: Choice) -> Iterator[FailoverError]:
        # An accept_loss that has not let the run pass yet must not hide what else it will waive.
        is_waived = self.request.accept_loss and not [*self._about_data(choice), *self._about_sentinels()]
        stale = [f"{node.address} {why}" for node in self._offered(choice) if (why := self._why_stale(node))]
        if stale and not is_waived:
            silent = joined(node.address for node in self.members.silent)
            yield failure(
                "loss_not_accepted",
                f"{'; '.join(stale)}, and newer data may be on {silent}, from which there is no answer",
                remedy=f"{self.safe_start()} Otherwise accept_loss gives up their writes.",
            )

    def _unapproved(self, choice: Choice) -> FailoverError | None:
        request, master = self.request, choice.master.address
        if request.approved and str(master) != request.approved[0]:
            return failure(
                "plan_changed", f"the plan was to make {request.approved[0]} the master, and now it would be {master}"
            )
        if request.overwrites and (
            more := [address for address in choice.lacking if not request.may_overwrite(address)]
        ):
            return failure(
                "plan_changed", f"the data of {joined(more)} would be overwritten, which the plan did not show"
            )
        return None

    def _offered(self, choice: Choice) -> list[NodeView]:
        """The target or the proved node. Otherwise all candidates, and first the one that is likely the best."""
        if not choice.contested or self.request.target is not None:
            return [choice.master]
        return sorted(candidates(self.evidence), key=lambda node: not (choice.likely and node is choice.master))

    def _ways_on(self, choice: Choice) -> list[str]:
        master, offered = choice.master, self._offered(choice)
        if not choice.lacking:
            is_named = self.request.target or is_barred(self.evidence.snapshot, master) or self.members.doubtful
            named = {"target": master.address, "keep_diverged": bool(self._waivers(master))} if is_named else {}
            return [f"To go on with {master.address}:", self.rerun(**named, **self._waivers(master))]
        keeping = [self.rerun(target=node.address, keep_diverged=True, **self._waivers(node)) for node in offered]
        which = "One of these" if len(offered) > 1 else "This"
        return [
            f"{which} makes its target the master, while nodes with other writes stay held and readable:",
            *keeping,
            "With accept_loss=true in place of keep_diverged they are overwritten.",
            self.saving([node.address for node in self.evidence.loaded if holds_data(node)]),
        ]

    def _waivers(self, master: NodeView) -> dict[str, object]:
        if self._is_minority:
            return {"min_sentinels": len(self.evidence.snapshot.monitoring_sentinels), "accept_loss": True}
        return {"accept_loss": True} if self._why_stale(master) else {}

    def saving(self, addresses: Collection[Address]) -> str:
        commands = [self.redis_cli(address, "BGSAVE") for address in addresses]
        return Remedy("Before that, save their data, and copy the dump files:", *commands) if commands else ""

    def about_kept(self, master: NodeView, kept: Sequence[Address]) -> str:
        """Both ways on for nodes that are kept beside the master."""
        waivers = self._waivers(master) if self._is_minority else {}
        return Remedy(
            "To make a held node the master instead:",
            *(self.rerun(target=address, keep_diverged=True, **waivers) for address in kept),
            f"To overwrite {joined(kept)}, which ends the hold:",
            self.rerun(target=master.address, **{**waivers, "accept_loss": True}),
            self.saving(kept),
        )

    def too_few_replicas(self, master: NodeView, held: Collection[Address]) -> FailoverError | None:
        """The error for a master that refuses writes even when every node that is not held follows it."""
        free = [node for node in self.evidence.nodes if node.address != master.address and node.address not in held]
        count, needed = max(len(free), replication_of(master).good_replicas or 0), replicas_needed(master)
        if count >= needed:
            return None
        return failure(
            "recovery_unfinished",
            f"{master.address} refuses writes as the master: {MIN_REPLICAS} is {needed}, and {count} replicas answer and are not held",
            remedy=Remedy(
                f"To take writes now, lower {MIN_REPLICAS}, and set it to {needed} again later:",
                self.redis_cli(master.address, "CONFIG", "SET", MIN_REPLICAS, count),
            ),
        )
