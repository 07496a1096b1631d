# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The state file of rolling maintenance: which hosts are done, and where the masters were.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import ipaddress
import json
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from typing import Any

from ....module_utils._model.abridged import abridged
from ....module_utils._model.formats import STATE_FORMAT, FormatError, require_format
from ..._common.host_match import LookUp, host_of, host_part, resolved_hosts
from ..._common.results import Result
from ..._records.move import Move, read_move
from ..._records.parser import parse
from ..file_answers import Answer, FileDifference
from .groups import MasterGroup, RefusalError
from .look import Look
from .losses import Stock
from .servers import Outcome

UNREADABLE = "unreadable"
"""The placeholder that the roles pass as the content of a state file that exists but cannot be read."""
_KEYS: Mapping[str, tuple[type, str]] = {
    "maintenance": (str, "a text"),
    "hosts": (list, "a list of hosts"),
    "done": (list, "a list of hosts"),
    "masters": (dict, "an object with host:port for each master"),
    "began_at": (str, "a time as text"),
    "ended_at": (str, 'a time as text, or ""'),
}
_ROW_KEYS = {
    "moves": {"name", "outcome"},
    "visits": {"hosts", "outcome"},
    "pending": {"name", "old_master"},
    "servers": {"address", "host"},
}
_REMEDY = "Finish that maintenance, name another state file, or remove this one."


class StateFileError(RefusalError):
    """The state file stands in the way of the run."""


def explain(refusal: RefusalError, state_path: str) -> str:
    """Return the message of a refusal, with the path of the state file if it is about that file."""
    is_named = isinstance(refusal, StateFileError) and state_path
    return f"{refusal} The state file is {state_path}." if is_named else str(refusal)


@dataclass(frozen=True)
class Record:
    """The progress of a rolling maintenance, as stored in the state file.

    The maintenance as a whole:
        maintenance: What is done on each host, as ``rolling_maintenance_tasks`` said.
        hosts: The hosts to maintain.
        done: The hosts that are done.
        masters: Where each master was when the maintenance began: name -> ``host:port``.
        began_at: When the maintenance began, in UTC.
        ended_at: When all was done, in UTC; empty until then. The masters have been given back by then, if that was
            asked for.

    Where a stopped run resumes:
        moves: What became of each master that was to leave a host.
        visits: For each time that hosts were taken away: ``hosts``, ``outcome``, ``began_at``, ``ended_at``, and any
            ``second_masters``, the copies of their data as ``dumps``, ``unwatched`` nodes, ``lost_masters``,
            ``restarted_masters``, and the servers on other hosts that were ``restarted_elsewhere``.
        in_hand: The hosts that were begun and are not done.
        is_drained: Whether every master has left the hosts in ``in_hand``, so that their servers may be stopped.
        pending: The switchovers that were recorded as begun, and whose results are not known yet.
        sentinels: Every Sentinel. The one that the operator has named may be stopped when a run resumes.
        asked_sentinels: Those that the operator has named.
        is_open: Whether the last report of the maintenance is still to be written.

    Which hosts are due:
        checksums: The checksums of the servers' units, or of each host's maintenance, at the last plan.
        skipped: The further hosts that were asked for, but that the plan has found up to date.
        left_out: The further hosts that were asked for, but that ``--limit`` leaves out.
        digests: Host -> a salt and a slow hash of the variables of its own tasks, at the last plan.

    The replicas that cannot take over:
        cordoned: The hosts that the run cordoned when it stopped, because their replicas could not take over.
        blocked_before: The replicas that could not take over before the maintenance touched their hosts.

    What the hosts have shown of their servers:
        servers: Whether each server on the hosts that were begun has been restarted, and its versions.
        units: Address of a server -> its own unit of systemd, or its container. A server that is stopped no longer shows that.
        owners: Address of a server -> the package of its program. ``config_files`` has its file.
        old_images: Address of a server in a container -> its image before the maintenance. ``images`` has that after it.
        packages: Host -> the version of each package before the upgrade. ``installed`` has those after it.
        saving: Address of a node -> whether it could write to its ``dir`` and ``rewrite`` its file before its maintenance.
            Release 2.0.0 also noted ``appendonly`` and ``save`` here.
        mounts: Address of a node in a container -> the fields of its ``Mount``, which a stopped container does not show.
        dependents: Host -> the units that its unfinished restart may have stopped together with its servers.

    What the restarts change:
        before: What the servers on the hosts in ``in_hand`` could do before the first attempt at those hosts.
        differences: Address of a node on those hosts -> what its restart changes. Address of a Sentinel -> its pending edits.
        erased: Address of a Sentinel -> the directives whose edits were gone from its file before its restart.
        settings: Address of a node -> each setting that the maintenance has changed, ``before`` and ``after``.

    What the run could not see:
        refused_questions: The commands that a server has refused to the run, and of which the run has told.
        has_unsure_roles: Whether a node may have restarted as a second master without the run seeing it.
        down_servers: The servers that did not answer a run which found no host to maintain.
    """

    # The maintenance as a whole.
    maintenance: str = ""
    hosts: tuple[str, ...] = ()
    done: tuple[str, ...] = ()
    masters: Mapping[str, str] = field(default_factory=dict)
    began_at: str = ""
    ended_at: str = ""

    # Where a stopped run resumes.
    moves: tuple[Move, ...] = ()
    visits: tuple[Result, ...] = ()
    in_hand: tuple[str, ...] = ()
    is_drained: bool = False
    pending: tuple[Move, ...] = ()
    sentinels: tuple[str, ...] = ()
    asked_sentinels: tuple[str, ...] = ()
    is_open: bool = False

    # Which hosts are due.
    checksums: Mapping[str, str] = field(default_factory=dict)
    skipped: tuple[str, ...] = ()
    left_out: tuple[str, ...] = ()
    digests: Mapping[str, str] = field(default_factory=dict)

    # The replicas that cannot take over.
    cordoned: tuple[str, ...] = ()
    blocked_before: tuple[str, ...] = ()

    # What the hosts have shown of their servers.
    servers: tuple[Outcome, ...] = ()
    units: Mapping[str, str] = field(default_factory=dict)
    owners: Mapping[str, str] = field(default_factory=dict)
    config_files: Mapping[str, str] = field(default_factory=dict)
    old_images: Mapping[str, str] = field(default_factory=dict)
    images: Mapping[str, str] = field(default_factory=dict)
    packages: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    installed: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    saving: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    mounts: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    dependents: Mapping[str, tuple[str, ...]] = field(default_factory=dict)

    # What the restarts change.
    before: Stock = field(default_factory=Stock)
    differences: Mapping[str, tuple[FileDifference, ...]] = field(default_factory=dict)
    erased: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    settings: Mapping[str, Result] = field(default_factory=dict)

    # What the run could not see.
    refused_questions: tuple[str, ...] = ()
    has_unsure_roles: bool = False
    down_servers: tuple[str, ...] = ()

    def as_result(self) -> dict[str, Any]:
        """Return the content of the state file. It leaves out the optional keys that are empty."""
        values = {attribute.name: _as_json(getattr(self, attribute.name)) for attribute in fields(self)}
        return {"format": STATE_FORMAT, **{key: value for key, value in values.items() if value or key in _KEYS}}

    @property
    def hosts_are_done(self) -> bool:
        return set(self.hosts) <= set(self.done)

    @property
    def begun(self) -> list[str]:
        """Return the hosts that a run has touched."""
        return [*self.in_hand, *(host for visit in self.visits for host in visit["hosts"])]

    @property
    def addresses(self) -> set[str]:
        """Return the server addresses that identify the deployment to which this state belongs.

        Sentinel names given by the operator, such as ``localhost``, are left out, because they could fit any
        deployment.
        """
        sentinels = (
            sentinel for sentinel in self.sentinels if sentinel not in self.asked_sentinels or _is_remote_ip(sentinel)
        )
        return {*self.masters.values(), *(move.new_master for move in self.moves if move.new_master), *sentinels}

    @property
    def worked_on_at(self) -> str:
        """Return when work on the most recent hosts ended, or else when the rolling maintenance began."""
        return str(self.visits[-1].get("ended_at") or self.began_at) if self.visits else self.began_at


def read_record(state: object) -> Record:
    """Read the state file. An empty text means that nothing was done yet.

    Args:
        state: The text of the file. Ansible up to 2.18 turns a text that looks like a dictionary into one.

    Raises:
        RefusalError: The file could not be read, the text is not that of a state file, or a later release has written
            it.
    """
    text = json.dumps(state) if isinstance(state, Mapping) else str(state or "").lstrip("\ufeff")
    if not text.strip():
        return Record()
    if text == UNREADABLE:
        raise StateFileError(
            "The state file exists and cannot be read, so the finished hosts are not known. "
            "Run as the user who owns it, or name another file."
        )
    found = _parsed(text)
    try:
        require_format(found, STATE_FORMAT)
    except FormatError as error:
        raise StateFileError(f"The state file {error}.") from error
    _require_keys(found)
    return parse(
        Record,
        found,
        maintenance=found["maintenance"].strip(),
        masters={name: address.strip() for name, address in found["masters"].items()},
        **{key: found[key].strip() for key in ("began_at", "ended_at")},
        **{key: tuple(host.strip() for host in found[key]) for key in ("hosts", "done")},
        **{key: tuple(map(read_move, found.get(key, ()))) for key in ("moves", "pending")},
    )


def _as_json(value: Any) -> Any:
    if isinstance(value, Stock):
        return {key: part for key, part in vars(value).items() if part}
    if isinstance(value, tuple):
        return list(map(_as_json, value))
    if isinstance(value, Mapping):
        return {key: _as_json(part) for key, part in value.items()}
    if isinstance(value, Move):
        return value.as_result()
    if isinstance(value, (Outcome, FileDifference)):
        return asdict(value)
    return value


def _invalid_state_error(cause: str) -> StateFileError:
    return StateFileError(
        f"The state file was not written by this role, or was changed since: {cause}. "
        "Fix it, name another one, or remove it."
    )


def _parsed(text: str) -> dict[str, Any]:
    try:
        found = json.loads(text)
    except (ValueError, RecursionError) as error:
        raise _invalid_state_error(f"it is not valid JSON ({error})") from error
    if not isinstance(found, dict):
        raise _invalid_state_error("it is not a JSON object")
    return found


def _require_keys(found: Mapping[str, Any]) -> None:
    """Raise ``RefusalError`` if a required key of the state file is missing, or it or a list has the wrong type.

    For example, ``"done": "redis-a"`` would be read letter by letter, and redis-a would be maintained again.
    """
    for key, (kind, form) in _KEYS.items():
        if key not in found:
            raise _invalid_state_error(f"it has no key {key}")
        value = found[key]
        parts = value.values() if isinstance(value, dict) else value
        if not isinstance(value, kind) or not all(isinstance(part, str) for part in parts):
            raise _invalid_state_error(f"{key} is not {form}")
    for key in (attribute.name for attribute in fields(Record) if attribute.default == ()):
        rows, needed = found.get(key, []), _ROW_KEYS.get(key, set())
        kind, form = (dict, f"objects with {' and '.join(sorted(needed))}") if needed else (str, "strings")
        if not isinstance(rows, list) or not all(isinstance(row, kind) and needed.issubset(row) for row in rows):
            raise _invalid_state_error(f"{key} is not a list of {form}")


def resume_or_begin(
    record: Record, maintenance: str, wanted: Sequence[str], groups: Sequence[MasterGroup], now: str, give_back: bool
) -> Record:
    """Return the stored state ``record`` if its maintenance is unfinished, or else the state for a new maintenance.

    ``maintenance`` names the work to do on the ``wanted`` hosts, such as ``restart``. Once all hosts are done, a
    maintenance is unfinished only if its report, or the failback that ``give_back`` asks for, is outstanding.

    Raises:
        RefusalError: The unfinished maintenance is about other hosts, or does something else on them.
    """
    away = any(record.masters.get(group.name, group.master) != group.master for group in groups)
    is_same = record.maintenance == maintenance and {*record.hosts, *record.skipped, *record.left_out} == set(wanted)
    is_over = record.hosts_are_done and not (give_back and away) and not (record.is_open and is_same)
    if not record.began_at or record.ended_at or is_over:
        masters = {group.name: group.master for group in groups if group.master}
        return Record(maintenance, tuple(wanted), (), masters, now)
    if not is_same:
        hint = " To resume it with the new list of hosts, set rolling_resume_with_new_hosts=true."
        raise StateFileError(
            f"rolling_state_file belongs to a maintenance of {', '.join(record.hosts)} that was begun at "
            f"{record.began_at} "
            f"with rolling_maintenance_tasks={record.maintenance} and is not done. {_REMEDY}"
            + (hint if record.maintenance == maintenance else "")
        )
    return record


def with_changed_hosts(record: Record, wanted: Sequence[str], inventory: Sequence[str]) -> Record:
    """Return the state of an unfinished maintenance with ``wanted`` as the hosts still to do, even those done before.

    A host whose maintenance was begun stays on the list, because its servers may still be stopped or marked to avoid
    promotion.

    Raises:
        RefusalError: Such a host is no longer in the inventory.
    """
    if unknown := [host for host in record.in_hand if host not in inventory]:
        verb, pronoun = ("is", "it") if len(unknown) == 1 else ("are", "them")
        raise StateFileError(
            f"The last run stopped at {', '.join(unknown)}, which {verb} no longer in the inventory. "
            f"Add {pronoun} again, or remove rolling_state_file to start over."
        )
    done = tuple(host for host in record.done if host in inventory and host not in wanted)
    hosts = tuple(dict.fromkeys([*done, *record.in_hand, *wanted]))
    return replace(record, hosts=hosts, done=done, skipped=(), left_out=())


def without_refusals(record: Record) -> Record:
    """Return the maintenance state without the switchovers that earlier runs refused or never started.

    Those runs have already reported them, and the current run tries them again.
    """
    moves = (move for move in record.moves if move.changed or move.outcome not in ("refused", "not_begun"))
    return replace(record, moves=tuple(moves))


def refuse_other_deployment(record: Record, groups: Sequence[MasterGroup], hosts: Mapping[str, Iterable[str]]) -> None:
    """Refuse a state file (``record``) that shares no server with the deployment described by ``groups``.

    Host names alone prove nothing, because two inventories may use the same names. Stopped servers and old masters
    still match, because Sentinel keeps listing them. So does a server that has changed to another address of its
    inventory host in ``hosts``.

    Raises:
        RefusalError: The record is about another deployment.
    """

    def places(addresses: Iterable[str]) -> set[tuple[str, str]]:
        return {(host_of(address, hosts) or host_part(address), address.rpartition(":")[2]) for address in addresses}

    found = [node.address for group in groups for node in group.nodes]
    found += [sentinel.address for group in groups for sentinel in group.sentinels]
    if record.addresses and places(record.addresses).isdisjoint(places(found)):
        raise StateFileError(
            "rolling_state_file may belong to another deployment: the Sentinels list none of its servers "
            f"({abridged(sorted(record.addresses))}). That maintenance was begun at {record.began_at} and is not done. "
            f"{_REMEDY}"
        )


def with_checksums(record: Record, checksums: Mapping[str, str]) -> Record:
    """Return the state with new config checksums. A host whose checksum has changed no longer counts as done."""
    changed = {key for key, checksum in checksums.items() if record.checksums.get(key, checksum) != checksum}
    done = tuple(host for host in record.done if not any(key.startswith(f"{host}:/") for key in changed))
    return replace(record, done=done, checksums={**record.checksums, **checksums})


def with_looks(record: Record, looks: Mapping[str, Look]) -> Record:
    """Return the state with what the hosts show now, and may no longer show when a stopped run resumes."""
    servers = [(look, server) for look in looks.values() for server in look.servers]
    kept = {host: record.packages.get(host, {}) for host in record.begun}
    versions = {host: {**look.facts.installed, **kept.get(host, {})} for host, look in looks.items()}
    return replace(
        record,
        units={**record.units, **{server.address: unit for look, server in servers if (unit := look.own_unit(server))}},
        owners={
            **record.owners,
            **{server.address: name for look, server in servers if (name := look.package_of(server))},
        },
        config_files={
            **record.config_files,
            **{server.address: file for look, server in servers if (file := look.file_of(server))},
        },
        old_images={
            **{server: image for look in looks.values() for server, image in look.images.items()},
            **record.old_images,
        },
        packages={**record.packages, **{host: of_host for host, of_host in versions.items() if of_host}},
    )


def with_differences(record: Record, answers: Iterable[Answer], hosts: Collection[str]) -> Record:
    """Return the state with the differences of the nodes on ``hosts``, and the pending edits of all Sentinels.

    What was noted earlier stays once a restart or a switchover may have erased it. A Sentinel also saves its file
    for other reasons, such as a new address of another one, so its edits stay from the plan to the turn of its host.
    """
    found = dict(record.differences)
    for host, server, comparison in (
        (answer.item.host, *row) for answer in answers for row in answer.comparisons.items()
    ):
        may_have_saved = bool(record.moves or record.pending) or host in hosts
        may_be_erased = may_have_saved if comparison.is_sentinel else host in record.in_hand
        new = [difference for difference in comparison.differences if comparison.is_sentinel or host in hosts]
        found[server] = tuple(
            {
                difference.name: difference for difference in (*(found.get(server, ()) if may_be_erased else ()), *new)
            }.values()
        )
    return replace(record, differences={server: differences for server, differences in found.items() if differences})


def finish(record: Record, done: Iterable[str]) -> Record:
    """Return the state with these hosts marked as done, and no host in progress."""
    done = tuple(dict.fromkeys([*record.done, *done]))
    return replace(record, done=done, in_hand=(), is_drained=False, before=Stock())


def end(state: object, now: str, has_failed: bool = False) -> dict[str, Any]:
    """Return the content of the state file at the end of the run.

    The maintenance is marked as finished only if all hosts are done.

    Args:
        state: The state file, as ``read_record`` takes it.
        now: The time, in UTC.
        has_failed: Whether the masters could not be moved back. Then the next run with ``rolling_give_back`` does that,
            and maintains no host.
    """
    record = read_record(state)
    if record.hosts_are_done:
        record = replace(record, ended_at="" if has_failed else now, is_open=False)
    return record.as_result()


def stored_sentinels(
    state: object, asked: Sequence[str], hosts: Mapping[str, Sequence[str]], look_up: LookUp
) -> list[str]:
    """Return the Sentinels in the state file if this run resumes an unfinished host; otherwise an empty list.

    ``asked``, the Sentinels given to this run, must equal those given to the interrupted run. A name such as localhost
    could still mean another deployment. So ``asked`` must also include a remote IP address, or a server in the state
    file must be on one of the inventory's ``hosts``, if need be by DNS.
    """
    try:
        record = read_record(state)
    except RefusalError:
        return []
    if not record.in_hand or tuple(asked) != record.asked_sentinels:
        return []
    is_ours = any(map(_is_remote_ip, asked)) or any(host_of(address, hosts) for address in record.addresses)
    maintained = {host: hosts[host] for host in record.hosts if host in hosts}
    return list(record.sentinels) if is_ours or resolved_hosts(maintained, record.addresses, look_up) else []


def _is_remote_ip(address: str) -> bool:
    try:
        return not ipaddress.ip_address(host_part(address)).is_loopback
    except ValueError:
        return False
