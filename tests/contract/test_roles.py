# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One option has one type, one default and one set of choices: in module, role, playbook, survey and credential."""

from __future__ import annotations

import ast
import functools
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.argspec import (
    CORDON,
    DRAIN,
    FAILOVER,
    FORGET,
    HEALTH,
    MARKER,
    MOVE,
    RECOVER,
    REPLACE_HOST,
    REPLICA,
    SERVERS,
    WAIT,
    WATCH,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.ranges import RANGES
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import CHECKS
from ansible_collections.redis_ha.sentinel.plugins.modules import failover as failover_module
from ansible_collections.redis_ha.sentinel.plugins.modules import status_info
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.move import MOVE_VARIABLE
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common.variables import ARTIFACTS, ROLE_RESULTS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard import catalog
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.options import READ_LATE
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.failover.results import EMPTY_RESULT
from jinja2 import Undefined
from jinja2.nativetypes import NativeEnvironment
from tools.artifact import source_for_awx
from tools.generate_options import generated
from tools.surface import variables_set_by

ROOT = Path(__file__).resolve().parents[2]
AWX = ROOT / "awx"
ROLES = (
    "precheck",
    "postcheck",
    "failover",
    "drain",
    "drill",
    "rolling",
    "move_back",
    "replace_host",
    "recover",
    "cordon",
    "forget",
)
PLAYBOOKS = (
    "status",
    "precheck",
    "postcheck",
    "failover",
    "drain",
    "move_back",
    "replace_host",
    "recover",
    "cordon",
    "forget",
    "rolling_maintenance",
    "drill",
    "history",
    "fleet",
    "fleet_report",
)
DEPLOYMENTS = ("fleet", "fleet_report")
"""Playbooks in whose inventory each host stands for a deployment."""
ON_HOSTS = ("rolling_maintenance", "drill")
"""Playbooks that work on the hosts of the servers, and so need an inventory of these hosts."""
TEMPLATES = tuple(name for name in PLAYBOOKS if name not in (*ON_HOSTS, *DEPLOYMENTS))
ASKED_WITHOUT_DEFAULT = ("sentinels", "rolling_state_file")
"""Questions that do not offer the variable's default. A job of AWX has no environment of the user, and its home folder is gone when the job ends."""
SURVEYS = (*PLAYBOOKS, "workflow", "switchover")
FLAT = {"text", "textarea", "password", "integer", "float", "multiplechoice", "multiselect"}

WINDOW = ("confirm", "history_file", "report")
MOVING = ("failover", "drain", "drill", "rolling", "move_back", "replace_host")
# The modules' options that a role's variables stand for. Some variables have a prefix before the name of the option.
MEANING: dict[str, list[tuple[dict[str, Any], str]]] = {
    "precheck": [(HEALTH, "")],
    "postcheck": [(WAIT, ""), (HEALTH, ""), (MARKER, "marker_")],
    "failover": [(FAILOVER, "")],
    "drain": [(DRAIN, "")],
    "drill": [(WATCH, "")],
    "rolling": [(SERVERS, ""), ({"max_parallel": DRAIN["max_parallel"]}, "")],
    "replace_host": [
        ({name: REPLICA[name] for name in ("accept_loss", "timeout", "stall_timeout")}, ""),
        ({"ports": REPLACE_HOST["ports"]}, ""),
    ],
    "cordon": [(CORDON, "")],
    "forget": [(FORGET, "")],
    "recover": [({**RECOVER, "master_name": {"type": "str"}}, "")],
    "move_back": [({name: DRAIN[name] for name in ("targets", "max_parallel")}, "")],
}
# The variables of a role that stand for no option of a module.
OWN = {
    "precheck": {"waivers"},
    "postcheck": {"waivers", "marker"},
    "failover": {
        *("precheck", "postcheck", "report", "set_stats", "confirm"),
        *("before_tasks", "after_tasks", "failure_tasks", "history_file"),
    },
    "drain": {"set_stats", *WINDOW},
    "drill": {
        *("allowed", "host", "stop_command", "start_command", "become"),
        *("give_back", "set_stats", *WINDOW),
    },
    "rolling": {
        *("hosts", "serial", "min_replicas", "give_back", "state_file", "postcheck", "cordon", "set_stats"),
        *("maintenance_tasks", "before_tasks", "after_tasks", "failure_tasks"),
        *("services", "packages", "reboot_timeout", "resume", "resume_with_new_hosts", "not_after", *WINDOW),
    },
    "replace_host": {"old", "new", "stop_sentinel_tasks", "set_stats", *WINDOW},
    "cordon": {"set_stats", "not_after", *WINDOW},
    "forget": {"set_stats", "not_after", *WINDOW},
    "recover": {"plan_only", "set_stats", *WINDOW},
    "move_back": {"state_file", "set_stats", *WINDOW},
}
OTHERS = "redis_ha_other_variables"
WHERE = {"delegate_to", "run_once", "python_interpreter"}
# Ansible reserves these names. So a playbook takes these options only with the prefix of the role.
RESERVED = {"strategy", "timeout"}


def load(path: Path) -> Any:
    return DataLoader().load_from_file(str(path))


def specs(role: str) -> dict[str, dict[str, Any]]:
    options: dict[str, dict[str, Any]] = load(ROOT / f"roles/{role}/meta/argument_specs.yml")["argument_specs"]["main"][
        "options"
    ]
    return options


def own_specs(role: str) -> dict[str, dict[str, Any]]:
    """The variables of a role, by their names without the role's prefix."""
    return {name.removeprefix(f"{role}_"): rules for name, rules in specs(role).items() if name.startswith(f"{role}_")}


def shared_specs(role: str) -> dict[str, dict[str, Any]]:
    return {name: rules for name, rules in specs(role).items() if name.startswith("redis_ha_") and name != OTHERS}


def defaults(role: str) -> dict[str, Any]:
    found: dict[str, Any] = load(ROOT / f"roles/{role}/defaults/main.yml")
    return found


def rendered(value: Any) -> Any:
    """The value that a default has when no other variable is set."""
    if not isinstance(value, str) or "{{" not in value:
        return value
    result: Any = NativeEnvironment().from_string(str(value)).render(undef=Undefined)
    return None if isinstance(result, Undefined) else result


def plain(value: Any) -> Any:
    """A value, or None for a value that means "left out". A module writes None for that; a role writes 0 or an empty value."""
    return None if value in ("", [], {}, 0) and value is not False else value


def module_option(role: str, name: str) -> dict[str, Any] | None:
    for option, own_name in catalog.ROLES[role].move.items():
        if name == own_name:
            return MOVE[option]
    for group, prefix in MEANING[role]:
        if prefix and name.startswith(prefix) and name.removeprefix(prefix) in group:
            return dict(group[name.removeprefix(prefix)])
    for group, prefix in MEANING[role]:
        if not prefix and name in group:
            return dict(group[name])
    return None


# ---- roles ---------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("role", [*ROLES, "fleet"])
def test_defaults_are_as_documented(role: str) -> None:
    real = defaults(role)
    assert set(real) <= set(specs(role))
    for option, rules in own_specs(role).items():
        name = f"{role}_{option}"
        if "default" in rules:
            assert rendered(real[name]) == rules["default"], name
        elif rules.get("required"):
            assert not rendered(real.get(name)), name
        else:
            assert option == "python_interpreter" or rendered(real.get(name)) in ("", [], {}, None), name


@pytest.mark.parametrize("role", catalog.ROLES)
def test_no_role_argument_spec_has_empty_default(role: str) -> None:
    """With a default, Ansible's validation refuses null, which is how ansible-core 2.19 and later read a blank answer of AWX."""
    assert [name for name, rules in specs(role).items() if rules.get("default") in ("", [], {})] == []


@pytest.mark.parametrize("role", ROLES)
def test_role_variables_match_module_option_types_choices_and_defaults(role: str) -> None:
    for name, rules in own_specs(role).items():
        option = module_option(role, name)
        if option is None:
            assert name in OWN[role] | WHERE, name
            continue
        assert name not in OWN[role] | WHERE
        assert rules["type"] == option["type"], name
        assert rules.get("elements") == option.get("elements"), name
        assert rules.get("choices") == option.get("choices"), name
        assert rules.get("required", False) == option.get("required", False), name
        assert plain(rules.get("default")) == plain(option.get("default")), name


def test_the_failover_role_has_every_option_of_the_module() -> None:
    assert set(own_specs("failover")) == set(FAILOVER) | OWN["failover"] | WHERE


def calls(path: Path) -> list[tuple[str, dict[str, Any]]]:
    """Every call of one of the collection's modules in a file of tasks, at any depth: the module's name and its options."""
    found = []

    def look(tasks: Any) -> None:
        for task in tasks or []:
            for key, value in task.items():
                if key.startswith("redis_ha.sentinel."):
                    found.append((key.removeprefix("redis_ha.sentinel."), value))
                elif key in ("block", "rescue", "always"):
                    look(value)

    look(load(path))
    return found


def test_failover_drain_and_check_roles_forward_module_options() -> None:
    passed = {name: set(options) for name, options in calls(ROOT / "roles/failover/tasks/redis_ha_move.yml")}
    assert passed == {"failover": set(FAILOVER) - set(MOVE)}
    passed = {name: set(options) for name, options in calls(ROOT / "roles/drain/tasks/module.yml")}
    assert passed == {"drain": set(DRAIN) - set(MOVE) - {"_edited"}}
    passed = {name: set(options) for name, options in calls(ROOT / "roles/precheck/tasks/check.yml")}
    assert passed["health_check"] == set(HEALTH) - {"baseline"}
    passed = {name: set(options) for name, options in calls(ROOT / "roles/postcheck/tasks/wait.yml")}
    assert passed == {"wait_for_replicas": set(WAIT)}
    passed = {name: set(options) for name, options in calls(ROOT / "roles/postcheck/tasks/marker.yml")}
    assert passed["replication_marker"] == set(MARKER)
    passed = {name: set(options) for name, options in calls(ROOT / "roles/postcheck/tasks/check.yml")}
    assert passed["health_check"] <= set(HEALTH)


@pytest.mark.parametrize("role", catalog.ROLES)
def test_every_failover_and_drain_task_receives_switchover_options(role: str) -> None:
    tasks = [task for path in ROOT.glob(f"roles/{role}/tasks/*.yml") for task in all_tasks(load(path))]
    modules = ("redis_ha.sentinel.failover", "redis_ha.sentinel.drain")
    moves = [(task, task[module]) for task in tasks for module in modules if module in task]
    assert bool(moves) == (role in MOVING)
    for task, arguments in moves:
        follow_up = " | combine({'prefer': [], 'not_after': ''})" if task["register"] == "__failover_restore" else ""
        passed = f"__{role}_guard.move{follow_up}"
        assert task["vars"][MOVE_VARIABLE] == f"{{{{ {passed} }}}}", task["name"]
        assert not set(arguments) & set(catalog.ROLES[role].move), "the dictionary would replace these"


@pytest.mark.parametrize("role", MOVING)
def test_roles_forward_all_applicable_switchover_options(role: str) -> None:
    """A role that chooses the new master has no `prefer`; a rolling maintenance checks its deadline between hosts."""
    decided = {"failover": set(), "drain": set(), "rolling": {"prefer", "not_after"}}.get(role, {"prefer"})
    passed = catalog.move_options(role, {option: option for option in own_specs(role)})
    assert set(passed) == set(MOVE) - decided
    assert all(source in (option, f"move_{option}") for option, source in passed.items())


@pytest.mark.parametrize("role", [role for role in catalog.ROLES if role not in ("report", "fleet")])
def test_role_tasks_use_every_option_and_do_not_bypass_validation(role: str) -> None:
    files = [path for part in ("tasks", "vars") for path in (ROOT / "roles" / role / part).glob("*.yml")]
    templates = " ".join(
        re.findall(r"\{\{.*?\}\}|when:.*?\n(?: +- [^:\n]*\n)*", "".join(map(Path.read_text, files)), re.DOTALL)
    )
    options = set(catalog.own_specs(role))
    # A filter or the action close_window reads these, from all options of the role.
    by_plugins = {"report", "history_file", "set_stats"}
    by_plugins |= {"failover": {"after_tasks", "failure_tasks"}, "precheck": {"waivers"}, "postcheck": {"waivers"}}.get(
        role, set()
    )
    read = set(re.findall(rf"__{role}_(?:options|of_the_run)\.(\w+)", templates))
    if f"__{role}_guard.move" in templates:
        read |= set(catalog.ROLES[role].move.values())
    if any("tasks_from: approve" in path.read_text() for path in files):
        read.add("confirm")
    if role == "rolling":
        steps = "".join(path.read_text() for path in ROOT.glob("plugins/plugin_utils/_roles/rolling/*.py"))
        read |= set(
            re.findall(r"\w+", " ".join(re.findall(r'(?:self|turn)\.\w*options[(\[]\s*(".*?")\s*[)\]]', steps)))
        )
        # The filter task_files finds the hooks, as for the role failover.
        by_plugins |= {"before_tasks", "after_tasks"}
    assert read - by_plugins == options - READ_LATE - by_plugins
    # The actions read where and how often their modules run. A rolling maintenance also passes that on to another role.
    in_templates = READ_LATE if role == "rolling" else READ_LATE - {"delegate_to", "python_interpreter", "run_once"}
    # The action rolling_steps reads these. tests/integration/hosts shows that they are followed.
    in_templates -= {"services", "packages"}
    # The guard has these only with their secrets masked.
    in_templates |= {"stop_command", "start_command"}
    assert set(re.findall(rf"(?<![\w.])(?<!decide\('){role}_(\w+)", templates)) & options == options & in_templates


def test_all_roles_share_identical_connection_variables() -> None:
    first = shared_specs(ROLES[0])
    assert all(shared_specs(role) == first for role in ROLES[1:])
    assert {name.removeprefix("redis_ha_") for name in first} == set(CONNECTION)
    for name, rules in first.items():
        option = CONNECTION[name.removeprefix("redis_ha_")]
        assert (rules["type"], rules.get("elements")) == (option["type"], option.get("elements")), name
        assert rules.get("no_log", False) == option.get("no_log", False), name
        assert "default" not in rules, "the module decides, or the environment"
        named = re.findall(r"E\((\w+)\)", " ".join(rules["description"]))
        assert named == option.get("fallback", (None, []))[1], name


def test_generated_role_argument_specs_are_up_to_date() -> None:
    """If this fails, run `make generate`."""
    wanted = generated()
    assert {ROOT / f"roles/{role}/meta/argument_specs.yml" for role in ROLES} < set(wanted)
    assert [path for path, text in wanted.items() if path.read_text() != text] == []


@pytest.mark.parametrize(
    "path",
    [
        *(f"roles/{role}/tasks/{'main' if role == 'rolling' else 'redis_ha_run'}.yml" for role in ROLES),
        "roles/rolling/tasks/redis_ha_host.yml",
        "playbooks/status.yml",
    ],
)
def test_the_options_of_the_connection_reach_the_modules(path: str) -> None:
    given = next(part["module_defaults"] for part in all_tasks(load(ROOT / path)) if "module_defaults" in part)
    assert given["group/redis_ha.sentinel.all"].startswith("{{ lookup('redis_ha.sentinel.connection_options') ")


def test_placeholder_failover_result_has_same_keys_as_module_result() -> None:
    returned = yaml.safe_load(failover_module.RETURN)
    assert set(EMPTY_RESULT) - {"changed"} == set(returned)
    for name, rules in returned.items():
        empty: object = {"list": [], "dict": {}}.get(rules["type"])
        assert EMPTY_RESULT[name] in (empty, None) or name in ("outcome", "phase", "lossless_reason"), name


@pytest.mark.parametrize("role", [*ROLES, "fleet"])
def test_the_readme_names_no_variable_that_the_role_lacks(role: str) -> None:
    text = (ROOT / f"roles/{role}/README.md").read_text()
    named = set(re.findall(rf"`({role}_\w+)`", text))
    assert named <= set(specs(role)) | set(
        re.findall(rf"\bC\(({role}_\w+)\)", (ROOT / f"roles/{role}/meta/argument_specs.yml").read_text())
    )


def test_variables_set_by_roles_match_declared_result_variables() -> None:
    names = {
        name
        for role in (*ROLES, "report", "fleet", "window")
        for path in (ROOT / f"roles/{role}/tasks").glob("*.yml")
        for name in variables_set_by(load(path) or ())
    }
    assert {name for name in names if not name.startswith(("__", "{{ __window_"))} | {
        "failover_failure"
    } == ROLE_RESULTS


def test_every_check_can_be_waived_by_the_name_that_the_documentation_has() -> None:
    assert set(re.findall(r"^\| `(\w+)` \|", (ROOT / "docs/reference/checks.md").read_text(), re.MULTILINE)) == set(
        CHECKS
    )


@pytest.mark.parametrize("role", ROLES)
def test_every_role_accepts_redis_ha_other_variables(role: str) -> None:
    assert specs(role)[OTHERS] == specs("failover")[OTHERS]


def all_tasks(found: Any) -> Iterator[dict[str, Any]]:
    """Every task of a file of tasks or plays, at any depth. A task has the keyword `become` of its block or play if it has none of its own."""
    for task in found or []:
        yield task
        for part in ("tasks", "block", "rescue", "always"):
            inherited = {"become": task["become"]} if "become" in task else {}
            yield from all_tasks([{**inherited, **inner} for inner in task.get(part) or []])


FILES = sorted((*ROOT.glob("roles/*/tasks/*.yml"), *ROOT.glob("playbooks/*.yml")))


def test_failback_of_a_rolling_maintenance_sets_every_option_of_move_back() -> None:
    """One that is left out, such as `not_after`, would have its default. The state file has the targets."""
    tasks = all_tasks(load(ROOT / "roles/rolling/tasks/redis_ha_give_back.yml"))
    (given,) = (it["vars"] for it in tasks if "ansible.builtin.include_role" in it)
    assert {it for it in defaults("move_back") if it.startswith("move_back_")} - set(given) == {
        "move_back_targets",
        "move_back_run_once",
    }


def test_every_delegated_task_sets_become_explicitly() -> None:
    """With `ansible-playbook -b`, Ansible would run a task that is delegated to the controller as root."""
    tasks = [(path, task) for path in FILES for task in all_tasks(load(path))]
    # The import of a role delegates only its hooks, which are the user's.
    tasks = [(path, task) for path, task in tasks if "ansible.builtin.import_role" not in task]
    assert not [(path, task["name"]) for path, task in tasks if "delegate_to" in task and "become" not in task]


def test_tasks_get_delegate_host_and_interpreter_only_from_delegate_lookup() -> None:
    """`ROLE_delegate_to` may be a group or a list."""
    own_choice = re.compile(r" delegate_to: .*_delegate_to|ansible_python_interpreter:(?!.*sentinel.delegate)")
    assert not [path for path in FILES if own_choice.search(path.read_text())]


def test_no_copy_or_command_task_is_delegated_to_localhost() -> None:
    """The inventory may set `ansible_become` and another Python for all hosts. These variables go before the keywords of a task."""
    tasks = [task for path in FILES for task in all_tasks(load(path)) if task.get("delegate_to") == "localhost"]
    writing = [task for task in tasks if {"ansible.builtin.copy", "ansible.builtin.command"} & set(task)]
    assert writing == [], "the action plugins of the collection write them"


def test_every_expanduser_filter_is_followed_by_realpath() -> None:
    """Ansible itself looks for a relative path beside the playbook, which is in the installed collection."""
    text = "".join(path.read_text() for path in (*FILES, *ROOT.glob("roles/*/vars/*.yml")))
    assert text.count("| ansible.builtin.expanduser") == text.count(
        "| ansible.builtin.expanduser | ansible.builtin.realpath"
    )


# ---- playbooks -----------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("role", [role for role in ROLES if role != "rolling"])
def test_roles_have_same_entry_tasks_as_failover_role(role: str) -> None:
    """What plays prove of the way into the role failover then holds for all. A role may register results for a play that skips it."""

    def entry(name: str) -> str:
        tasks = [
            {key: value for key, value in task.items() if key not in ("name", "block", "register")}
            for task in all_tasks(load(ROOT / f"roles/{name}/tasks/main.yml"))
            if not {"redis_ha.sentinel.keep", "ansible.builtin.import_role"} & set(task)
        ]
        return re.sub(rf"{name}(?=_guard|\")", "ROLE", json.dumps(tasks))

    assert entry(role) == entry("failover")


def test_every_play_sets_the_linear_strategy() -> None:
    """The strategies `free` and `host_pinned`, which ansible.cfg may set, ignore `run_once`, and refuse `add_host` and `pause`."""
    plays = [play for path in ROOT.glob("playbooks/*.yml") for play in load(path)]
    assert {play.get("strategy") for play in plays} == {"ansible.builtin.linear"}


@functools.cache
def playbook_names() -> dict[str, tuple[dict[str, Any], Any]]:
    """The options that the playbooks take by the module's own name, each with its rules and its default in the playbooks."""
    return {
        name: (CONNECTION.get(name) or FAILOVER.get(name) or own_specs("failover")[name], catalog.defaults()[variable])
        for variable, name in catalog.short_names("fleet").items()
    }


def test_playbooks_are_in_catalog_and_set_redis_ha_playbook() -> None:
    assert set(catalog.PLAYBOOKS) == {path.stem for path in ROOT.glob("playbooks/*.yml")}
    for name in catalog.PLAYBOOKS.keys() - {"fleet_report"}:
        for play in load(ROOT / f"playbooks/{name}.yml"):
            assert play["vars"]["redis_ha_playbook"] == name
            assert set(play["vars"]) >= set(catalog.short_names(name))


def test_design_doc_lists_every_private_ansible_attribute_used_by_plugins() -> None:
    """Those that Ansible gives to a plugin, such as `self._task`, are its interface, and a named tuple's are public."""
    rows = (ROOT / "docs/internals/design.md").read_text().splitlines()
    used = {
        (f"{path.parent.name}/{path.name}", node.attr)
        for path in ROOT.glob("plugins/**/*.py")
        if not {"module_utils", "modules"} & set(path.relative_to(ROOT).parts)
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Attribute)
        and re.fullmatch(r"_(?!_|asdict|fields|replace)\w+", node.attr)
        and ast.unparse(node.value) not in ("self", "super()")
    }
    assert ("_guard/inventory.py", "_extra_vars") in used
    assert [pair for pair in sorted(used) if not any(all(f"`{it}`" in row for it in pair) for row in rows)] == []


def test_playbooks_accept_module_options_without_role_prefix() -> None:
    assert set(playbook_names()) == (set(CONNECTION) | set(FAILOVER) | {"confirm", "history_file"}) - RESERVED


def test_drain_playbook_accepts_switchover_options_without_role_prefix() -> None:
    taken = set(catalog.short_names("drain").values()) - set(CONNECTION)
    assert taken == {*MOVE, "master_name", "avoid", "confirm", "history_file"} - RESERVED


def test_playbooks_have_the_defaults_of_the_modules() -> None:
    for name, (option, default) in playbook_names().items():
        if name == "sentinels":
            assert default == [], "the module decides, or the environment"
        else:
            assert plain(default) == plain(option.get("default")), name


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_every_playbook_has_awx_wrapper(playbook: str) -> None:
    (play,) = load(AWX / f"{playbook}.yml")
    assert play["ansible.builtin.import_playbook"] == f"redis_ha.sentinel.{playbook}"
    plays = load(ROOT / f"playbooks/{playbook}.yml")
    assert plays[0]["hosts"].startswith("{{ query('redis_ha.sentinel.play_hosts', 'all'")
    assert {real["gather_facts"] for real in plays} == {False}
    assert len(plays) > 2 or play["name"] == plays[-1]["name"]


# ---- surveys -------------------------------------------------------------------------------------------------------


def survey(name: str) -> list[dict[str, Any]]:
    questions: list[dict[str, Any]] = json.loads((AWX / f"surveys/{name}.json").read_text())["spec"]
    return questions


def variable_of(name: str) -> dict[str, Any]:
    """The rules of a variable that a survey asks for."""
    if name == "fail_on":
        return status_info.OPTIONS[name]
    if name in ("nodes", "keep_diverged"):
        return RECOVER[name]
    names = playbook_names()
    if name in names:
        return names[name][0]
    for role in (*ROLES, "report", "fleet"):
        if name.startswith(f"{role}_"):
            return specs(role)[name]
    raise AssertionError(f"nobody takes {name}")


@pytest.mark.parametrize("name", SURVEYS)
def test_survey_questions_are_unique_simply_typed_and_ask_no_secrets(name: str) -> None:
    questions = survey(name)
    variables = [question["variable"] for question in questions]
    assert len(set(variables)) == len(variables)
    assert {question["type"] for question in questions} <= FLAT
    assert all(question["question_name"] for question in questions)
    assert not any(CONNECTION.get(variable, {}).get("no_log") for variable in variables), "secrets come by credential"


@pytest.mark.parametrize(
    ("name", "question"),
    [(name, question) for name in SURVEYS for question in survey(name)],
    ids=lambda it: it if isinstance(it, str) else it["variable"],
)
def test_survey_question_matches_variable_type_default_and_range(name: str, question: dict[str, Any]) -> None:
    option = variable_of(question["variable"])
    kinds = {
        "str": {"text"},
        "path": {"text"},
        "list": {"text"},
        "dict": {"text"},
        "int": {"integer"},
        "float": {"float", "integer"},
        "bool": {"multiplechoice"},
    }
    if option.get("choices") or option["type"] == "bool":
        assert question["type"] == "multiplechoice"
        assert question["choices"] == (option.get("choices") or ["true", "false"])
    else:
        assert question["type"] in kinds[option["type"]]
    # A question without a default leaves the value to the inventory and the role.
    # AWX refuses a launch that lacks a required answer, even if the question has a default.
    assert not (question["required"] and question.get("default"))
    if "default" in question and not option.get("required") and question["variable"] not in ASKED_WITHOUT_DEFAULT:
        given = {"true": True, "false": False}.get(question["default"], question["default"])
        assert plain(given) == plain(option.get("default"))
    if question["type"] in ("integer", "float"):
        least, most = question["min"], question["max"]
        assert least is not None
        assert least < most
        base = re.sub(
            "^(failover|precheck|postcheck|drain|rolling|move_back|replace_host|drill)_", "", question["variable"]
        )
        if base in RANGES:
            smallest, greatest = RANGES[base]
            # Where the module's option has no default, the answer 0 means "left out".
            assert least in (smallest, 0)
            assert most <= greatest
            # The limits of a question are whole numbers.
            assert int(least) == int(smallest) or option.get("default") in (None, 0)


def test_workflow_survey_equals_failover_survey() -> None:
    assert survey("workflow") == survey("failover")


def test_switchover_survey_is_short_subset_of_failover_survey() -> None:
    assert len(survey("switchover")) <= 11
    assert [question for question in survey("switchover") if question not in survey("failover")] == []


def test_awx_artifact_names_do_not_collide_with_role_variables() -> None:
    """AWX hands it to the next node of a workflow as an extra variable. Nothing can override an extra variable."""
    names = set(ARTIFACTS)
    for role in (*ROLES, "report"):
        text = "".join(path.read_text() for path in (ROOT / f"roles/{role}").rglob("*.yml"))
        used = set(re.findall(r"\bredis_ha_\w+", text)) & names
        assert used <= {f"redis_ha_{role}", "redis_ha_report"}
        assert f"redis_ha_{role}" in names or role == "postcheck"
    assert not names & set(shared_specs("failover"))


# ---- what AWX is set up with ---------------------------------------------------------------------------------------


def test_awx_credentials_inject_environment_variables_read_by_modules() -> None:
    types = load(AWX / "vars/credential_types.yml")["awx_setup_credential_types"]
    read = {option["fallback"][1][0]: name for name, option in CONNECTION.items() if "fallback" in option}
    injected: set[str] = set()
    for kind in types:
        fields = {field["id"]: field for field in kind["inputs"]["fields"]}
        files = {name.removeprefix("template."): text for name, text in kind["injectors"].get("file", {}).items()}
        for variable, text in kind["injectors"]["env"].items():
            assert variable in read, variable
            injected.add(variable)
            (used,) = re.findall(r"\A\{\{ ([\w.]+)(?: if \w+ else '')? \}\}\Z", text)
            if used.startswith("tower.filename."):
                (used,) = re.findall(r"\A\{\{ (\w+) \}\}\Z", files[used.removeprefix("tower.filename.")])
            else:
                assert used == read[variable]
            if CONNECTION[read[variable]].get("no_log") or used == "client_key":
                assert fields[used]["secret"] is True
        assert set(kind["inputs"].get("required", [])) <= set(fields)
    wanted = {
        variable
        for variable, name in read.items()
        if CONNECTION[name].get("no_log") or name.startswith(("client_", "ca_"))
    }
    assert wanted <= injected


def test_awx_setup_has_job_template_and_survey_for_every_playbook() -> None:
    (play,) = load(AWX / "setup.yml")
    templates = play["vars"]["awx_setup_job_templates"]
    assert {template["playbook"] for template in templates} == {f"{name}.yml" for name in TEMPLATES}
    assert {template["survey"] for template in templates} == set(TEMPLATES)
    on_hosts = play["vars"]["awx_setup_hosts_job_templates"]
    assert {template["playbook"] for template in on_hosts} == {f"{name}.yml" for name in (*ON_HOSTS, "move_back")}
    assert {template["survey"] for template in on_hosts} == {*ON_HOSTS, "move_back"}
    assert all(template["on_hosts"] for template in on_hosts)
    on_deployments = play["vars"]["awx_setup_deployments_job_templates"]
    assert [template["playbook"] for template in on_deployments] == [f"{name}.yml" for name in DEPLOYMENTS]
    assert [template["survey"] for template in on_deployments] == list(DEPLOYMENTS)


def test_execution_environment_includes_collection_dependencies() -> None:
    definition = load(AWX / "execution-environment.yml")
    assert definition["version"] == 3
    galaxy = load(AWX / definition["dependencies"]["galaxy"])
    assert [entry["type"] for entry in galaxy["collections"]] == ["git"], "the collection is not on Galaxy"
    assert galaxy["collections"][0]["name"] == source_for_awx()
    asked = load(ROOT / "meta/execution-environment.yml")["dependencies"]["python"]
    assert "redis" in (ROOT / asked).read_text()
    # The default image of ansible-builder is no longer kept up, and its Python is too old.
    assert definition["images"]["base_image"]["name"]
    python = definition["dependencies"]["python_interpreter"]
    assert python["python_path"] == f"/usr/bin/{python['package_system']}"
    assert any("openssh-clients" in package for package in definition["dependencies"]["system"])
    assert any("git" in step for step in definition["additional_build_steps"]["prepend_galaxy"])
