# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plays that follow the manual end as it says. To change an end, write an upgrade step.

roles/test_table_of_plays.py has the plays in which the roles meet the keywords of a play.
"""

from __future__ import annotations

from dataclasses import dataclass, field

import pytest
from ansible.release import __version__

from lab.releases.plays import FURTHER, ROLES, variables_read
from lab.servers.replica_priority import priority
from lab.sites.user_plays import two_deployments

pytestmark = pytest.mark.timeout(900)
IN_CI = ("skipped roles", "hooks", "a fact for all hosts but one")


@dataclass(frozen=True)
class End:
    """How a play must end.

    Attributes:
        masters: The hosts of the two masters.
        went_on: The hosts that reach the next task, each with the role that its node has then.
        reads: For some hosts, variables that they read after the role.
        priorities: The `replica-priority` of the nodes of east.
    """

    moves: int
    masters: str
    went_on: str
    reads: dict[str, str] = field(default_factory=dict)
    status: int = 0
    priorities: tuple[int, ...] = (100, 100, 100)


ENDS = {
    "skipped roles": End(
        0,
        "east2 west2",
        " ".join(f"{host}=none" for host in (*ROLES, "by_roles", "by_include")),
        {
            "by_roles failover": "failover_result=skipped",
            "cordon": "cordon_result=skipped",
            "drain": "drain_plan=skipped",
            "drill": "drill_result=skipped",
            "fleet": "fleet_result=skipped",
            "forget": "forget_result=skipped",
            "move_back": "move_back_result=skipped",
            "postcheck": "postcheck_result=skipped",
            "precheck": "precheck_result=skipped",
            "replace_host": "replace_host_plan=skipped",
            "rolling": "rolling_plan=skipped",
            "by_include": "failover_result=undefined",
            "recover": "recover_result=undefined",
            "report": "report_files=undefined",
        },
    ),
    "a role skipped after its run": End(
        1, "east1 west2", "east2=slave", {"east2": "failover_result=skipped precheck_result=ok"}
    ),
    "a skipped playbook": End(0, "east2 west2", "localhost=none", {"localhost": "failover_result=skipped"}),
    "hooks": End(
        1,
        "east1 west2",
        "east1=master east2=slave",
        {
            "east1": "_ticket=4711 attempts=True cache_host=127.0.0.31 failover_result=changed is_warm=True own=east1 stage=moving team=cache",
            "east2": "_ticket=4711 attempts=True cache_host=127.0.0.31 failover_result=changed is_warm=True own=east2 stage=moving team=cache",
        },
    ),
    "a target from the last result": End(
        2, "east2 west2", "east1=slave east2=master", {"east1 east2": "failover_result=changed"}
    ),
    "a check beside a web host": End(
        0, "east2 west2", "east1=slave east2=master web1=none", {"east1 east2 web1": "precheck_result=ok"}
    ),
    "a move beside a web host": End(
        1, "east1 west2", "east2=slave web1=none", {"east2 web1": "failover_result=changed"}
    ),
    "a default for a variable of localhost": End(
        1, "east2 west1", "west1=master west2=slave west3=slave", {"west1": "failover_result=changed seen=none"}
    ),
    "a key beside an undefined one of localhost": End(
        1,
        "east2 west1",
        "west1=master west2=slave west3=slave",
        {"west1": "failover_result=changed seen=pager.example"},
    ),
    "a cordon that is saved later": End(
        0,
        "east2 west2",
        "east3=slave",
        {"east3": "cordon_result=changed saved=True"},
        priorities=(100, 100, 2000000100),
    ),
    "a free strategy and a deployment for each host": End(
        2, "east1 west1", "east2=slave west2=slave", {"east2 west2": "failover_result=changed"}
    ),
    "a free strategy and one host that meets the condition": End(
        1, "east1 west2", "east2=slave east3=slave", {"east2": "failover_result=changed"}
    ),
    "a time limit of one host": End(
        1, "east1 west2", "east1=master east2=slave", {"east1 east2": "failover_result=changed"}
    ),
    "other options of one host": End(
        1, "east3 west2", "east1=slave east2=slave", {"east1 east2": "failover_result=changed"}
    ),
    "the play's own expected_master": End(
        1, "east1 west2", "east1=master east2=slave", {"east1 east2": "failover_result=changed"}
    ),
    "the play's own expected_master, host by host": End(
        1, "east1 west2", "east2=slave east3=slave", {"east2": "failover_result=changed", "east3": "failover_result=ok"}
    ),
    "an expected_master that is not": End(0, "east2 west2", "", status=2),
    "the play's own avoid and not_after": End(
        1, "east1 west2", "east1=master east2=slave", {"east1 east2": "failover_result=changed"}
    ),
    "a start at a task under a limit": End(
        1, "east2 west1", "west1=master west2=slave west3=slave", {"west1": "failover_result=changed"}
    ),
    "a condition on the master": End(1, "east1 west2", "east2=slave", {"east2": "failover_result=ok"}),
    "a loss in module_defaults": End(
        1, "east1 west2", "east1=master east2=slave", {"east1 east2": "failover_result=changed strategy=fenced"}
    ),
    "a maintenance of a machine with two names and two addresses": End(
        1, "east2 west2", "east1=slave", priorities=(100, 100, 200)
    ),
    "a maintenance resumed at a replica that was always too small": End(
        1, "east3 west2", "east1=slave east2=slave east3=slave", priorities=(100, 200, 100)
    ),
    "a fact for all hosts but one": End(
        1,
        "east1 west2",
        "east1=master east2=slave east3=slave west1=slave",
        {
            "east1 east3 west1": "failover_result=changed redis_role=replica weight=11",
            "east2": "failover_result=changed redis_role=master weight=12",
        },
    ),
    "a lifted cordon that could not be saved": End(
        0, "east1 west2", "east3=slave", {"east3": "cordoned=True dry_run=False lifted=True real_run=False"}
    ),
    "the status of a master that is monitored by name": End(
        0, "east1 west2", "east3=slave", {"east3": "status=warning"}
    ),
    "a boolean for each host, there and back": End(
        2,
        "east1 west2",
        "east1=master east2=slave east3=slave",
        {"east1": "failover_result=changed is_master=True", "east2 east3": "failover_result=changed is_master=False"},
        priorities=(100, 100, 0),
    ),
    "a maintenance of a replica that always rewrites": End(0, "east1 west2", "east2=slave"),
    "a routine rewrite in the master's zone": End(1, "east2 west2", "east2=master"),
    "a restart on a shared machine": End(1, "east2 west2", "east1=slave", priorities=(100, 100, 0)),
    "own tasks on a shared machine": End(0, "east1 west2", "", status=2, priorities=(100, 100, 0)),
    "a new weight for all hosts but one": End(
        1,
        "east1 west2",
        "east1=master east2=slave east3=slave",
        {
            "east1 east3": "failover_result=changed in_pool=True share=10 weight=10",
            "east2": "failover_result=changed in_pool=False share=0 weight=0",
        },
    ),
    "a role's fact that a hook copies to the controller": End(
        1,
        "east1 west2",
        "east1=master east2=slave east3=slave",
        {"east1 east2 east3": "failover_result=changed silenced=True ticket=new"},
    ),
    "values that a hook delegates unchanged": End(
        1,
        "east1 west2",
        "east1=master east2=slave east3=slave",
        {
            "east1": "failover_result=changed is_master=True rank=1 weight=10",
            "east2": "failover_result=changed is_master=False rank=2 weight=0",
            "east3": "failover_result=changed is_master=False rank=3 weight=5",
        },
    ),
}


def pairs(text):
    return dict(pair.split("=") for pair in text.split())


@pytest.fixture(scope="module")
def servers():
    with two_deployments() as started:
        yield started


@pytest.mark.parametrize("name", [pytest.param(name, marks=[pytest.mark.ci] * (name in IN_CI)) for name in FURTHER])
def test_user_play_ends_as_documented(servers, name):
    if name.startswith("a key beside") and tuple(map(int, __version__.split(".")[:2])) < (2, 19):
        pytest.skip("this ansible-core takes the whole dictionary for undefined")
    end = ENDS[name]
    with FURTHER[name].site(*servers) as site:
        ended = FURTHER[name].run(site)
        east, west = (it.nodes().index(it.master()) + 1 for it in (site.east, site.west))
        assert (ended.status, ended.moves, f"east{east} west{west}") == (end.status, end.moves, end.masters)
        assert [priority(node) for node in (*site.east.nodes(), *site.west.nodes())] == [*end.priorities, 100, 100, 100]
    assert ended.went_on == pairs(end.went_on)
    read = variables_read(ended)
    expected = {host: pairs(variables) for hosts, variables in end.reads.items() for host in hosts.split()}
    assert {host: {name: read[host][name] for name in names} for host, names in expected.items()} == expected
