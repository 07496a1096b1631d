# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The check ``announced_name``: whether a master that Sentinel knows by name would keep that name as a replica.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .._model.finding import WARNING, Check, finding, not_known, ok, refusal
from .._model.hints import WAIVE
from .._model.identity import is_name
from .._model.snapshot import Snapshot
from .._state.access import is_outside_network
from .._state.next_commands import instead_of_announcing
from .._state.saving import how_to_save
from .replica_difference import shown
from .spec import CheckSpec

ANNOUNCED_NAME = "announced_name"
SETTING = "replica-announce-ip"


@CheckSpec(
    ANNOUNCED_NAME,
    "If Sentinel reports the master by host name (`announce-hostnames yes`), the master's `replica-announce-ip` is that"
    " name. Otherwise Sentinel lists it twice after a failover. Only a warning if the setting cannot be read, or in"
    " `status`, where it does not trigger `fail_on`.",
    before=142,
    codes=(ANNOUNCED_NAME,),
    warns_in_move=True,
    waivable_in_move=True,
    is_advisory=True,
).of_snapshot
def check_announced_name(snapshot: Snapshot) -> list[Check]:
    """Find out whether the master, once a replica, would announce another address than the one that Sentinel monitors.

    An example is an IP address instead of a host name. Sentinel compares addresses as text, so after a failover it
    lists the old master twice. A later failover can then tell that node to replicate from itself.
    """
    address = snapshot.master_address
    if address is None or not is_name(address):
        return [
            ok(
                "Sentinel does not report the master by host name"
                if address
                else "the Sentinels report no single master"
            )
        ]
    master = snapshot.node(address)
    if master is not None and master.profile is not None and master.profile.settings:
        announced = master.setting(SETTING)
        if announced == address.host:
            return [ok(f"the master announces itself as {shown(announced)}")]
        has = f"announces itself as {shown(announced)}" if announced else f"has no {SETTING}"
        cause, is_certain = f"the master {has}. After", snapshot.has_running_master
    elif is_outside_network(snapshot) and not all(is_name(node.address) for node in snapshot.nodes):
        # Sentinel may switch over although we cannot ask the master. Nodes are usually configured alike.
        cause = f"a replica by its IP address, and the master's {SETTING} cannot be read. Unless it is that name, after"
        is_certain = False
    else:
        return [not_known("the master's settings could not be read")]
    detail = (
        f"Sentinel knows the master as {address}, but {cause} a switchover Sentinel would list it"
        " twice, which blocks the failback and can stall a later automatic failover"
    )
    remedy = instead_of_announcing(snapshot, address) or (
        f"Before the switchover, on {address}: CONFIG SET {SETTING} {shown(address.host)}, and {how_to_save(master)}."
    )
    if is_certain:
        return [refusal(ANNOUNCED_NAME, detail, f"{remedy} {WAIVE.format(check=ANNOUNCED_NAME)}").about(address)]
    later = "If the master has already moved, run redis_ha.sentinel.status, which prints the repair."
    return [finding(WARNING, detail, f"{remedy} {later}").about(address)]
