# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The folders are the architecture: a package imports only packages below it, and code that decides is apart from code that asks servers."""

from __future__ import annotations

import ast
import json
import re
import subprocess
import sys
from graphlib import TopologicalSorter
from pathlib import Path

import pytest

from lab.checkout import COLLECTIONS

ROOT = Path(__file__).resolve().parents[2]
PLUGINS = ROOT / "plugins"
PREFIX = "ansible_collections.redis_ha.sentinel.plugins."
FILES = {
    ".".join(path.relative_to(PLUGINS).with_suffix("").parts): path
    for folder in ("module_utils", "plugin_utils")
    for path in sorted((PLUGINS / folder).rglob("*.py"))
}
ROWS = re.findall(
    r"^\| `\w+_utils/(_\w+)` \| .* \|(.*)\|$", (ROOT / "docs/internals/code.md").read_text(), re.MULTILINE
)
BELOW = {package: re.findall(r"`(\w+)`", imported) for package, imported in ROWS}
"""The packages that each package stands on, from the table of docs/internals/code.md."""

PURE_PACKAGES = ("_model", "_state", "_checks", "_plan", "_info", "_wait", "_health")
PURE_FILES = (
    "_watch.timing",
    "_move.record",
    "_move.result",
    "_move.values",
    "_drain.placement",
    "_drain.result",
    "_status.rows",
    *(f"_membership.{name}" for name in ("stable_master", "stale_entries", "admission", "removal", "replacement")),
    *(f"_recover.{name}" for name in ("settings", "key_comparison", "evidence", "rules", "advice", "turn")),
    *(f"_recover.{name}" for name in ("history", "members", "choice", "plan", "hellos", "result")),
    "_cordon.plan",
    "_cordon.result",
)
PURE = sorted(
    name
    for name in FILES
    if (name.split(".")[1] in PURE_PACKAGES and name != "module_utils._health.probes")
    or name.removeprefix("module_utils.") in PURE_FILES
)

FORBIDDEN = {
    "ansible",
    "redis",
    "socket",
    "_socket",
    "ssl",
    "select",
    "selectors",
    "asyncio",
    "subprocess",
    "threading",
}
"""Packages that a pure file must not load, neither directly nor through an import. ``ansible_collections`` is allowed: the file itself is in it."""

HARMLESS = {
    "__future__",
    "base64",
    "collections",
    "contextlib",
    "dataclasses",
    "difflib",
    "enum",
    "functools",
    "ipaddress",
    "itertools",
    "json",
    "math",
    "re",
    "shlex",
    "typing",
}
"""The only packages outside the collection that a pure file may import. None of them tells the time, draws a random number or reads a file."""

LOAD = """
import json, sys
before = set(sys.modules)
sys.path.insert(0, {collections!r})
__import__({module!r})
print(json.dumps([sorted(before), sorted(sys.modules)]))
"""


def imports(name: str) -> set[str]:
    """The modules that a file imports, also inside functions. Those of the collection are named as in `FILES`."""
    found = set()
    for node in ast.walk(ast.parse(FILES[name].read_text())):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.level == 0:
            found.add(str(node.module))
        elif isinstance(node, ast.ImportFrom):
            module = ".".join([*name.split(".")[: -node.level], *filter(None, [node.module])])
            # "from package import module" imports the module, too.
            found |= {module} if module in FILES else {f"{module}.{alias.name}" for alias in node.names}
            assert module.partition(".")[0].endswith("_utils"), f"{name} imports a plugin"
    return found


def package_of(name: str) -> str:
    return name.split(".")[1]


def reachable(package: str) -> set[str]:
    return {package}.union(*(reachable(lower) for lower in BELOW[package]))


def loaded(name: str) -> tuple[set[str], set[str]]:
    """The top-level packages that a new interpreter has loaded before and after it imports a file."""
    code = LOAD.format(collections=str(COLLECTIONS), module=PREFIX + name)
    shown = subprocess.run([sys.executable, "-I", "-c", code], capture_output=True, text=True, check=True).stdout
    before, after = ({module.partition(".")[0] for module in modules} for modules in json.loads(shown))
    return before, after


def test_package_table_in_contributing_guide_matches_source_packages() -> None:
    assert {package_of(name) for name in FILES} == set(BELOW)


@pytest.mark.parametrize("name", PURE)
def test_pure_logic_module_loads_no_io_library_or_ansible(name: str) -> None:
    before, after = loaded(name)
    assert not before & FORBIDDEN, "the interpreter itself has loaded it: nothing can be told"
    assert "ansible_collections" in after
    assert not after & FORBIDDEN


def test_import_check_detects_network_libraries_in_connection_module() -> None:
    assert {"redis", "socket", "ssl"} <= loaded("module_utils._client.connection")[1]


@pytest.mark.parametrize("name", PURE)
def test_pure_logic_module_imports_only_pure_modules_and_allowed_stdlib(name: str) -> None:
    assert {module.partition(".")[0] for module in imports(name) - set(FILES)} <= HARMLESS
    assert imports(name) & set(FILES) <= set(PURE)


@pytest.mark.parametrize("name", FILES)
def test_no_package_imports_from_higher_layer(name: str) -> None:
    assert {package_of(other) for other in imports(name) & set(FILES)} <= reachable(package_of(name))


def test_the_files_of_the_collection_import_each_other_relatively() -> None:
    assert [path.name for path in PLUGINS.rglob("*.py") if f"from {PREFIX}" in path.read_text()] == []


def test_no_circular_imports() -> None:
    graph = {name: imports(name) & set(FILES) for name in FILES}
    assert set(TopologicalSorter(graph).static_order()) == set(FILES)


def prints(source: str) -> bool:
    """Whether a program calls ``print``."""
    called = (node.func for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Call))
    return any(isinstance(name, ast.Name) and name.id == "print" for name in called)


def test_plugins_print_nothing() -> None:
    """Ansible reads a module's result from its output. Any other output would spoil the result."""
    paths = (ROOT / "plugins").rglob("*.py")
    assert [path.name for path in paths if prints(path.read_text())] == []


def test_print_detector_finds_print_call() -> None:
    assert prints("def run():\n    print('here')\n")


@pytest.mark.parametrize("action", ["failover", "guard"])
def test_action_plugins_load_no_checks(action: str) -> None:
    """Ansible compiles each file that a plugin imports, in every run, and the checks are a third of them."""
    program = f"import sys, {PREFIX}action.{action}; print(*sys.modules)"
    loaded = subprocess.check_output([sys.executable, "-c", program], cwd=COLLECTIONS, text=True).split()
    assert f"{PREFIX}action.{action}" in loaded
    assert [name for name in loaded if "._checks" in name] == []
