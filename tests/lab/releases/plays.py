# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plays as users write them by the manual. The tests say how each must end."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass, field
from typing import Any

from lab.releases import deployments
from lab.servers.deployment import Deployment
from lab.sites.user_plays import LEAVE, NEXT, PlayOutcome, UserProject, make_user_project, play, playbook, role_task

RESULTS = (
    *("precheck_result", "postcheck_result", "postcheck_wait", "postcheck_marker_result"),
    *("failover_plan", "failover_result", "drain_plan", "drain_result", "drill_result", "move_back_result"),
    *("cordon_result", "forget_result", "replace_host_plan", "recover_result", "rolling_plan", "rolling_result"),
    *("fleet_result", "report_files"),
)
_STATE = "'undefined' if X is undefined else 'skipped' if X is skipped else 'failed' if X is failed else 'changed' if X is changed else 'ok'"


def show_variables_task(**expressions: str) -> dict[str, Any]:
    """A task that shows what a host can read: the state of each result, and these expressions."""
    shown = {**{name: _STATE.replace("X", name) for name in RESULTS}, **expressions}
    words = " ".join(f"{label}={{{{ {expression} }}}}" for label, expression in shown.items())
    return {"name": "Read the results", "debug": {"msg": f"READ {{{{ inventory_hostname }}}} {words}"}, "tags": "patch"}


@dataclass(frozen=True)
class UserPlay:
    """A playbook, the further words of its command, and the files of the site. `{east1}` and so on in the words are addresses of nodes.

    Attributes:
        east: Starts the servers of the group east, if the play needs special ones.
        runs: How often the command is run. The last run counts.
    """

    plays: Sequence[dict[str, Any]]
    words: str = ""
    files: Mapping[str, Any] = field(default_factory=dict)
    east: Callable[[], AbstractContextManager[Deployment]] | None = None
    runs: int = 1

    @contextmanager
    def site(self, east: Deployment, west: Deployment) -> Iterator[UserProject]:
        """A new site for this play, on these servers unless it has its own."""
        with (
            self.east() if self.east else nullcontext(east) as own,
            make_user_project(own, west, bool(self.east)) as site,
        ):
            yield site

    def run(self, site: UserProject) -> PlayOutcome:
        """Run it. Whoever could choose prefers the first host, so the end is no matter of chance."""
        for group, deployment in (("east", site.east), ("west", site.west)):
            ports = {"second_port": deployment.nodes()[1].port, "third_port": deployment.nodes()[2].port}
            first = {f"{role}_prefer": [f"{group}1"] for role in ("failover", "drain")}
            site.write(f"group_vars/{group}/lab.json", {**ports, **first})
        for name, content in self.files.items():
            site.write(name, content)
        nodes = {f"east{number}": node.address for number, node in enumerate(site.east.nodes(), 1)}
        return [site.run(*self.plays, words=self.words.format(**nodes)) for _ in range(self.runs)][-1]


def variables_read(ended: PlayOutcome) -> dict[str, dict[str, str]]:
    """What `show_variables_task` has shown, by host."""
    return {line.split()[0]: dict(re.findall(r" (\w+)=(\S*)", line)) for line in ended.shown("READ")}


# ---- a role meets a keyword of a play --------------------------------------------------------------------------------

OPTIONS: dict[str, dict[str, Any]] = {
    "failover": {"failover_avoid": LEAVE},
    "drain": {"drain_hosts": LEAVE},
    "precheck": {"precheck_patience": 0},
    "postcheck": {"postcheck_patience": 0},
    "cordon": {"cordon_hosts": LEAVE},
    "forget": {"forget_servers": ["192.0.2.9"]},
    "move_back": {"move_back_targets": {"mymaster": "east3:{{ third_port }}"}},
    "replace_host": {"replace_host_old": "east3", "replace_host_new": "127.0.0.39"},
    "recover": {},
    "drill": {"drill_allowed": True, "drill_expected_master": "east2:{{ second_port }}", "drill_stop_command": "false"},
}
SHUT_GATES: dict[str, dict[str, Any]] = {
    "failover": {"precheck_min_fit_replicas": 3, "precheck_patience": 0},
    "drain": {"drain_confirm": True},
    "precheck": {"precheck_min_fit_replicas": 3},
    "postcheck": {"postcheck_min_sentinels": 4},
    "cordon": {"cordon_not_after": "2020-01-01T00:00:00Z"},
    "forget": {"forget_not_after": "2020-01-01T00:00:00Z"},
    "move_back": {"move_back_confirm": True},
    "replace_host": {"replace_host_not_after": "2020-01-01T00:00:00Z"},
    "recover": {"recover_master_name": "unknown"},
    "drill": {"drill_confirm": True},
}
MOVING, CHECKING = ("failover", "drain"), ("precheck", "postcheck")


def play_with_keyword(role: str, keyword: str, form: str, serial: int = 0) -> UserPlay:
    """A role on the first two hosts of east, and with the keyword `two` of west, too."""
    # A check that passes would not show that it has run.
    is_shut = role not in MOVING or keyword in ("ignore_errors", "rescue")
    files = {"group_vars/all/options.json": OPTIONS[role]}
    files |= {"group_vars/all/shut.json": SHUT_GATES[role]} if is_shut else {}
    by_keyword: dict[str, dict[str, Any]] = {
        "when": {"when": "inventory_hostname == 'east2'"},
        "tags": {"tags": ["patch"]},
        "run_once": {"run_once": True},
        "delegate_to": {"delegate_to": "east3"},
        "ignore_errors": {"ignore_errors": True},
        "check": {"check_mode": True},
    }
    keywords = by_keyword.get(keyword, {})
    call = role_task(role, form, **keywords)
    if form == "include_role" and keyword != "when":
        call = {form: {**call[form], "apply": keywords}, "tags": ["patch"]}
    if keyword == "rescue":
        call = {"block": [call], "rescue": [{"debug": {"msg": "RESCUED {{ ansible_failed_result.msg | length > 0 }}"}}]}
    made = play(hosts="east1,east2,west1,west2" if keyword == "two" else "east1,east2", serial=serial)
    made |= {"strategy": "free" if keyword == "free" else "linear"}
    made |= {"tasks": [call, show_variables_task(), {**NEXT, "tags": ["patch"]}]}
    if form == "roles":
        made |= {"roles": [{"role": f"redis_ha.sentinel.{role}", **keywords}], "tasks": made["tasks"][1:]}
    return UserPlay([made], "--tags patch" if keyword == "tags" else "", files)


# ---- further plays of users ------------------------------------------------------------------------------------------

ROLES = (*OPTIONS, "fleet", "rolling", "report")
_WEB = {
    "web": {
        "web": {"hosts": dict.fromkeys(("web1", *ROLES, "by_roles", "by_include")), "vars": {"ask_role": "echo none"}}
    }
}
_SENTINELS_FOR_ALL = {"group_vars/web": {"redis_ha_sentinels": "{{ hostvars.east1.own_sentinel }}"}, **_WEB}
_HOOKS = {
    "before.yml": [{"command": "echo 4711", "register": "_ticket"}, {"set_fact": {"stage": "moving", "attempts": 3}}],
    "after.yml": [
        {"set_fact": {"cache_host": "{{ failover_result.new_master.host }}", "is_warm": True}},
        {"include_vars": "more.yml"},
    ],
    "more.yml": {"team": "cache"},
    "group_vars/all": {
        "cache_host": "127.0.0.32",
        "failover_before_tasks": "before.yml",
        "failover_after_tasks": "after.yml",
    },
    "host_vars/east1": {"is_warm": True},
    "host_vars/east2": {"is_warm": False},
}
_OF_HOOKS = {
    **{name: f"{name} | default('undefined')" for name in ("cache_host", "stage", "is_warm", "team", "own")},
    "_ticket": "_ticket.stdout | default('undefined')",
    "attempts": "attempts | default(0) is integer",
}
_LENT = {
    "host_vars/localhost": {
        "token": "{{ vault_token }}",
        "pager": {"url": "pager.example", "key": "{{ vault_key }}"},
        "failover_after_tasks": "hook.yml",
    },
}
_ASSERT = {"assert": {"that": "expected_master is defined"}}
_UNVALIDATED_PRECHECK = {"import_role": {"name": "redis_ha.sentinel.precheck", "rolespec_validate": False}}
_FAILOVER = role_task("failover")
_IS_MASTER = "lookup('redis_ha.sentinel.master', 'mymaster', sentinels=redis_ha_sentinels, result='parts').host == redis_ha_address"


def _after_a_hook(expression: str) -> UserPlay:
    hook = {"hook.yml": [{"set_fact": {"seen": f"{{{{ {expression} }}}}"}}]}
    later = play(show_variables_task(seen="seen | default('undefined')"), hosts="west")
    return UserPlay([playbook("failover"), later], "--limit west", {**_LENT, **hook})


def _rolling(*tasks: dict[str, Any], **variables: Any) -> dict[str, Any]:
    """The files for a rolling maintenance of east that runs these tasks."""
    options = {
        "redis_ha_sentinels": "{{ hostvars.east1.own_sentinel }}",
        "rolling_maintenance_tasks": "maintain.yml",
        "rolling_state_file": "state.json",
        "ansible_become": False,
    }
    given = {**options, **variables}
    return {"maintain.yml": list(tasks), "group_vars/east/rolling.json": given, "host_vars/localhost": given}


def _module(name: str, register: str, check_mode: bool = False, **options: Any) -> dict[str, Any]:
    arguments = {"sentinels": "{{ redis_ha_sentinels }}", **options}
    return {f"redis_ha.sentinel.{name}": arguments, "register": register, "check_mode": check_mode}


_FAILS_ONCE = {"raw": "cd {{ inventory_dir | quote }} && { test -e failed_once || ! touch failed_once; }"}
_FOR_THE_SECOND_HOST = [
    {"set_fact": {"redis_role": "replica"}},
    {"set_fact": {"redis_role": "master", "weight": 2}, "delegate_to": "east2", "delegate_facts": True},
    {"set_fact": {"weight": 1}},
]

FURTHER = {
    "skipped roles": UserPlay(
        [
            *(play(role_task(role, when=False), show_variables_task(), hosts=role) for role in ROLES),
            play(
                show_variables_task(), hosts="by_roles", roles=[{"role": "redis_ha.sentinel.failover", "when": False}]
            ),
            play(role_task("failover", "include_role", when=False), show_variables_task(), hosts="by_include"),
        ],
        "-i web",
        {**_WEB, "group_vars/web": {"redis_ha_master_name": "mymaster"}},
    ),
    "a role skipped after its run": UserPlay(
        [play(_FAILOVER, role_task("failover", when=False), show_variables_task(), hosts="east2")]
    ),
    "a skipped playbook": UserPlay(
        [
            {**playbook("failover"), "when": False},
            play(show_variables_task(), hosts="localhost", vars={"ask_role": "echo none"}),
        ]
    ),
    "hooks": UserPlay(
        [
            play(
                {"set_fact": {"stage": "idle", "own": "{{ inventory_hostname }}"}},
                _FAILOVER,
                show_variables_task(**_OF_HOOKS),
            )
        ],
        files=_HOOKS,
    ),
    "a target from the last result": UserPlay(
        [
            play(
                _FAILOVER,
                role_task("postcheck"),
                role_task(
                    "failover",
                    "include_role",
                    vars={"failover_target": "{{ failover_result.old_master.host }}", "failover_prefer": []},
                ),
                show_variables_task(),
            )
        ]
    ),
    "a check beside a web host": UserPlay(
        [play(_UNVALIDATED_PRECHECK, show_variables_task(), hosts="east1,east2,web1")], "-i web", _SENTINELS_FOR_ALL
    ),
    "a move beside a web host": UserPlay(
        [play(_FAILOVER, show_variables_task(), hosts="east2,web1", vars=OPTIONS["failover"])],
        "-i web",
        _SENTINELS_FOR_ALL,
    ),
    "a default for a variable of localhost": _after_a_hook("token | default('none')"),
    "a key beside an undefined one of localhost": _after_a_hook("pager.url | default('none')"),
    "a cordon that is saved later": UserPlay(
        [
            play(
                *(
                    role_task("cordon", "include_role", vars={"cordon_rewrite_config": saves})
                    for saves in (False, True)
                ),
                show_variables_task(saved="'replica-priority 2000000100' in lookup('file', config_file)"),
                hosts="east3",
                vars=OPTIONS["cordon"],
            )
        ]
    ),
    "a free strategy and a deployment for each host": UserPlay(
        [
            play(
                _FAILOVER,
                show_variables_task(),
                hosts="east2,west2",
                strategy="free",
                vars={"redis_ha_run_once": False, **OPTIONS["failover"]},
            )
        ]
    ),
    "a free strategy and one host that meets the condition": UserPlay(
        [
            play(
                role_task("failover", "include_role", when="inventory_hostname == 'east2'"),
                show_variables_task(),
                hosts="east2,east3",
                strategy="free",
            )
        ]
    ),
    "a time limit of one host": UserPlay(
        [play(_FAILOVER, show_variables_task())], files={"host_vars/east2": {"postcheck_timeout": 600}}
    ),
    "other options of one host": UserPlay(
        [play(_FAILOVER, show_variables_task())],
        files={
            "host_vars/east1": {"failover_target": "east3"},
            "host_vars/east2": {"failover_disconnect_clients": "late"},
        },
    ),
    "the play's own expected_master": UserPlay(
        [play(_ASSERT, _FAILOVER, show_variables_task())], "-e expected_master={east2}"
    ),
    "the play's own expected_master, host by host": UserPlay(
        [play(_ASSERT, _FAILOVER, show_variables_task(), hosts="east2,east3", serial=1, vars=OPTIONS["failover"])],
        "-e expected_master=east2",
    ),
    "an expected_master that is not": UserPlay([play(_FAILOVER, show_variables_task())], "-e expected_master={east3}"),
    "the play's own avoid and not_after": UserPlay(
        [play(_FAILOVER, show_variables_task())], "-e avoid=east2 -e not_after=2999-01-01T00:00:00Z"
    ),
    "a start at a task under a limit": UserPlay(
        [playbook("failover"), play(show_variables_task(), hosts="west")],
        "--limit west --start-at-task 'Check the variables'",
    ),
    "a condition on the master": UserPlay(
        [play(role_task("failover", when=_IS_MASTER), show_variables_task(), hosts="east2")]
    ),
    "a loss in module_defaults": UserPlay(
        [
            play(
                _FAILOVER,
                show_variables_task(strategy="failover_result.strategy"),
                module_defaults={"redis_ha.sentinel.failover": {"accept_loss": True, "strategy": "plain"}},
            )
        ]
    ),
    "a maintenance of a machine with two names and two addresses": UserPlay(
        [playbook("rolling_maintenance")],
        "-i web",
        {
            **_rolling(NEXT, rolling_hosts="east1"),
            "web": {"web": {"hosts": {"web1": {"ansible_host": deployments.HOSTS[0]}}}},
            "host_vars/east1": {
                "ansible_host": deployments.HOSTS[0],
                "redis_ha_address": deployments.SECOND_ADDRESS,
            },
        },
        east=deployments.sentinel_on_a_second_address,
    ),
    "a maintenance resumed at a replica that was always too small": UserPlay(
        [playbook("rolling_maintenance")],
        files=_rolling(_FAILS_ONCE, NEXT, rolling_hosts="east"),
        east=deployments.replica_with_small_maxmemory,
        runs=2,
    ),
    "a fact for all hosts but one": UserPlay(
        [
            play(
                role_task("failover", "include_role", when="inventory_hostname != 'west1'"),
                show_variables_task(redis_role="redis_role", weight="weight + 10"),
                hosts="east,west1",
                vars={"failover_after_tasks": "hook.yml"},
            )
        ],
        files={"hook.yml": _FOR_THE_SECOND_HOST},
    ),
    "a lifted cordon that could not be saved": UserPlay(
        [
            play(
                _module("cordon", "cordoned", hosts=LEAVE),
                _module("cordon", "lifted", hosts=LEAVE, state="absent"),
                _module("cordon", "dry_run", True, hosts=LEAVE, state="absent"),
                _module("cordon", "real_run", hosts=LEAVE, state="absent"),
                show_variables_task(
                    **{name: f"{name}.changed" for name in ("cordoned", "lifted", "dry_run", "real_run")}
                ),
                hosts="east3",
            )
        ],
        east=deployments.nodes_with_unwritable_config,
    ),
    "the status of a master that is monitored by name": UserPlay(
        [
            play(
                _module("status_info", "seen", fail_on="warning"),
                show_variables_task(status="seen.status"),
                hosts="east3",
            )
        ],
        east=deployments.monitored_by_name,
    ),
}

_IS_MASTER_OF_EACH = {
    "set_fact": {"is_master": "{{ hostvars[item].redis_ha_address == failover_result.new_master.host }}"},
    "loop": "{{ ansible_play_batch }}",
    "delegate_to": "{{ item }}",
    "delegate_facts": True,
}


def _on_a_shared_machine(**variables: Any) -> UserPlay:
    """A maintenance of the master's host. The only replica that can be promoted has the same ansible_host."""
    shared = {f"host_vars/{host}": {"ansible_host": deployments.SECOND_ADDRESS} for host in ("east1", "east2")}
    files = {**_rolling(NEXT, rolling_hosts="east1", **variables), **shared}
    return UserPlay([playbook("rolling_maintenance")], files=files, east=deployments.third_node_never_promoted)


FURTHER |= {
    "a boolean for each host, there and back": UserPlay(
        [
            play(
                *(
                    role_task("failover", "include_role", vars={"failover_target": host, "failover_prefer": []})
                    for host in ("east2", "east1")
                ),
                show_variables_task(is_master="is_master"),
                hosts="east",
                vars={"failover_after_tasks": "hook.yml"},
            )
        ],
        files={"hook.yml": [_IS_MASTER_OF_EACH]},
        east=deployments.third_node_never_promoted,
    ),
    "a maintenance of a replica that always rewrites": UserPlay(
        [playbook("rolling_maintenance")],
        files=_rolling(NEXT, rolling_hosts="east2", rolling_timeout=30, rolling_poll_interval=3),
        east=deployments.replica_that_always_rewrites,
    ),
    "a routine rewrite in the master's zone": UserPlay(
        [play(_module("failover", "moved", master_name="mymaster"), hosts="east2")],
        east=deployments.rewrite_in_the_masters_zone,
    ),
    "a restart on a shared machine": _on_a_shared_machine(
        rolling_maintenance_tasks="restart", rolling_services=[], rolling_after_tasks="maintain.yml"
    ),
    "own tasks on a shared machine": _on_a_shared_machine(),
}


def _fact_for(host: str, **facts: Any) -> dict[str, Any]:
    return {"set_fact": facts, "delegate_to": host, "delegate_facts": True}


def _facts_after_a_hook(earlier: Mapping[str, Any], files: Mapping[str, Any], *new: str) -> UserPlay:
    """A switchover on three hosts that have some earlier facts. It shows those, and the new ones."""
    shown = show_variables_task(**{name: name for name in (*earlier, *new)})
    tasks = ({"set_fact": earlier}, _FAILOVER, shown)
    return UserPlay([play(*tasks, hosts="east", vars={"failover_after_tasks": "hook.yml"})], files=files)


_ON_EAST2 = "{{ inventory_hostname == 'east2' }}"
FURTHER |= {
    "a new weight for all hosts but one": _facts_after_a_hook(
        {"weight": 5, "share": 5, "in_pool": _ON_EAST2},
        {
            "hook.yml": [
                {"set_fact": {"weight": 10, "share": 10, "in_pool": True}},
                _fact_for("east2", weight=0),
                {**_fact_for("{{ item }}", share=0), "loop": ["east2"]},
                _fact_for("{{ ansible_play_batch[1] }}", in_pool=False),
            ]
        },
    ),
    "a role's fact that a hook copies to the controller": _facts_after_a_hook(
        {"ticket": "old"},
        {
            "hook.yml": [
                {"include_role": {"name": "silence"}},
                _fact_for("localhost", silenced="{{ silenced }}", ticket="{{ ticket }}"),
            ],
            "roles/silence/tasks/main.yml": [{"set_fact": {"silenced": True, "ticket": "new"}}],
        },
        "silenced",
    ),
    "values that a hook delegates unchanged": _facts_after_a_hook(
        {"is_master": _ON_EAST2, "weight": 5, "rank": 3},
        {
            "hook.yml": [
                {"set_fact": {"is_master": False, "weight": 10}},
                _IS_MASTER_OF_EACH,
                _fact_for("east2", weight=0),
                _fact_for("east3", weight=5),
                {"include_role": {"name": "rank"}},
            ],
            "roles/rank/tasks/main.yml": [_fact_for(f"east{number}", rank=number) for number in (1, 2, 3)],
        },
    ),
}
