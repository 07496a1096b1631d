# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the restarts of a rolling maintenance will do to the nodes, as their files show beforehand.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ....module_utils._host.directives import USER
from ....module_utils._host.pending_or_unsaved import PENDING, UNKNOWN, UNSAVED, is_of_user
from ....module_utils._model.no_log import is_masked
from ....module_utils._model.usage import Usage
from ..._common.results import Result
from ..file_answers import Answer, FileComparison, FileDifference
from ..kinds import Kind
from .groups import MasterGroup, Node
from .harms import (
    NO_PASSWORD,
    SETTINGS,
    Harm,
    NodeRestart,
    Values,
    advice,
    causes,
    harms_of,
    passwords_of,
    unjudged,
    unwaived,
)

BROKEN_CONFIG = "broken_config"
_ANNOUNCED = ("replica-announce-ip", "replica-announce-port")


@dataclass(frozen=True)
class Observed:
    """What the servers and their hosts have shown.

    Attributes:
        running: The key ``_running`` of topology_info.
        usage: What each master carries, by its name.
        start_faults: Address of a node -> why it would not start from its files.
    """

    groups: Sequence[MasterGroup]
    answers: Sequence[Answer]
    running: Result
    usage: Mapping[str, Usage]
    start_faults: Mapping[str, str]

    def answer_of(self, node: Node) -> Answer | None:
        return next((answer for answer in self.answers if node.address in answer.comparisons), None)

    def comparison(self, node: Node) -> FileComparison:
        answer = self.answer_of(node)
        return answer.comparisons[node.address] if answer else FileComparison()

    def values(self, address: str) -> Values:
        values: Values = self.running.get(address, {}).get("values", {})
        return values

    def values_after(self, node: Node) -> Values:
        return {**self.values(node.address), **self.comparison(node).new_values}


@dataclass(frozen=True)
class Turns:
    """The hosts whose nodes will restart, by how much of that the run can predict.

    Attributes:
        hosts: All of them.
        predictable: Those on which the nodes will start from the files as they are now.
        with_after_tasks: Those on which the user's tasks may then set a value again.
    """

    hosts: Collection[str]
    predictable: Collection[str]
    with_after_tasks: Collection[str]


@dataclass
class Forecast:
    """The harms that are ``sure`` enough to refuse, and those that are only ``possible``."""

    sure: list[Harm] = field(default_factory=list)
    possible: list[Harm] = field(default_factory=list)

    def add(self, harms: Iterable[Harm], is_sure: bool) -> None:
        (self.sure if is_sure else self.possible).extend(harms)

    @property
    def refusals(self) -> list[str]:
        return [*causes(self.sure), advice(self.sure)] if self.sure else []

    @property
    def warnings(self) -> list[str]:
        proviso = "Warning: This is not certain, so the run goes on."
        return [" ".join([proviso, *causes(self.possible)])] if self.possible else []


def forecast(seen: Observed, turns: Turns, waivers: Collection[str]) -> Forecast:
    """Return the harms that the restarts would do, apart from those that are waived."""
    found = Forecast()
    for group in seen.groups:
        for node in group.on(turns.hosts):
            restart = _predicted(seen, group, node)
            is_predictable = node.host in turns.predictable
            is_sure = is_predictable and seen.comparison(node).has_command_line
            found.add(harms_of(restart), is_sure and node.host not in turns.with_after_tasks)
            found.add(unjudged(restart), is_sure=False)
            found.add(_rejected_login(seen, group, node, turns.hosts), is_sure)
            found.add(_address_of_another(seen, group, node, turns.hosts), is_sure)
            found.add(_split_save_lines(seen, node), is_predictable)
    broken = [node for group in seen.groups for node in group.nodes if node.address in seen.start_faults]
    # The other hosts with such a file are named too, because their nodes would survive no restart either.
    is_sure = any(node.host in turns.predictable for node in broken)
    found.add((_failing_start(node, seen.start_faults[node.address]) for node in broken), is_sure)
    return Forecast(unwaived(found.sure, waivers), unwaived(found.possible, waivers))


def checks_start(kind: Kind) -> bool:
    """Return whether the files are parsed before a kind of maintenance. An upgrade may bring the version that knows a line."""
    return kind.only_restarts or kind.reboots


def touched_nodes(answers: Iterable[Answer]) -> list[str]:
    """Return the nodes whose files may have changed since their start."""
    comparisons = (row for answer in answers for row in answer.comparisons.items())
    return [address for address, seen in comparisons if not (seen.is_sentinel or seen.has_started_from_files)]


def _predicted(seen: Observed, group: MasterGroup, node: Node) -> NodeRestart:
    comparison = seen.comparison(node)
    has_edited_user = any(row.kind != UNSAVED and is_of_user(row.name) for row in comparison.differences)
    return NodeRestart(
        node.host,
        node.address,
        [row for row in comparison.differences if not _is_user_edited_elsewhere(seen, group, row)],
        before=seen.values(node.address),
        after=seen.values_after(node),
        master=seen.values(group.master),
        usage=seen.usage.get(group.name, Usage()),
        can_save_users=comparison.has_aclfile and not has_edited_user,
        has_deleted_user=bool(seen.running.get(node.address, {}).get("has_deleted_user")),
    )


def _is_user_edited_elsewhere(seen: Observed, group: MasterGroup, difference: FileDifference) -> bool:
    """Return whether a node lacks the note to tell who has changed a user, and another node knows that as an edit."""
    if not (difference.kind == UNKNOWN and is_of_user(difference.name)):
        return False
    edit = replace(difference, kind=PENDING)
    return any(edit in seen.comparison(node).differences for node in group.nodes)


def _failing_start(node: Node, fault: str) -> Harm:
    remedy = (
        "Correct each file with which a node would not start, or its template. Until then, restart none of those nodes."
    )
    return Harm(node.host, f"the node would not start: {fault}", (BROKEN_CONFIG,), remedy=remedy)


def _rejected_login(seen: Observed, group: MasterGroup, node: Node, restarted: Collection[str]) -> Iterator[Harm]:
    comparison = seen.comparison(node)
    if not comparison.new_master_login:
        return
    masters = [seen.values(group.master)]
    if node.address == group.master:
        # It restarts last, and then follows one of its replicas.
        heirs = (other for other in group.nodes if other is not node)
        masters = [_values_at_the_end(seen, heir, restarted) for heir in heirs]
    if not (masters and all(_rejects(master, **comparison.new_master_login) for master in masters)):
        return
    kinds = {row.kind for row in comparison.differences if row.name in ("masterauth", "masteruser")}
    remedy = "Put the masterauth and masteruser that the node runs into its redis.conf, or into its template."
    if kinds != {UNSAVED}:
        remedy = (
            "Put the old masterauth back. A rolling restart cannot change the password: see "
            "docs/guides/configuration.md#change-the-password."
        )
    cause = "a restart would cut the node off, because its master would not accept the masterauth in its files"
    yield Harm(node.host, cause, (BROKEN_CONFIG,), remedy=remedy)


def _values_at_the_end(seen: Observed, node: Node, restarted: Collection[str]) -> Values:
    return seen.values_after(node) if node.host in restarted else seen.values(node.address)


def _rejects(master: Values, user: str, password: str) -> bool:
    """Return whether a master is known to reject a replica's login. Without a password, a replica sends no ``AUTH``."""
    has_password = password != NO_PASSWORD
    name = user if user and has_password else "default"
    login = master.get(USER + name, "")
    accepts_certificates = master.get("tls-auth-clients-user", "off") != "off"
    if f"{USER}default" not in master or is_masked(login) or (accepts_certificates and not has_password):
        return False
    accepted = passwords_of(login)
    if NO_PASSWORD in accepted:
        # AUTH with a password alone is an error where the user default has none.
        return has_password and not user
    return password not in accepted


def _address_of_another(seen: Observed, group: MasterGroup, node: Node, restarted: Collection[str]) -> Iterator[Harm]:
    if not any(name in seen.comparison(node).new_values for name in _ANNOUNCED):
        return
    announced = _announced(seen, node, seen.values_after(node))
    if announced == _announced(seen, node, {}):
        return
    for other in (other for other in group.nodes if other is not node and other.address in seen.running):
        if announced in (
            _announced(seen, other, {}),
            _announced(seen, other, _values_at_the_end(seen, other, restarted)),
        ):
            cause = f"the node would announce the same address and port as {other.address}, and be taken for that one"
            remedy = "Give each node its own replica-announce-ip and replica-announce-port."
            yield Harm(node.host, cause, (BROKEN_CONFIG,), remedy=remedy)
            return


def _announced(seen: Observed, node: Node, values: Values) -> tuple[str, str]:
    """Return the host and port at which a master would list a node that has these ``values``."""
    host, port = (values.get(name, "") for name in _ANNOUNCED)
    own_port = node.address.rpartition(":")[2]
    return host or seen.running[node.address].get("host", ""), own_port if port in ("", "0") else port


def _split_save_lines(seen: Observed, node: Node) -> Iterator[Harm]:
    """Yield a harm if a restart would keep only the last ``save`` line, and the run may not join the lines."""
    answer, save_line = seen.answer_of(node), seen.comparison(node).save_line
    if answer and save_line and not answer.may_replace(node.config_file):
        cause = f"the node would keep only the last of the save lines in {node.config_file}, which follow an include"
        remedy = f"The run may not write that file, so replace those lines with this one: '{save_line}'."
        yield Harm(node.host, cause, (SETTINGS, "persistence"), remedy=remedy)
