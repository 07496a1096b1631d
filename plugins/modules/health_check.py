#!/usr/bin/python
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Ansible module: check a deployment under Sentinel before or after its master is moved."""

from __future__ import annotations

DOCUMENTATION = r"""
module: health_check
short_description: Check a Redis or Valkey deployment before or after a switchover
version_added: 1.0.0
description:
  - Queries every Sentinel and every node, and runs a list of named checks. Each returns its finding and a remedy.
  - The task does not fail if the deployment is unhealthy. Test RV(healthy), or use the role
    P(redis_ha.sentinel.precheck#role), which does fail.
  - The checks are described in docs/reference/checks.md.
  - Changes no role, setting or key. Some commands are tested in a transaction that is discarded, and C(PFCOUNT) is run
    on a nonexistent key.
author:
  - The redis_ha.sentinel authors (@redis-ha)
extends_documentation_fragment:
  - redis_ha.sentinel.connection
  - redis_ha.sentinel.connection.action_group
  - redis_ha.sentinel.brief
attributes:
  async:
    description: Can run in the background.
    support: full
  check_mode:
    description: Changes nothing. In check mode no file is written, even with O(check_config_writable).
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
  idempotent:
    description: Whether a second run changes nothing.
    support: full
options:
  master_name:
    description:
      - Name of the master in Sentinel.
    type: str
    required: true
  phase:
    description:
      - V(before) checks whether the master can be moved safely.
      - V(after) checks whether the switchover has completed correctly.
    type: str
    choices: [before, after]
    default: before
  min_sentinels:
    description:
      - Number of Sentinels that must respond, from 1 to 1000. Defaults to all known Sentinels.
    type: int
  min_fit_replicas:
    description:
      - Minimum number of replicas that are eligible for promotion, from 0 to 1000.
      - Each replica that is not eligible is a warning. Too few eligible replicas are critical.
    type: int
    default: 1
  max_lag_bytes:
    description:
      - Maximum replication lag in bytes. At least 0.
    type: int
    default: 10485760
  max_info_age:
    description:
      - Maximum age in seconds of a Sentinel's last C(INFO) reply from a replica. From 1 to 3600. Sentinel polls every
        ten seconds, and does not promote a replica whose last reply is older than thirty.
    type: float
    default: 30.0
  max_link_silence:
    description:
      - Maximum time in seconds since a replica last heard from the master. From 1 to 86400. A master pings its replicas
        every C(repl-ping-replica-period), ten seconds by default.
    type: float
    default: 30.0
  strategy:
    description:
      - The O(redis_ha.sentinel.failover#module:strategy) of the coming switchover, so that O(phase=before) checks what
        that switchover needs. V(plain) is checked like V(auto).
    type: str
    choices: [auto, fenced, coordinated, plain]
    default: auto
    version_added: 2.0.0
  baseline:
    description:
      - The RV(snapshot) from a run before the switchover. With O(phase=after), it enables the checks that compare the
        state before and after.
    type: dict
  check_config_writable:
    description:
      - Whether to test that the servers can save their configuration. The test rewrites their files, so the task
        reports a change.
      - It runs C(SENTINEL FLUSHCONFIG) on each Sentinel. With O(phase=before) it runs C(CONFIG REWRITE) on every node,
        and with O(phase=after) and O(baseline) on the old and the new master.
    type: bool
    default: false
  patience:
    description:
      - How many seconds to keep retrying checks whose problem may clear up by itself, for example while Sentinel
        reconnects after a failover. From 0 to 600.
    type: float
    default: 3.0
seealso:
  - module: redis_ha.sentinel.failover
  - module: redis_ha.sentinel.topology_info
"""

EXAMPLES = r"""
- name: Check whether a switchover would be safe
  redis_ha.sentinel.health_check:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
    min_fit_replicas: 2
  delegate_to: localhost
  register: before

- name: Stop if a check is critical
  ansible.builtin.assert:
    that: before.healthy
    fail_msg: "{{ before.checks | selectattr('status', 'eq', 'critical') | map(attribute='detail') | join('; ') }}"

- name: Verify the deployment after the switchover
  redis_ha.sentinel.health_check:
    sentinels: ["192.0.2.11:26379"]
    master_name: mymaster
    phase: after
    baseline: "{{ before.snapshot }}"
  delegate_to: localhost
"""

RETURN = r"""
clients:
  description: Who is connected to the master, as in RV(redis_ha.sentinel.failover#module:clients).
  returned: success
  type: list
  elements: dict
  sample: []
healthy:
  description: Whether no check is critical.
  returned: success
  type: bool
  sample: true
state:
  description: The state of the deployment.
  returned: success
  type: dict
  contains:
    name:
      description:
        - V(working), V(refusing_writes), V(failing_over), V(failover_stuck), V(master_unreachable), V(master_dead),
          V(master_loading), V(no_master), V(sentinels_wrong), V(two_masters) or V(unknown).
      type: str
    detail:
      description: What is wrong with the deployment as a whole. Empty if nothing is.
      type: str
    remedy:
      description: What to do about that. Empty if the checks have the remedy.
      type: str
checks:
  description: Every check of the phase. A check that looks at each replica, or finds several problems, appears several
    times.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Name of the check, the same whatever its status.
      type: str
    status:
      description:
        - V(ok), V(warning) or V(critical). If the servers do not provide the information that a check needs, its status
          is V(ok) and its detail begins with C(not known).
      type: str
    detail:
      description: What was found, and where.
      type: str
    remedy:
      description: What to do about it. Empty if nothing is wrong.
      type: str
    differences:
      description:
        - How a replica differs from the master. Only the checks C(takeover_*) have rows.
        - Each row has C(setting), C(master), C(replica) and C(consequence). Secrets are not shown.
      type: list
      elements: dict
    servers:
      description: The servers that the finding is about, each as C(host:port). Not every check fills this in.
      type: list
      elements: str
      version_added: 1.3.0
    caused_by:
      description: If this finding is a symptom, the name of the check that reports the root cause. Otherwise empty.
      type: str
      version_added: 1.3.0
    waived_by:
      description: Another check whose waiver also accepts this finding, such as V(persistence). Otherwise empty.
      type: str
      version_added: 3.0.0
  sample:
    - name: no_tilt
      status: ok
      detail: no reachable Sentinel is in TILT
      remedy: ""
      differences: []
      servers: []
      caused_by: ""
      waived_by: ""
failback_waivers:
  description:
    - The checks that a failback to the present master must waive, because that node differs from a replica already.
    - Always empty with O(phase=after).
  returned: success
  type: list
  elements: str
  version_added: 2.0.0
  sample: [takeover_settings]
promotion_blockers:
  description:
    - What keeps replicas from being promoted until they are repaired, such as a C(maxmemory) below the size of the
      data.
    - Each row has the replica's C(address), the C(error) with which a switchover to it is refused, a C(detail) and a
      C(remedy). C(waived_by) is as in RV(checks).
    - Lag, cordons and replicas with priority 0 are not listed. Only O(phase=before) compares data, users, modules and
      settings.
  returned: success
  type: list
  elements: dict
  version_added: 1.3.0
  sample: []
snapshot:
  description:
    - The replies of all servers. Pass it to a later run as O(baseline).
    - Beside RV(snapshot.master_name) and RV(snapshot.taken_at) it has what M(redis_ha.sentinel.topology_info) returns
      for one master. It holds no secrets.
  returned: success
  type: dict
  contains:
    format:
      description:
        - Format version of this dictionary. A O(baseline) in a format that this release does not know yet is refused.
      type: int
    master_name:
      description: Name of the master.
      type: str
    taken_at:
      description: When it was taken, in UTC.
      type: str
    master:
      description: The address that all Sentinels report. Null if they disagree.
      type: str
    sentinels:
      description: The state that each Sentinel reports.
      type: list
      elements: dict
    nodes:
      description: The state that each node reports.
      type: list
      elements: dict
  sample: {format: 2, master_name: mymaster, taken_at: "2026-10-05T03:12:45Z", master: "192.0.2.21:6379", sentinels: [],
    nodes: []}
error:
  description: Error code, from docs/reference/errors.md.
  returned: when the task fails
  type: str
  sample: master_unknown
phase:
  description: What failed, V(options) or V(check).
  returned: when the task fails
  type: str
  sample: check
remedy:
  description: How to fix the error.
  returned: when the task fails
  type: str
  sample: Use a name that `redis_ha.sentinel.topology_info` lists.
remedy_commands:
  description: The commands in RV(remedy), ready to paste. Other remedies in the result have this key, too.
  returned: when the remedy has commands
  type: list
  elements: str
  sample: ["ansible localhost -m redis_ha.sentinel.recover -a 'sentinels=192.0.2.11:26379 master_name=mymaster'"]
"""

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._ansible.answers import OF_HEALTH
from ..module_utils._ansible.argspec import HEALTH
from ..module_utils._ansible.module import run_module
from ..module_utils._ansible.read_options import invalid, master_name
from ..module_utils._checks.baseline import Baseline, parse_baseline, unmasked
from ..module_utils._checks.config_files import role_changers
from ..module_utils._checks.context import BEFORE, CheckContext, ProbeResults, Thresholds
from ..module_utils._checks.diagnosis import state_result
from ..module_utils._client.clock import Clock
from ..module_utils._client.polling import polling_loop
from ..module_utils._client.pool import ConnectionPool
from ..module_utils._client.snapshots import take_snapshot
from ..module_utils._health.blockers import list_failback_waivers, list_promotion_blockers
from ..module_utils._health.main import connected_clients, examine, is_healthy, may_recover
from ..module_utils._health.probes import probed_context, save_role, save_sentinel_configs
from ..module_utils._info.output import deployment_view, require_master
from ..module_utils._model.finding import Check
from ..module_utils._model.formats import BASELINE_FORMAT
from ..module_utils._model.no_log import is_masked
from ..module_utils._model.snapshot import Snapshot
from ..module_utils._state.commands import PROBED_COMMANDS

RETRY_AFTER_S = 0.25


def _baseline(data: Mapping[str, Any] | None) -> Baseline | None:
    try:
        return parse_baseline(data) if data else None
    except ValueError as error:
        raise invalid(f"baseline: {error}") from error


def _gather(pool: ConnectionPool, params: Mapping[str, Any], baseline: Baseline | None, clock: Clock) -> CheckContext:
    before = params["phase"] == BEFORE
    also = [node.address for node in baseline.nodes if not is_masked(node.address.host)] if baseline else []
    snapshot = take_snapshot(pool, master_name(params), PROBED_COMMANDS if before else {}, also, listen=True)
    require_master(snapshot)
    thresholds = Thresholds(
        min_sentinels=params["min_sentinels"],
        min_fit_replicas=params["min_fit_replicas"],
        max_lag_bytes=params["max_lag_bytes"],
        max_info_age_s=params["max_info_age"],
        max_link_silence_s=params["max_link_silence"],
        strategy=params["strategy"],
    )
    known = unmasked(baseline, snapshot) if baseline else None
    return probed_context(pool, snapshot, clock, params["phase"], thresholds, known)


def _save_configs(pool: ConnectionPool, phase: str, context: CheckContext) -> ProbeResults:
    return replace(
        context.probes,
        config_saves=save_sentinel_configs(pool, context.snapshot),
        role_saves=save_role(pool, role_changers(context, phase)),
    )


def check_health(module: AnsibleModule, pool: ConnectionPool) -> dict[str, Any]:
    """Run the checks, and retry them for up to ``patience`` seconds while a problem may pass by itself."""
    params, clock = module.params, Clock()
    baseline = _baseline(params["baseline"])
    for _waited_s in polling_loop(clock, RETRY_AFTER_S, params["patience"]):
        context = _gather(pool, params, baseline, clock)
        checks = examine(context, params["phase"])
        if not may_recover(checks):
            break
    writes = params["check_config_writable"] and not module.check_mode
    if writes:
        context = replace(context, probes=_save_configs(pool, params["phase"], context))
        checks = examine(context, params["phase"])
    return {
        "changed": writes,
        "clients": connected_clients(context),
        "failback_waivers": list_failback_waivers(context),
        "promotion_blockers": list_promotion_blockers(context),
        **_result(checks, context.snapshot, clock),
    }


def _result(checks: list[Check], snapshot: Snapshot, clock: Clock) -> dict[str, Any]:
    taken_at = datetime.fromtimestamp(clock.wall_s(), timezone.utc)
    return {
        "healthy": is_healthy(checks),
        "state": state_result(snapshot),
        "checks": [check.as_row() for check in checks],
        "snapshot": {
            "format": BASELINE_FORMAT,
            "master_name": snapshot.master_name,
            "taken_at": taken_at.strftime("%Y-%m-%dT%H:%M:%SZ"),
            **deployment_view(snapshot),
        },
    }


def main() -> None:
    """Entry point."""
    run_module(HEALTH, check_health, answer=OF_HEALTH)


if __name__ == "__main__":
    main()
