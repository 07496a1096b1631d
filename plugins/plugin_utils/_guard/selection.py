# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Groups the hosts of ``--limit`` by deployment, and chooses the host whose variables a playbook uses.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils._model.abridged import abridged

OFFLINE_PLAYBOOKS = ("history", "fleet_report")
"""The playbooks that only read files, and contact no server."""
SELECTION = "__redis_ha_selection"
"""The variable in which a playbook's first play registers how it resolved ``--limit``.

``limit`` lists the matched hosts, and ``chosen`` maps each host on which the playbook runs to its :class:`Selection`.
With ``is_idle``, the limit has none of the hosts to maintain, and the later plays run nowhere.
"""


@dataclass(frozen=True)
class SelectedHost:
    """A host matched by ``--limit``, with the Sentinels and the master name from its variables.

    Attributes:
        sentinels: Sorted, with groups replaced by their hosts. Empty if no variable names any.
        is_sentinel: Whether the host is among these Sentinels.
        defines: Whether it has these Sentinels from its own variables, or from a group that is selected as a whole.
        option_count: How many of the collection's variables it has.
        is_overridden: Whether the inventory gives it other Sentinels than ``-e`` does. Its passwords are then for
            those.
    """

    name: str
    sentinels: tuple[str, ...] = ()
    master_name: str = ""
    is_sentinel: bool = False
    defines: bool = False
    option_count: int = 0
    is_overridden: bool = False


@dataclass(frozen=True)
class Selection:
    """The hosts of ``--limit`` whose variables point to the same deployment.

    Attributes:
        hosts: The first is the one whose variables are used.
        is_proven: Whether the inventory shows that one of them belongs to the deployment. Otherwise the Sentinels are
            asked.
        rivals: The first host of each other deployment in the limit.
    """

    hosts: list[str]
    master_name: str
    is_proven: bool
    rivals: list[str]


def selection_in(task_vars: Mapping[str, Any]) -> Selection | None:
    """Return the deployment for which this task's host was chosen from ``--limit``, or ``None`` if it was not."""
    fields = task_vars.get(SELECTION, {}).get("chosen", {}).get(task_vars.get("inventory_hostname"))
    return Selection(**fields) if fields else None


def select(hosts: Sequence[SelectedHost], failed: Collection[str] = ()) -> list[Selection]:
    """Group the hosts by their Sentinels and master name.

    A host that lacks either does not count as a separate deployment. The ``failed`` hosts can run no task, so they
    come last.
    """
    deployments: dict[tuple[tuple[str, ...], str], list[SelectedHost]] = {}
    master_names = {host.sentinels: host.master_name for host in hosts if host.master_name}
    for host in [host for host in hosts if host.sentinels] or hosts:
        deployments.setdefault((host.sentinels, host.master_name or master_names.get(host.sentinels, "")), []).append(
            host
        )
    ranked = [sorted(members, key=_play_host_sort_key, reverse=True) for members in deployments.values()]
    for members in ranked:
        members.sort(key=lambda host: host.name in failed)
    return [
        Selection(
            hosts=[host.name for host in members],
            master_name=members[0].master_name,
            is_proven=any(host.is_sentinel or host.defines for host in members),
            rivals=[others[0].name for others in ranked if others is not members],
        )
        for members in ranked
    ]


def _play_host_sort_key(host: SelectedHost) -> tuple[bool, bool, bool, int, bool]:
    """Return the sort key for choosing whose variables to use among the hosts of ``--limit``; the highest wins.

    A host with more of the collection's variables beats a Sentinel host, because passwords are often set only for data
    nodes.
    """
    return not host.is_overridden, bool(host.master_name), host.defines, host.option_count, host.is_sentinel


def several_deployments(selection: Selection) -> str:
    """Return the error message for a ``--limit`` that spans several deployments."""
    return (
        "No server was contacted: --limit seems to select several deployments. "
        f"{abridged([selection.hosts[0], *selection.rivals])} differ in their Sentinels or in master_name. Limit the "
        "run to the hosts of one deployment, or use the playbook redis_ha.sentinel.fleet."
    )


def foreign_deployment(selection: Selection, servers: Sequence[str]) -> str:
    """Return the error message for ``--limit`` hosts that are not in the deployment which their variables point to."""
    return (
        f"Nothing was changed: no host of --limit ({abridged(selection.hosts)}) matches a node or Sentinel of the "
        f"deployment on {abridged(servers)}. Set redis_ha_sentinels in the group_vars of the selected hosts. If they "
        "do belong to that deployment, set redis_ha_address on each to the address that Sentinel shows."
    )


def unverified(selection: Selection, cause: str) -> str:
    """Return the error for a ``--limit`` that could not be checked, because the query to the Sentinels failed."""
    return (
        f"Nothing was changed: the Sentinels could not confirm that a host of --limit ({abridged(selection.hosts)}) "
        f"belongs to their deployment. {cause} No confirmation is needed if --limit names the whole group whose "
        "group_vars set redis_ha_sentinels."
    )
