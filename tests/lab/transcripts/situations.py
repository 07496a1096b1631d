# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What users type, and where. Situations with the same site stand together, so that they share a deployment."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass

from lab.runners.playbooks import Workspace
from lab.transcripts import sites


@dataclass(frozen=True)
class Situation:
    """A command at a site. After one that `changes` the deployment, the next one gets a new deployment."""

    site: Callable[[Workspace], AbstractContextManager[sites.Site]]
    command: str
    changes: bool = False


LOGIN = f"REDIS_PASSWORD={sites.PASSWORD}"
PLAY = "ansible-playbook redis_ha.sentinel"
SENTINEL = "sentinels=192.0.2.21:26379"
STATUS = f"{PLAY}.status -e {SENTINEL}"
PRECHECK = f"{PLAY}.precheck -e {SENTINEL} -e master_name=mymaster"
POSTCHECK = PRECHECK.replace("precheck", "postcheck")
FAILOVER = f"{PLAY}.failover -e {SENTINEL} -e master_name=mymaster"
RECOVER = f"{PLAY}.recover -e {SENTINEL}"
DRAIN = f"{PLAY}.drain -i inventory -e drain_hosts=redis-1"
ROLLING = f"{PLAY}.rolling_maintenance -i inventory -e rolling_maintenance_tasks=restart"
MOVE_BACK = f"""{PLAY}.move_back -i inventory -e '{{"move_back_targets": {{"mymaster": "192.0.2.22:6379"}}}}'"""
REPLACE_HOST = f"{PLAY}.replace_host -i inventory -e replace_host_old=redis-1 -e replace_host_new=127.0.0.5"
DRILL = f"{PLAY}.drill -i inventory -e master_name=mymaster -e expected_master=192.0.2.21:6379 -e drill=true --check"
FLEET = f"{PLAY}.fleet -i inventory -e fleet_hosts=redis-1 -e master_name=mymaster"


def ad_hoc(*options: str) -> str:
    words = " ".join([SENTINEL, "master_name=mymaster", *options, "brief=true"])
    return f'ansible localhost -m redis_ha.sentinel.failover -a "{words}"'


CAUSES = {
    "no-password": "for a password",
    "no-sentinel-password": "for a password",
    "wrong-password": "invalid username-password",
    "wrong-port": "Connection refused",
    "wrong-master-name": "no master named",
    "node-for-sentinel": "not a Sentinel|for a password",
    "no-tls": "closes the connection",
    "no-ca": "trusted CA",
    "container-network": "cannot be resolved",
    "bind": "Connection refused",
    "protected-mode": "in protected mode",
    "writable-replicas": "replica-read-only no",
    "replica-down": "does not answer|cannot be taken down",
    "sentinel-down": "Connection refused",
    "master-dead": "does not answer",
}
"""The beginning of a situation's name -> a pattern that matches each time that its cause is told."""

SITUATIONS = {
    "green-status": Situation(sites.healthy, f"{LOGIN} {STATUS}"),
    "green-precheck": Situation(sites.healthy, f"{LOGIN} {PRECHECK}"),
    "green-postcheck": Situation(sites.healthy, f"{LOGIN} {POSTCHECK}"),
    "green-failover-dry-run": Situation(sites.healthy, f"{LOGIN} {FAILOVER} --check"),
    "green-drain-dry-run": Situation(sites.healthy, f"{LOGIN} {DRAIN} --check"),
    "green-rolling-dry-run": Situation(sites.healthy, f"{LOGIN} {ROLLING} --check"),
    "no-password-failover": Situation(sites.healthy, FAILOVER),
    "no-password-status": Situation(sites.healthy, STATUS),
    "no-password-ad-hoc": Situation(sites.healthy, ad_hoc()),
    "no-password-drain": Situation(sites.healthy, DRAIN),
    "no-password-rolling": Situation(sites.healthy, ROLLING),
    "no-password-recover": Situation(sites.healthy, RECOVER),
    "no-password-cordon": Situation(sites.healthy, f"{PLAY}.cordon -i inventory -e cordon_hosts=redis-2"),
    "no-password-move-back": Situation(sites.healthy, MOVE_BACK),
    "no-password-replace-host": Situation(sites.healthy, REPLACE_HOST),
    "no-password-drill": Situation(sites.healthy, DRILL),
    "no-password-fleet": Situation(sites.healthy, FLEET),
    "wrong-password-precheck": Situation(sites.healthy, f"REDIS_PASSWORD=outdated {PRECHECK}"),
    "wrong-port-failover": Situation(sites.healthy, f"{LOGIN} {FAILOVER.replace('26379', '26380')}"),
    "wrong-port-precheck": Situation(sites.healthy, f"{LOGIN} {PRECHECK.replace('26379', '26380')}"),
    "wrong-port-postcheck": Situation(sites.healthy, f"{LOGIN} {POSTCHECK.replace('26379', '26380')}"),
    "wrong-port-rolling": Situation(sites.healthy, f"{LOGIN} {ROLLING} -e sentinels=192.0.2.21:26380"),
    "wrong-port-recover": Situation(sites.healthy, f"{LOGIN} {RECOVER.replace('26379', '26380')}"),
    "wrong-master-name-failover": Situation(sites.healthy, f"{LOGIN} {FAILOVER.replace('mymaster', 'my-master')}"),
    "new-master-for-target-failover": Situation(
        sites.healthy, f"{LOGIN} {FAILOVER} -e new_master=192.0.2.23:6379 --check"
    ),
    "target-outside-arguments-ad-hoc": Situation(
        sites.healthy, f"{LOGIN} {ad_hoc()} -e target=192.0.2.23:6379 --check"
    ),
    "green-failover": Situation(sites.healthy, f"{LOGIN} {FAILOVER} -e target=192.0.2.22:6379", changes=True),
    "node-for-sentinel-status": Situation(sites.node_on_its_usual_port, f"{LOGIN} {STATUS.replace('26379', '6379')}"),
    "node-for-sentinel-ad-hoc": Situation(sites.node_on_its_usual_port, f"{LOGIN} {ad_hoc().replace('26379', '6379')}"),
    "no-sentinel-password-drain": Situation(sites.sentinels_with_password, f"{LOGIN} {DRAIN}"),
    "no-tls-failover": Situation(sites.tls, f"{LOGIN} {FAILOVER}"),
    "no-ca-ad-hoc": Situation(sites.tls, f"{LOGIN} {ad_hoc('tls=true')}"),
    "container-network-failover": Situation(sites.container_network, f"{LOGIN} {FAILOVER}"),
    "bind-status": Situation(sites.replica_bound_to_loopback, f"{LOGIN} {STATUS}"),
    "bind-failover": Situation(sites.replica_bound_to_loopback, f"{LOGIN} {FAILOVER}", changes=True),
    "protected-mode-status": Situation(sites.sentinel_in_protected_mode, f"{LOGIN} {STATUS}"),
    "writable-replicas-failover": Situation(sites.writable_replicas, f"{LOGIN} {FAILOVER} --check"),
    "reconfig-script-failover": Situation(sites.reconfig_script, f"{LOGIN} {FAILOVER} --check"),
    "replica-down-status": Situation(sites.replica_down, f"{LOGIN} {STATUS}"),
    "replica-down-rolling": Situation(sites.replica_down, f"{LOGIN} {ROLLING} --check"),
    "sentinel-down-failover": Situation(sites.sentinel_down, f"{LOGIN} {FAILOVER} --check"),
    "master-dead-status": Situation(sites.master_dead, f"{LOGIN} {STATUS}"),
    "master-dead-failover": Situation(sites.master_dead, f"{LOGIN} {FAILOVER}"),
    "master-dead-recover": Situation(sites.master_dead, f"{LOGIN} {RECOVER} --check"),
}
