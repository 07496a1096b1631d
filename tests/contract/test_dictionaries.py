# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the roles' YAML and scripts hand to Python has the names that Python reads. A typing mistake would turn a rule off."""

from __future__ import annotations

import re

import jinja2
import pytest
import yaml
from ansible_collections.redis_ha.sentinel.plugins.filter.main import INPUT_KEYS, decide
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.catalog import own_specs
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles import file_answers
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling import (
    containers,
    look,
    restart,
    why,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.batch import Batch
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.steps import ALWAYS, STEPS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.rolling.stop import STAGES
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.window import OPTIONAL_KEYS

from lab.checkout import CHECKOUT

ROLES = CHECKOUT / "roles"
ROLLING_TASKS = "".join(path.read_text() for path in ROLES.glob("rolling/tasks/*.yml"))
LOOKS = {"looks", "answers", "running", "start_faults"}
RUN = "role guard title plan"
WINDOWS = {
    "cordon/approve __window": "role guard plan",
    "cordon/main __cordon_window": f"{RUN} failure summary notes changed has_plan artifact",
    "drain/main __drain_run": RUN,
    "drain/main __drain_window": "results failure postscript has_shown_masters artifact",
    "drill/main __drill_run": "role guard title",
    "failover/main __failover_run": "role guard task_files hook_warnings before",
    "forget/approve __window": "role guard plan",
    "forget/main __forget_window": f"{RUN} failure summary notes changed has_plan artifact",
    "move_back/main __move_back_run": RUN,
    "move_back/main __move_back_window": "results topology failure has_shown_masters is_one_way artifact",
    "recover/main __recover_run": f"{RUN} only_plans",
    "replace_host/main __replace_host_run": RUN,
    "rolling/end __rolling_window": "state summary has_plan stores_state failure artifact",
    "rolling/host __rolling_window": "state failure artifact can_resume is_late",
    "rolling/main __rolling_run": f"{RUN} notes",
}
"""The parts of the option `window`. Nearly all its keys are optional, so only this list shows that one was dropped."""
KEYS = {
    **{place: keys.split() for place, keys in WINDOWS.items()},
    **{f"{it}/main __{it}_seen": INPUT_KEYS[it] for it in ("drill", "failover", "fleet", "move_back", "recover")},
    "replace_host/main __replace_host_results": INPUT_KEYS["replace_host"],
    "rolling/main __rolling_asked": set(INPUT_KEYS["rolling_plan"]) - LOOKS,
    "rolling/main __rolling_looks": ["looks"],
    "rolling/main __rolling_seen_at_the_end": INPUT_KEYS["rolling_give_back"],
    "rolling/main __rolling_batch": Batch.__annotations__,
    "rolling/main __rolling_servers": ["servers", "unmatched_pids"],
    "rolling/main __rolling_start": ["name", "planner", "options", "began_s", "is_dry_run", "is_maintained", "digest"],
    "rolling/give_back __rolling_files": ["files", "sentinels"],
    "rolling/main _health": ["master_names", "phase", "patience_s"],
    "recover/main __recover_run.plan": ["planned"],
    "replace_host/main __replace_host_results.task_file": ["notes"],
    "drill/run value": ["cause"],
    "failover/end value": ["cause", "task", "hook"],
    "failover/run value": ["cause", "task"],
    "window/together value": ["cause", "task"],
}
INLINE = {
    "cordon": "changed error nodes",
    "drain": "not_asked_for",
    "drill": "before, msg",
    "failover": "error remedy, prefer not_after, way_back",
    "fleet": "name, name",
    "forget": "changed error forgotten",
    "move_back": "msg",
    "postcheck": "failed",
    "precheck": "error, failed",
    "recover": "artifact, masters",
    "replace_host": "failed",
    "rolling": "failure state, looks answers running start_faults, maintained, msg error, options",
}
"""The keys of the dictionaries that stand inside a template."""


def role_files():
    for path in (*ROLES.glob("*/vars/*.yml"), *ROLES.glob("*/tasks/*.yml")):
        yield path.parts[-3], path.stem.removeprefix("redis_ha_"), yaml.safe_load(path.read_text())


def expressions(found, kind, key=""):
    """Yield the parts of one kind from all templates and conditions."""
    if isinstance(found, str):
        template = f"{{{{ {found} }}}}" if key.endswith("when") else found
        yield from jinja2.Environment(autoescape=True).parse(template).find_all(kind)
    elif isinstance(found, dict):
        yield from (it for name, value in found.items() for it in expressions(value, kind, name))
    elif isinstance(found, list):
        yield from (it for value in found for it in expressions(value, kind, key))


def dictionaries(found, outer=""):
    """Yield the name and the keys of each dictionary that is in a private variable, or is kept by the action `keep`."""
    for key, value in found.items() if isinstance(found, dict) else enumerate(found if isinstance(found, list) else ()):
        is_ours = isinstance(value, dict) and value and (outer or key == "value" or str(key).startswith("_"))
        if is_ours:
            yield f"{outer}{key}", set(value)
        yield from dictionaries(value, f"{outer}{key}." if is_ours else "")


def test_every_dictionary_of_a_role_has_the_keys_that_python_reads():
    found = {
        f"{role}/{file} {name}": keys for role, file, content in role_files() for name, keys in dictionaries(content)
    }
    assert found == {place: set(keys) for place, keys in KEYS.items()}


def test_every_dictionary_inside_a_template_has_its_keys():
    found = {}
    for role, _file, content in role_files():
        for it in expressions(content, jinja2.nodes.Dict):
            if keys := [pair.key.value for pair in it.items if isinstance(pair.key, jinja2.nodes.Const)]:
                found.setdefault(role, []).append(" ".join(keys))
    assert {role: ", ".join(sorted(keys)) for role, keys in found.items()} == INLINE


def test_templates_read_only_options_that_exist_and_keys_that_something_writes():
    """A filter `default` would hide such a mistake even in a real run."""
    python = "".join(path.read_text() for path in CHECKOUT.glob("plugins/**/*.py"))
    written = {
        *re.findall(r'"(\w+)"', python),
        *re.findall(r"(\w+)[:=]", python),
        *(it for keys in KEYS.values() for it in keys),
    }
    written |= {"ansible_job_id", "match_groups", "user_input"}
    unknown = [
        f"{role}/{file}: {it.node.name}.{it.attr}"
        for role, file, content in role_files()
        for it in expressions(content, jinja2.nodes.Getattr)
        if isinstance(it.node, jinja2.nodes.Name) and it.node.name.startswith(("__", "rolling_"))
        if it.attr not in (own_specs(role) if it.node.name == f"__{role}_options" else written)
    ]
    assert unknown == []


def test_roles_describe_their_window_only_with_known_keys():
    tasks = "".join(path.read_text() for path in ROLES.glob("*/tasks/*.yml"))
    inline = re.findall(r"window: .*? \| combine\(.*?{'(\w+)'", tasks)
    assert inline
    assert {*inline, *" ".join(WINDOWS.values()).split()} <= {"role", "guard", *OPTIONAL_KEYS}


def test_run_with_a_misspelt_key_fails_and_names_it():
    given = {key.replace("not_after", "not_aftr"): "" for key in INPUT_KEYS["rolling_plan"]}
    with pytest.raises(ValueError, match="lacks the key not_after and has the unknown key not_aftr"):
        decide(given, "rolling_plan")


def test_rolling_role_names_every_step_and_no_other():
    text = ROLLING_TASKS + (ROLES / "rolling/vars/main.yml").read_text()
    named = set(", ".join(re.findall(r"(?:steps\w*:|  -) \[(.*)\]", text)).split(", "))
    steps = {*STEPS, "plan", "config_set", "copy_files", "put_back_files", "mend_files", "start_servers"}
    assert (
        named - {"look", "upgrade", "restart", "images", "await_start", "save_held", "explain", "stop"},
        set(ALWAYS) - steps,
    ) == (
        steps,
        set(),
    )
    assert set(re.findall(r"__rolling_stage: (\w+)", ROLLING_TASKS)) - set(STAGES) == {"failure"}


@pytest.mark.parametrize(
    ("script", "kind", "others"),
    [
        ("restart", restart.Standing, set()),
        ("pending_edits", file_answers.Files, set()),
    ],
)
def test_each_word_that_a_script_prints_has_a_field(script, kind, others):
    text = next(ROLES.glob(f"*/files/redis_ha_{script}.sh")).read_text()
    assert set(re.findall(r"""(?:echo "|print "|printf ')([a-z_]+)[ "]""", text)) == {*kind.__annotations__, *others}


@pytest.mark.parametrize("kind", [look.Facts, containers.Container, why.Seen])
def test_module_that_asks_a_host_names_each_field_of_its_answer(kind):
    source = "".join(path.read_text() for path in (ROLES.parent / "plugins/module_utils/_host").glob("*.py"))
    assert set(re.findall(r'"([a-z_]+)"', source)) >= set(kind.__annotations__) - {"guest", "fellow"}
