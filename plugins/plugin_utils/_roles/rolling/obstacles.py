# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Why the plan refuses a rolling maintenance: the health of the deployment, the deadline, and the limit.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from ....module_utils._model.abridged import abridged
from ....module_utils._model.wording import NODE, PLURALS, without_servers
from ..._common.host_match import host_part
from ..._records.health import Health, root_causes
from .groups import MasterGroup, read_groups
from .plan_input import PlanInput
from .takedown import takedown_obstacles


def as_refusal(obstacles: Sequence[str]) -> str:
    """Return the message that lists all that the operator must change, each on a line."""
    return "\n".join(dict.fromkeys(filter(None, obstacles))) + " Nothing was done."


def as_if_healthy(
    inputs: PlanInput, hosts: Mapping[str, Sequence[str]], named: Sequence[str] = ()
) -> list[MasterGroup]:
    """Return the masters as if every server answered and was in sync, so that only lasting obstacles are left.

    A node that cannot be identified counts too. A master without replicas is left out, because a failed look may have
    missed them.
    """
    views = {
        name: replace(view, nodes=tuple(replace(row, foreign=False) for row in view.nodes))
        for name, view in inputs.masters.items()
    }
    groups = read_groups(views, hosts, named, inputs.shared, waivers=inputs.waivers)
    return [group.restored([*hosts, ""]) for group in groups if group.master and group.nodes[1:]]


def by_address(inputs: PlanInput) -> list[MasterGroup]:
    """Return the masters as if they were healthy, and each address of a node were a host of the inventory."""
    addresses = {host_part(row.address) for view in inputs.masters.values() for row in view.nodes}
    return as_if_healthy(inputs, {address: [address] for address in addresses})


def once_matched(inputs: PlanInput) -> list[str]:
    """Return why hosts could not be taken down even if the inventory had all of them."""
    groups = by_address(inputs)
    hosts = sorted({node.host for group in groups for node in group.nodes})
    return takedown_obstacles(groups, hosts, inputs.min_replicas)


def outside_limit(hosts: Sequence[str], selected: Sequence[str]) -> str:
    outside = abridged(host for host in hosts if host not in selected)
    return outside and (
        f"--limit leaves out {outside}, which this run would maintain. "
        "Widen the limit, or set rolling_hosts to hosts within the limit."
    )


def existing_cordons(cordoned: Sequence[str]) -> str:
    """Refuse a new maintenance if hosts are already ``cordoned``, that is, marked so that their nodes avoid promotion.

    The run would remove that mark afterwards, although somebody else has set it.
    """
    hosts = ", ".join(cordoned)
    return hosts and (
        f"rolling_cordon would lift the existing cordon on {hosts}. Leave such hosts out of rolling_hosts, or lift "
        "their cordon with the module cordon."
    )


def too_late(not_after: str, now: str) -> str:
    """Return an error message if the deadline ``not_after`` has passed; otherwise empty.

    Both times are ISO 8601 in UTC, and compare as strings.
    """
    return f"it is past not_after ({not_after})" if not_after and now >= not_after else ""


def after_deadline(inputs: PlanInput) -> str:
    why = too_late(inputs.not_after, inputs.now)
    return why and f"This run maintains no host: {why}."


def held_nodes(inputs: PlanInput) -> list[str]:
    """Refuse the maintenance if an earlier ``recover`` has kept a node from replicating to preserve the node's data.

    A restart may lose that data, and the wait for the node to sync would never succeed.
    """
    found = (check for health in inputs.health for check in health.of_status("warning") if check.name == "no_hold")
    return [f"{check.detail}. {check.remedy}" for check in found if check.name not in inputs.waivers]


def failed_prechecks(health: Sequence[Health], waivers: Sequence[str], excused: Mapping[str, Sequence[str]]) -> str:
    """Refuse the maintenance if a check of any master has failed and is not waived.

    A cause that several masters share is named once.

    Args:
        health: The results of health_check.
        waivers: The checks that are waived.
        excused: For each master, further checks that may fail.
    """
    causes: dict[str, tuple[str, list[str]]] = {}
    remedies: dict[str, str] = {}
    for result in health:
        waived = [*waivers, *excused.get(result.item, ())]
        for text in failed_checks(result, waived):
            # One login serves all masters, so it is refused by the nodes of each.
            fault = without_servers(text) if text.startswith(f"master_role: {PLURALS[NODE]} ") else text
            causes.setdefault(fault, (text, []))[1].append(result.item)
        remedies.update({check.detail: check.remedy for check in result.unwaived(waived) if check.remedy})
    failed = "; ".join(f"{abridged(names)}: {text}" for text, names in causes.values())
    return failed and " ".join([f"The pre-check failed: {failed}.", *dict.fromkeys(remedies.values())])


def failed_checks(health: Health, waivers: Sequence[str]) -> list[str]:
    """Return ``name: detail`` for each failed check that is not waived, or the reason why the checks could not run."""
    if "checks" not in health.raw:
        return [health.reason]
    return [f"{check.name}: {check.detail}" for check in root_causes(health.unwaived(waivers))]
