# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The documentation of the inventory plugin and the lookup plugin agrees with their code."""

from __future__ import annotations

import importlib
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.redis_ha.sentinel.plugins.doc_fragments.connection import ModuleDocFragment
from ansible_collections.redis_ha.sentinel.plugins.filter.main import DECISIONS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import ConnectionOptions
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._inventory import hosts as _hosts
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._inventory.groups import FIXED_GROUPS, PARTS
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._inventory.server_rows import server_rows
from unit.builders import L0, NAME, snapshot

from lab.checkout import COLLECTIONS
from lab.runners.modules import public_module_names

ROOT = Path(__file__).resolve().parents[2]
PLUGINS = {"inventory": "sentinel", "lookup": "master"}
ENVIRONMENT = yaml.safe_load(ModuleDocFragment.PLUGIN)["options"]


def documentation(kind: str, name: str = "") -> dict[str, Any]:
    module = importlib.import_module(f"ansible_collections.redis_ha.sentinel.plugins.{kind}.{name or PLUGINS[kind]}")
    read: dict[str, Any] = yaml.safe_load(module.DOCUMENTATION)
    return read


@pytest.mark.parametrize(
    ("kind", "public"),
    [
        ("modules", public_module_names()),
        ("filter", ["report", "check_lines", "topology_lines"]),
        ("lookup", ["master"]),
    ],
)
def test_exactly_non_public_plugins_are_documented_as_internal(kind: str, public: list[str]) -> None:
    """docs/reference/compatibility.md tells the two kinds apart by this mark."""
    folder = ROOT / "plugins" / kind
    read = {path.stem: yaml.safe_load(path.read_text())["DOCUMENTATION"] for path in folder.glob("*.yml")}
    read |= {
        it.stem: documentation(kind, it.stem) for it in folder.glob("*.py") if "\nDOCUMENTATION = " in it.read_text()
    }
    names = list(read)
    marked = {name for name in names if read[name]["short_description"].startswith("[INTERNAL] ")}
    warned = {
        name for name in names if "redis_ha.sentinel.internal" in read[name].get("extends_documentation_fragment", ())
    }
    assert marked == warned == set(names) - set(public)


def test_plugins_read_the_environment_that_modules_read() -> None:
    fallbacks = {name: option["fallback"][1] for name, option in CONNECTION.items() if "fallback" in option}
    assert {name: [entry["name"] for entry in option["env"]] for name, option in ENVIRONMENT.items()} == fallbacks


@pytest.mark.parametrize("kind", PLUGINS)
def test_plugins_extend_connection_doc_fragment_without_repeating_options(kind: str) -> None:
    read = documentation(kind)
    assert read["name"] == PLUGINS[kind]
    assert read["extends_documentation_fragment"][:2] == [
        "redis_ha.sentinel.connection",
        "redis_ha.sentinel.connection.plugin",
    ]
    assert not set(read["options"]) & set(CONNECTION)


@pytest.mark.parametrize("kind", PLUGINS)
def test_ansible_doc_shows_type_default_and_env_variable_of_connection_options(kind: str) -> None:
    """ansible-doc shows the options as Ansible reads them, put together from both parts of the fragment."""
    full_name = f"redis_ha.sentinel.{PLUGINS[kind]}"
    command = [str(Path(sys.executable).parent / "ansible-doc"), "--json", "-t", kind, full_name]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS)}
    shown = subprocess.run(command, env=environment, capture_output=True, text=True, check=True).stdout
    options = json.loads(shown)[full_name]["doc"]["options"]
    for name, wanted in CONNECTION.items():
        option = options[name]
        assert (option["type"], option.get("elements"), option.get("default")) == (
            wanted["type"],
            wanted.get("elements"),
            wanted.get("default"),
        )
        assert [entry["name"] for entry in option.get("env", [])] == wanted.get("fallback", (None, []))[1]


def test_documented_host_for_choices_match_inventory_plugin_code() -> None:
    assert documentation("inventory")["options"]["host_for"]["choices"] == [_hosts.MACHINE, _hosts.SERVER]


def test_documented_role_choices_of_decide_filter_match_code() -> None:
    read = yaml.safe_load((ROOT / "plugins/filter/decide.yml").read_text())["DOCUMENTATION"]
    assert sorted(read["options"]["role"]["choices"]) == sorted(DECISIONS)


def test_documented_inventory_host_variables_match_generated_variables() -> None:
    rows = server_rows("shop", {NAME: snapshot()}, ConnectionOptions((L0,)))
    (host, *_others) = _hosts.inventory_of(rows, _hosts.MACHINE, "redis_").hosts
    notes = " ".join(documentation("inventory")["notes"])
    assert set(re.findall(r"C\((ansible_host|redis_\w+)\)", notes)) == set(host.variables)
    inner = notes.partition("C(redis_ha_servers)")[2].partition("C(redis_ha_master_of)")[0]
    assert set(re.findall(r"C\((\w+)\)", inner)) == set(host.variables["redis_ha_servers"][0])


def test_every_inventory_group_is_documented() -> None:
    text = " ".join(documentation("inventory")["description"])
    named = set(re.findall(r"C\((redis_\w+)\)", text)) - {"redis_ha_sentinel"}
    parts = {f"redis_{part}NAME" for part in PARTS.values()}
    assert named == {*FIXED_GROUPS.values(), "redis_NAME", *parts}


def test_guard_action_plugin_preloads_all_filter_plugins() -> None:
    """Ansible starts a process for each task. Each of them would otherwise compile the filters and their imports again."""
    code = (
        "import sys, ansible_collections.redis_ha.sentinel.plugins.action.guard\n"
        "print(*(name.rpartition('.')[2] for name in sys.modules if '.sentinel.plugins.filter.' in name))"
    )
    environment = {**os.environ, "PYTHONPATH": str(COLLECTIONS)}
    shown = subprocess.run(
        [sys.executable, "-c", code], env=environment, capture_output=True, text=True, check=True
    ).stdout
    assert sorted(shown.split()) == sorted(path.stem for path in (ROOT / "plugins" / "filter").glob("*.py"))
