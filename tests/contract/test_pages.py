# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands and examples on the pages use only options and names that the collection has. tests/integration/pages runs the commands."""

from __future__ import annotations

import ast
import builtins
import functools
import importlib
import itertools
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.parsing.splitter import parse_kv
from ansible_collections.redis_ha.sentinel.plugins.doc_fragments.connection import ModuleDocFragment
from ansible_collections.redis_ha.sentinel.plugins.inventory import sentinel as inventory
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.catalog import SHARED, short_names

from lab.checkout import CHECKOUT, COLLECTIONS
from lab.runners.manual_pages import (
    NOT_RUN,
    PAGES,
    RUN_AS_A_WHOLE,
    RUN_ELSEWHERE,
    SHELL,
    CodeBlock,
    code_blocks,
    command_starts_with,
    dedicated_test_for,
    documented_command,
    why_command_is_untested,
)
from lab.runners.modules import public_module_names

BLOCKS = tuple(code_blocks())
COMMANDS = tuple((block, command) for block in BLOCKS for command in block.commands)
# A block of the language `text` is a server's configuration or the output of a program.
LANGUAGES = SHELL | {"yaml", "jinja", "json", "text", "python"}
# This page shows settings of client libraries in other languages. They are no commands. `make clients` measures them.
CLIENTS = "docs/reference/clients.md"
GIVEN = frozenset({"sentinels"})
"""Names that a Python block may use without defining them, because the text above the block says what they are."""
# tests/integration/pages/test_commands.py runs the commands of these programs, except those that manual_pages.py names. `make` is missing here because
# some of its targets take hours. So manual_pages.py must name every `make` command.
PROGRAMS = frozenset({"ansible", "ansible-galaxy", "ansible-inventory", "ansible-playbook", "export", "unset"})
# Variables that a role sets for the tasks after it.
HANDED_ON = frozenset({"redis_ha_failover", "report_files"})
MODULE = "redis_ha.sentinel."
PLUGINS = "ansible_collections.redis_ha.sentinel.plugins"
MODULES = frozenset(public_module_names())
WITH_A_ROLE_ALONE = {"replace_host_info", "watch_failover"}
"""Modules that no command shows. They are steps of the roles `replace_host` and `drill`."""


@functools.cache
def options_of(module: str) -> dict[str, Any]:
    """The documented options of a module, with those of its fragments. test_modules.py holds them against the argument spec."""
    documented = yaml.safe_load(importlib.import_module(f"{PLUGINS}.modules.{module}").DOCUMENTATION)
    options = dict(documented.get("options") or {})
    for fragment in documented["extends_documentation_fragment"]:
        file, _dot, part = fragment.removeprefix(MODULE).partition(".")
        texts = importlib.import_module(f"{PLUGINS}.doc_fragments.{file}").ModuleDocFragment
        for name, rules in (
            yaml.safe_load(getattr(texts, part.upper() or "DOCUMENTATION")).get("options") or {}
        ).items():
            options[name] = {**rules, **options.get(name, {})}
    return options


def of_language(language: str) -> list[CodeBlock]:
    return [block for block in BLOCKS if block.language == language]


def test_docs_scan_includes_readmes_and_tutorial() -> None:
    assert {"README.md", "docs/getting-started.md", "roles/failover/README.md"} <= set(PAGES)
    assert set(RUN_AS_A_WHOLE) <= set(PAGES)
    assert all((CHECKOUT / test).exists() for test in RUN_AS_A_WHOLE.values())


def test_every_code_block_declares_known_language() -> None:
    unknown = [
        f"{block}: {block.language}" for block in BLOCKS if block.language not in LANGUAGES and block.page != CLIENTS
    ]
    assert not unknown


@pytest.mark.parametrize("block", of_language("python"), ids=str)
def test_python_examples_have_valid_syntax(block: CodeBlock) -> None:
    """tests/integration/pages runs the blocks that are whole programs."""
    assert ast.parse(block.text).body


@pytest.mark.parametrize("block", of_language("python"), ids=str)
def test_python_examples_use_no_undefined_names(block: CodeBlock) -> None:
    assert not free_names(ast.parse(block.text)) - GIVEN


def free_names(program: ast.Module) -> set[str]:
    """The names that a program reads but never defines."""
    nodes = list(ast.walk(program))
    bound = {node.id for node in nodes if isinstance(node, ast.Name) and not isinstance(node.ctx, ast.Load)}
    bound |= {node.arg for node in nodes if isinstance(node, ast.arg)}
    bound |= {node.name for node in nodes if isinstance(node, (ast.FunctionDef, ast.ExceptHandler)) and node.name}
    bound |= {
        (alias.asname or alias.name).partition(".")[0]
        for node in nodes
        if isinstance(node, (ast.Import, ast.ImportFrom))
        for alias in node.names
    }
    return {node.id for node in nodes if isinstance(node, ast.Name)} - bound - set(dir(builtins))


# ---- commands ------------------------------------------------------------------------------------------------------


def test_list_of_untested_doc_commands_has_no_stale_entries() -> None:
    for beginning, reason in NOT_RUN.items():
        assert any(command_starts_with(command, beginning) for _block, command in COMMANDS), beginning
        for file in re.findall(r"(?:tests|molecule)/[\w/.]+\w", reason):
            assert (CHECKOUT / file).exists(), file


def test_every_command_in_readme_and_guides_is_covered_by_tests() -> None:
    """`.ci/run` runs `make test`. The other page says how to run the tests."""
    pages = {block.page for block, command in COMMANDS if why_command_is_untested(command) and command != "make test"}
    assert pages == {"CONTRIBUTING.md"}


def test_command_with_dedicated_test_appears_in_docs_and_in_test_file() -> None:
    for beginning, test in RUN_ELSEWHERE.items():
        assert command_starts_with(documented_command(beginning), beginning), (
            "it is one command, and no other begins so"
        )
        text = (CHECKOUT / test).read_text()
        assert all(word in text for word in beginning.split()), f"{test} does not run {beginning}"


def test_every_documented_command_is_tested_or_explicitly_exempt() -> None:
    unknown = [
        (str(block), command)
        for block, command in COMMANDS
        if command.split()[0] not in PROGRAMS
        and not dedicated_test_for(command)
        and not why_command_is_untested(command)
        and block.page not in RUN_AS_A_WHOLE
    ]
    assert not unknown


def module_calls() -> Iterator[tuple[str, str, dict[str, Any]]]:
    """Every call of a module in commands and examples: the block, the name of the module, and its options."""
    for block, command in COMMANDS:
        words = shlex.split(command)
        if words[0] == "ansible" and (name := words[words.index("-m") + 1]).startswith(MODULE):
            options = parse_kv(words[words.index("-a") + 1]) if "-a" in words else {}
            yield str(block), name.removeprefix(MODULE), options
    for block in of_language("yaml"):
        for task in tasks_within(yaml.safe_load(block.text)):
            for name, options in task.items():
                if name.removeprefix(MODULE) in MODULES and name.startswith(MODULE):
                    yield str(block), name.removeprefix(MODULE), options


def tasks_within(value: Any) -> Iterator[dict[str, Any]]:
    """Every dictionary in a value, at any depth. Each of them may be a task."""
    if isinstance(value, dict):
        yield value
    for inner in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from tasks_within(inner)


def test_documented_module_calls_use_valid_options() -> None:
    calls = list(module_calls())
    assert len(calls) > 20
    for where, name, options in calls:
        known = options_of(name)
        assert not set(options) - set(known), where
        required = {option for option, rules in known.items() if rules.get("required")}
        assert required <= set(options), where
        for option, value in options.items():
            assert value in known[option].get("choices", [value]), (where, option)


def test_every_standalone_module_has_ad_hoc_command_example() -> None:
    shown = {name for _block, command in COMMANDS for name in re.findall(r" -m redis_ha\.sentinel\.(\w+)", command)}
    assert shown == MODULES - WITH_A_ROLE_ALONE


@functools.cache
def role_variables() -> set[str]:
    """The variables of all roles together."""
    files = sorted(CHECKOUT.glob("roles/*/meta/argument_specs.yml"))
    specs = [yaml.safe_load(file.read_text())["argument_specs"] for file in files]
    return {name for spec in specs for entry in spec.values() for name in entry.get("options", {})}


def playbook_names(playbook: str) -> set[str]:
    """The names that a playbook of the collection takes by -e: variables of roles, and its short names."""
    return role_variables() | set(short_names(playbook).values())


def test_documented_playbook_commands_use_known_variables() -> None:
    seen = 0
    for block, command in COMMANDS:
        words = shlex.split(command)
        playbook = next((word for word in words[1:] if word.startswith(MODULE)), "").removeprefix(MODULE)
        if words[0] != "ansible-playbook" or not playbook:
            continue
        seen += 1
        assert (CHECKOUT / f"playbooks/{playbook}.yml").exists(), (str(block), playbook)
        given = [word for option, word in itertools.pairwise(words) if option == "-e" and "=" in word]
        names = {word.partition("=")[0] for word in given}
        assert not names - playbook_names(playbook), str(block)
    assert seen > 15


def test_yaml_files_in_documented_commands_exist_or_are_shown_in_docs() -> None:
    text = "".join((CHECKOUT / page).read_text() for page in PAGES)
    for block, command in COMMANDS:
        for file in re.findall(r"(?:^|[ @])([\w/]+\.yml)\b", command):
            assert (CHECKOUT / file).exists() or f"```yaml\n# {file}" in text, (str(block), file)


# ---- examples ------------------------------------------------------------------------------------------------------


def plays(block: CodeBlock) -> Any:
    """An example as a playbook, or None if the example is a file of variables or an inventory."""
    value = yaml.safe_load(block.text)
    if not isinstance(value, list):
        return None
    return value if "hosts" in value[0] else [{"hosts": "all", "gather_facts": False, "tasks": value}]


def test_yaml_examples_pass_ansible_syntax_check(tmp_path: Path) -> None:
    files = []
    for number, block in enumerate(of_language("yaml")):
        if (example := plays(block)) is not None:
            file = tmp_path / f"{number}-{Path(block.page).stem}-{block.line}.yml"
            file.write_text(yaml.safe_dump(example, sort_keys=False))
            files.append(str(file))
        if named := re.match(r"# ([\w/]+\.yml)\b", block.text):
            (tmp_path / named[1]).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / named[1]).write_text(block.text)
    assert len(files) > 15
    (tmp_path / "roles/my_redis").mkdir(parents=True)
    ran = subprocess.run(
        [str(Path(sys.executable).parent / "ansible-playbook"), "--syntax-check", "-i", "localhost,", *files],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS), "ANSIBLE_HOME": str(tmp_path / "home")},
        capture_output=True,
        text=True,
        check=False,
    )
    assert ran.returncode == 0, ran.stdout + ran.stderr
    assert ran.stdout.count("playbook: ") == len(files)


def test_no_example_templates_ansible_host_directly() -> None:
    """In a task that is delegated to localhost, `ansible_host` is `localhost` if the host of the play has no such variable."""
    modules = sorted((CHECKOUT / "plugins" / "modules").glob("*.py"))
    texts = {path: path.read_text() for path in [*modules, *(CHECKOUT / page for page in PAGES)]}
    assert [path for path, text in texts.items() if "{{ ansible_host" in text] == []


@pytest.mark.parametrize("block", of_language("yaml"), ids=str)
def test_yaml_examples_use_only_existing_role_variables(block: CodeBlock) -> None:
    """Every name with the prefix of a role is a variable that a role has."""
    known = role_variables() | SHARED | HANDED_ON
    prefixes = ("redis_ha_", *(f"{role.name}_" for role in (CHECKOUT / "roles").iterdir()))
    registered = set(re.findall(r"register: (\w+)", block.text))
    names = {
        name
        for value in tasks_within(yaml.safe_load(block.text))
        for name in value
        if name.startswith(prefixes) and not name.startswith(MODULE)
    }
    assert not names - known - registered


def test_the_table_of_environment_variables_is_complete() -> None:
    page = (CHECKOUT / "docs/guides/connecting.md").read_text()
    read = {
        name: option["env"][0]["name"] for name, option in yaml.safe_load(ModuleDocFragment.PLUGIN)["options"].items()
    }
    assert {
        option: variable for variable, option in re.findall(r"^\| `(REDIS_\w+)` \| `(\w+)` \|$", page, re.MULTILINE)
    } == read


def test_inventory_examples_use_only_existing_plugin_options() -> None:
    documented = yaml.safe_load(inventory.DOCUMENTATION)["options"]
    shared = yaml.safe_load(ModuleDocFragment.DOCUMENTATION)["options"]
    ansibles = {"cache", "cache_plugin", "cache_connection", "cache_timeout", "compose", "groups", "keyed_groups"}
    sources = [yaml.safe_load(block.text) for block in of_language("yaml") if "\nplugin: " in block.text]
    assert sources, "the manual shows an inventory source"
    # The plugin's own examples show the further options in comments.
    sources.append(
        yaml.safe_load(inventory.EXAMPLES.partition("# fleet.sentinel.yml")[2].partition("\n")[2].replace("# ", ""))
    )
    assert any("deployments" in source for source in sources)
    for source in sources:
        assert source["plugin"] == "redis_ha.sentinel.sentinel"
        assert not set(source) - set(documented) - set(shared) - ansibles - {"plugin"}
        for deployment in source.get("deployments", []):
            assert not set(deployment) - set(shared) - {"name", "master_name"}
