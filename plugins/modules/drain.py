#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: move every Redis or Valkey master away from some hosts."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drain
short_description: Move every Redis or Valkey master away from some hosts without losing a write
version_added: 0.1.0
description:
  - Moves every master that is on the given hosts to a replica on another host, several at once. Each is moved as M(redis_ha.sentinel.failover) moves
    one master, with the same checks and the same promise.
  - All servers are asked once for all masters. Writes are paused on one master after the other, so no write pause is longer than in a single move.
  - Spreads the new masters over the remaining hosts, by the number of masters that each has today. It chooses only among replicas that are equal
    by O(prefer), C(replica-priority), version and availability zone.
  - A master that cannot be moved does not stop the others. The task then fails at its end, and says what became of each master.
  - A second run moves the masters that are left, and finishes what an interrupted run has begun.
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
      - Hosts to leave, by name or IP address. No replica on one of them is promoted.
      - All addresses of one host may be given, such as C(ansible_all_ipv4_addresses). At least one of these must be among the servers, or nothing is done.
    type: list
    elements: str
    required: true
  avoid:
    description:
      - Hosts that get no master. Masters that are there already stay. At least one of these hosts must be among the servers.
    type: list
    elements: str
    default: []
  master_names:
    description: Names of the masters to move, as Sentinel knows them. If empty, every master that the Sentinels monitor.
    type: list
    elements: str
    default: []
  targets:
    description:
      - The replica to promote, as C(host:port), by the name of the master. For masters that are not named here, one is chosen.
    type: dict
    default: {}
  max_parallel:
    description:
      - How many masters are moved at once, at most. From 1 to 32.
    type: int
    default: 4
  stop_on_failure:
    description:
      - Whether to begin no further move after one has failed. Moves that have begun are completed.
      - If a move is refused before any has begun, none is begun.
    type: bool
    default: false
seealso:
  - module: redis_ha.sentinel.failover
  - module: redis_ha.sentinel.topology_info
"""

EXAMPLES = r"""
- name: Move every master away from a host that is about to be patched, in a play with serial 1
  redis_ha.sentinel.drain:
    sentinels: ["192.0.2.11:26379", "192.0.2.12:26379"]
    hosts: ["{{ hostvars[inventory_hostname].ansible_host | default(inventory_hostname) }}"]
  delegate_to: localhost
  become: false
  register: drained

- name: Show who would go where, and change nothing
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
  description: What became of each master, by name.
  returned: always
  type: list
  elements: dict
  contains:
    name:
      description: Name of the master.
      type: str
    outcome:
      description:
        - V(switched), it was moved.
        - V(unchanged), it is on none of the hosts, or only what an interrupted run had left was restored.
        - V(planned), check mode.
        - V(refused), its move did not begin. V(aborted), the move began and was rolled back.
        - V(incomplete), something is left to do; usually it was moved.
        - V(unknown), how the move ended could not be established; it may still finish.
        - V(not_begun), its turn did not come.
        - The last five fail the task.
      type: str
    changed:
      description: Whether something was changed for it.
      type: bool
    error:
      description: A code for what went wrong, see the list of errors in the documentation of the collection. Null if nothing did.
      type: str
    msg:
      description: What went wrong, and what to do. Null if nothing did.
      type: str
    remedy:
      description: What to do now. Null if nothing went wrong.
      type: str
    phase:
      description: The step in which its move ended, as M(redis_ha.sentinel.failover) returns it.
      type: str
    strategy:
      description: The strategy that was used, or would be. Null if none.
      type: str
    promotion:
      description: Who promoted the new master, V(program) or V(sentinel), or who would. Null if nobody does.
      type: str
    old_master:
      description: The master before, as C(host:port). Null if it could not be established.
      type: str
    new_master:
      description: The master now, as C(host:port). Null if it could not be established.
      type: str
    planned_master:
      description: The master that was planned, as C(host:port). Null where none was.
      type: str
    lossless:
      description: Whether no acknowledged write was lost. Null if it was not moved.
      type: bool
    lossless_reason:
      description: Why RV(masters[].lossless) is what it is.
      type: str
    write_gap_ms:
      description: Its write pause in milliseconds, as M(redis_ha.sentinel.failover) returns it. Null if there was none, or if it is not known.
      type: float
    started_at:
      description: When its move began, in UTC. Null if it did not.
      type: str
    fenced_at:
      description: When its writes stopped, in UTC. Null if they did not.
      type: str
    ended_at:
      description: When its move ended, in UTC. Null if none began.
      type: str
    repaired:
      description: What an interrupted run had left and this one restored.
      type: list
      elements: str
    notes:
      description: What the caller should know.
      type: list
      elements: str
    clients:
      description: Who was connected to it, as in RV(redis_ha.sentinel.failover#module:clients).
      type: list
      elements: dict
    way_back:
      description: The command that moves it back. Null if it was not moved, or if the old master runs an older version.
      type: str
  sample: []
counts:
  description: The number of masters for each outcome. An outcome without a master is left out.
  returned: always
  type: dict
  sample: {switched: 48, unchanged: 12, refused: 2}
plan:
  description: Where each master was to go. It lists the masters for which there was something to do, and those that were refused.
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
        - V(finish), V(join) or V(repair), for something that somebody has begun.
        - V(nothing), if only what was left is restored.
      type: str
    old_master:
      description: The master before, as C(host:port).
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
  description: How many masters each host had, and was to have by the plan.
  returned: always
  type: list
  elements: dict
  contains:
    host:
      description: The host, as Sentinel shows it.
      type: str
    masters:
      description: How many masters were on it.
      type: int
    masters_planned:
      description: How many were to be on it.
      type: int
  sample:
    - {host: 192.0.2.21, masters: 50, masters_planned: 0}
unknown_hosts:
  description: Of O(hosts), O(avoid) and O(prefer), those on which no server was found.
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
    - V(masters_left) if a master could not be moved, else a code from the list of errors in the documentation of the collection.
    - Null if nothing went wrong.
  returned: always
  type: str
  sample: masters_left
phase:
  description: What failed before any move was planned, V(options) or V(check).
  returned: when the task fails before any move was planned
  type: str
  sample: options
remedy:
  description: What to do now. Null if nothing went wrong.
  returned: always
  type: str
  sample: Do for each master under masters what its remedy says, and run again.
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
"""How long a thread may compute before another one gets its turn, in seconds. Python's default of 5 ms is a large part of a write pause, and the thread
that has stopped writes would wait that long at each answer."""


def drain_request(params: Mapping[str, Any], now_s: float = 0.0, find: FindServer | None = None) -> DrainRequest:
    """Read the options of the group DRAIN.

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
        raise invalid("hosts is empty: name the hosts to leave")
    each = move_request(params, now_s)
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
