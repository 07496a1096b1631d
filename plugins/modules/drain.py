#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: move every Redis or Valkey master away from some hosts."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drain
short_description: Move every Redis or Valkey master off one or more hosts without losing a write
version_added: 1.0.0
description:
  - Switches over every master on the given hosts to a replica on another host. Use it before you patch or reboot a
    host. Each switchover has the same checks and guarantees as M(redis_ha.sentinel.failover).
  - Several switchovers run in parallel. They take turns pausing writes, so no pause is longer than usual. (Pauses can
    overlap when Sentinel does the promotion.)
  - If several replicas are equally good, the one whose host has the fewest masters is chosen.
  - A master that cannot be moved does not stop the others. The task then fails at the end, with the outcome for each
    master.
  - A second run moves the remaining masters, and completes any interrupted switchover.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
  - redis_ha.sentinel.move
  - redis_ha.sentinel.attributes
  - redis_ha.sentinel.attributes.idempotent
  - redis_ha.sentinel.attributes.no_async
attributes:
  diff_mode:
    support: full
options:
  hosts:
    description:
      - Hosts to move the masters away from, by name or IP address. No replica on one of them is promoted.
      - You can pass all addresses of a host, such as C(ansible_all_ipv4_addresses). Nothing is done unless at least one
        of them has a server.
    type: list
    elements: str
    required: true
  avoid:
    description:
      - Other hosts that must not receive a master. Masters that are already there are not moved. At least one of these
        hosts must have a server.
    type: list
    elements: str
    default: []
  master_names:
    description: Names of the masters to move, as configured in Sentinel. If empty, every master that the Sentinels
      monitor.
    type: list
    elements: str
    default: []
  targets:
    description:
      - Maps a master's name to the replica to promote, as C(host:port). For other masters the replica is chosen
        automatically. A target on a host to drain is refused, even if it is already the master.
    type: dict
    default: {}
  max_parallel:
    description:
      - Maximum number of masters to move in parallel. From 1 to 32. If any switchover has the strategy V(coordinated),
        one runs at a time.
      - Unless this is 1, a master does not count while it waits for Sentinel to notice a raised C(replica-priority).
        Up to 16 masters share that wait, during which their writes go on.
    type: int
    default: 4
  stop_on_failure:
    description:
      - Whether to stop after the first failed switchover. Those already in progress are completed.
      - If the plan already shows that one master cannot be moved, none is moved.
    type: bool
    default: false
  _edited:
    description:
      - Internal to the role rolling, and may change in any release. The settings in which a replica is expected to
        differ from its master, because only the master has not restarted yet. They get no note.
    type: list
    elements: str
seealso:
  - module: redis_ha.sentinel.failover
  - module: redis_ha.sentinel.topology_info
"""

EXAMPLES = r"""
- name: Move every master away from a host that is about to be patched, in a play with serial 1
  redis_ha.sentinel.drain:
    sentinels: ["192.0.2.11:26379", "192.0.2.12:26379"]
    hosts: ["{{ inventory_hostname }}"]
  delegate_to: localhost
  become: false
  register: drained

- name: Show the plan, and change nothing
  redis_ha.sentinel.drain:
    sentinels: ["192.0.2.11:26379"]
    hosts: [192.0.2.21]
  check_mode: true
  delegate_to: localhost
  run_once: true

- name: Move them back
  redis_ha.sentinel.drain:
    sentinels: ["192.0.2.11:26379"]
    hosts: "{{ moved | map(attribute='new_master') | map('regex_replace', ':\\d+$', '') | unique }}"
    master_names: "{{ moved | map(attribute='name') }}"
    targets: "{{ moved | items2dict(key_name='name', value_name='old_master') }}"
  vars:
    moved: "{{ drained.masters | selectattr('outcome', 'equalto', 'switched') }}"
  delegate_to: localhost
"""

RETURN = r"""
masters:
  description: One entry for each master, with its result.
  returned: always
  type: list
  elements: dict
  contains:
    name:
      description: Name of the master.
      type: str
    outcome:
      description:
        - "V(switched): the master moved."
        - "V(unchanged): it did not need to move, or the run only cleaned up after an interrupted one."
        - "V(planned): in check mode, it would move."
        - "V(refused): its switchover never started."
        - "V(aborted): its switchover started and was rolled back."
        - "V(incomplete): it has usually moved, but a step is left."
        - "V(unknown): the module could not tell how the switchover ended."
        - "V(not_begun): the run stopped before it reached this master."
        - The last five fail the task.
      type: str
    changed:
      description: Whether something was changed for it.
      type: bool
    error:
      description: Error code, from docs/reference/errors.md. Null on success.
      type: str
    msg:
      description: The error and how to fix it. Null on success.
      type: str
    remedy:
      description: How to fix the error. Null on success.
      type: str
    phase:
      description: The step in which its switchover ended, as M(redis_ha.sentinel.failover) returns it.
      type: str
    strategy:
      description: The strategy that was used, or would be. Null if none.
      type: str
    promotion:
      description:
        - "Who promoted the new master: V(program) for this module, or V(sentinel). Null if there was no promotion."
      type: str
    old_master:
      description: The master before the switchover, as C(host:port). Null if it could not be determined.
      type: str
    new_master:
      description: The master now, as C(host:port). Null if it could not be determined.
      type: str
    planned_master:
      description: The master that was planned, as C(host:port). Null where none was.
      type: str
    server_versions:
      description: If a switchover was planned, product and version of each node, by address.
      type: dict
      version_added: 1.2.0
    lossless:
      description:
        - Whether the new master was verified to have every acknowledged write. Null if the master did not move.
      type: bool
    lossless_reason:
      description: The reason for RV(masters[].lossless).
      type: str
    write_gap_ms:
      description: Its write pause in milliseconds, as M(redis_ha.sentinel.failover) returns it. Null if there was none,
        or if it is not known.
      type: float
    started_at:
      description: When its switchover began, in UTC. Null if it did not.
      type: str
    fenced_at:
      description: When its writes stopped, in UTC. Null if they did not.
      type: str
    ended_at:
      description: When its switchover ended, in UTC. Null if none began.
      type: str
    repaired:
      description: Leftovers of an interrupted run that this run restored.
      type: list
      elements: str
    notes:
      description: Notes and warnings.
      type: list
      elements: str
    clients:
      description: Who was connected to it, as in RV(redis_ha.sentinel.failover#module:clients).
      type: list
      elements: dict
    way_back:
      description: The failback command. Null if the master did not move, or if its notes say why none is offered.
      type: str
  sample: []
counts:
  description: The number of masters for each outcome. An outcome without a master is left out.
  returned: always
  type: dict
  sample: {switched: 48, unchanged: 12, refused: 2}
plan:
  description: The planned destination of each master. Lists only masters that needed an action or were refused.
  returned: always
  type: list
  elements: dict
  contains:
    name:
      description: Name of the master.
      type: str
    action:
      description:
        - V(move), or V(refused).
        - V(finish), V(join) or V(repair), for a switchover that was already started.
        - V(nothing), if only leftover settings are restored.
      type: str
    old_master:
      description: The master before the switchover, as C(host:port).
      type: str
    planned_master:
      description: The replica to promote, as C(host:port).
      type: str
    reason:
      description: Why it was refused. Null if it was not.
      type: str
  sample:
    - {name: cache-1, action: move, old_master: '192.0.2.21:6379', planned_master: '192.0.2.22:6379', reason: null}
hosts:
  description: Number of masters on each host, before the run and as planned.
  returned: always
  type: list
  elements: dict
  contains:
    host:
      description: The host, as Sentinel shows it.
      type: str
    masters:
      description: Number of masters before the run.
      type: int
    masters_planned:
      description: Planned number of masters.
      type: int
  sample:
    - {host: 192.0.2.21, masters: 50, masters_planned: 0}
unknown_hosts:
  description: Entries of O(hosts), O(avoid) and O(prefer) on which no server was found.
  returned: always
  type: list
  elements: str
  sample: []
longest_write_gap_ms:
  description: The longest RV(masters[].write_gap_ms) of all masters. Null if no master has one.
  returned: always
  type: float
  sample: 14.2
error:
  description:
    - V(masters_left) if a master could not be moved, or another code from docs/reference/errors.md. Null on success.
  returned: always
  type: str
  sample: masters_left
phase:
  description: What failed before any switchover was planned, V(options) or V(check).
  returned: when the task fails before any switchover was planned
  type: str
  sample: options
remedy:
  description: How to fix the error. Null on success.
  returned: always
  type: str
  sample: Follow the remedy of each master in the result, and run again.
remedy_commands:
  description: The commands in RV(remedy), ready to paste. Other remedies in the result have this key, too.
  returned: when the remedy has commands
  type: list
  elements: str
  sample: ["ansible localhost -m redis_ha.sentinel.recover -a 'sentinels=192.0.2.11:26379 master_name=mymaster'"]
"""

import functools
import os
import sys
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.answers import OF_DRAIN
from ..module_utils._ansible.argspec import DRAIN
from ..module_utils._ansible.module import run_module, stop_on_signals
from ..module_utils._ansible.ranges import check_ranges
from ..module_utils._ansible.read_connection import mask_of
from ..module_utils._ansible.read_move import FindServer, move_request, target_of
from ..module_utils._ansible.read_options import invalid, read
from ..module_utils._ansible.short_forms import find_server, master_names
from ..module_utils._client.clock import Clock
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._client.progress_file import ENTRIES_FILE, EntriesFile
from ..module_utils._drain.main import drain
from ..module_utils._drain.placement import DrainRequest
from ..module_utils._drain.result import drain_result, nothing_drained
from ..module_utils._input.addresses import hosts as read_hosts
from ..module_utils._input.lists import names, require_entries, trimmed

SWITCH_INTERVAL_S = 0.0005
"""Python's thread switch interval, in seconds.

With the default of 5 ms, the thread that has paused writes could wait that long after each reply, which is a large part
of the write pause.
"""


def drain_request(params: Mapping[str, Any], now_s: float = 0.0, find: FindServer | None = None) -> DrainRequest:
    """Validate the module's parameters and convert them to a :class:`DrainRequest`.

    Args:
        params: The parameters of the module.
        now_s: The wall clock, in seconds since 1970.
        find: Finds the server of a target that has no port.

    Raises:
        RefusedError: A value cannot be used.
    """
    check_ranges(params)
    hosts = read("hosts", read_hosts, params["hosts"])
    if not hosts:
        raise invalid("hosts is empty: name the hosts to drain")
    each = replace(move_request(params, now_s), edited=tuple(params.get("_edited") or ()))
    wanted = names(params["master_names"])
    read("master_names", require_entries, params["master_names"], wanted)
    targets = {}
    for name, text in params["targets"].items():
        if (target := target_of("targets", text, trimmed(name), find)) is None:
            raise invalid(f"targets is blank for {name}: write host:port, or leave this master out")
        targets[trimmed(name)] = target
    return DrainRequest(
        hosts=hosts,
        each=each,
        avoid=read("avoid", read_hosts, params["avoid"]),
        master_names=tuple(dict.fromkeys(wanted)),
        targets=targets,
        max_parallel=params["max_parallel"],
        stop_on_failure=params["stop_on_failure"],
    )


def leave(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Move every master away from the hosts."""
    sys.setswitchinterval(SWITCH_INTERVAL_S)
    clock = Clock()
    request = drain_request(module.params, clock.wall_s(), functools.partial(find_server, pool))
    request = replace(request, master_names=master_names(pool, request.master_names))
    with EntriesFile(os.environ.get(ENTRIES_FILE), mask_of(module.params)) as entries:
        plan, results = drain(pool, request, clock, module.check_mode, stop_on_signals(), entries.put)
    return drain_result(plan, request, results, module.check_mode)


def main() -> None:
    """Entry point."""
    run_module(DRAIN, leave, nothing_drained(), answer=OF_DRAIN)


if __name__ == "__main__":
    main()
