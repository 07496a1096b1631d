# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write down what users can rely on in the last release. The result is kept in tests/releases.

surface.txt has one public name or default on each line, and examples.json has the examples.
Both are read from the files of the commit: none of its code runs. Other tests hold the documentation of modules and roles
against what these really take and return.
"""

from __future__ import annotations

import ast
import io
import json
import re
import subprocess
import tarfile
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml

from lab.releases.records import FOLDER, LAST_COMMIT, store_public_names

ROOT = Path(__file__).resolve().parents[2]
COLLECTION = "redis_ha.sentinel."
KINDS = {"modules": "module", "filter": "filter", "inventory": "inventory", "lookup": "lookup"}
"""Folder below plugins/ -> the word with which the lines of its plugins begin."""
FIRST_CELL = re.compile(r"^\| (`\w+`[^|]*)\|", re.MULTILINE)
DEPRECATED_ERROR = re.compile(r"^\| error `(\w+)` \|", re.MULTILINE)
SHORT_NAME = re.compile(r'}}" # -e (\w+)$', re.MULTILINE)
STEP = re.compile(r"\b(?:_phase|Step)\(\s*\"(\w+)\"")
ARTIFACT = re.compile(r"C\((redis_ha_\w+)\)")
INTERNAL = "[INTERNAL]"
NOT_PROMISED = "may change in any release"
COMMAND = re.compile(r"ansible localhost |ansible-playbook redis_ha\.sentinel\.")
NEEDS_MORE = re.compile(
    r" -i | -e @|127\.0\.0\.1|192\.0\.2\.24|servers'?: \[|confirm=|async:|sentinel\.(drill|history|move_back)"
)
"""What shows that an example needs more than one deployment: an inventory, a file, a person, fixed ports, a spare host, or a server that is gone."""


def _yaml(text: str) -> Any:
    return yaml.load(text.replace("!unsafe ", ""), Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def _texts(path: Path) -> dict[str, str]:
    """The texts that a plugin or a fragment assigns to names, such as DOCUMENTATION."""
    assignments = (node for node in ast.walk(ast.parse(path.read_text())) if isinstance(node, ast.Assign))
    return {
        ast.unparse(node.targets[0]): node.value.value
        for node in assignments
        if isinstance(node.value, ast.Constant) and isinstance(node.value.value, str)
    }


def _options(options: Mapping[str, Any] | None, above: str = "") -> Iterator[str]:
    """Each name of each option, its default, its choices, and the environment variables that stand in for it."""
    for first, rules in (options or {}).items():
        if NOT_PROMISED in str(rules.get("description")):
            continue
        described = re.findall(r"E\((\w+)\)", str(rules.get("description")))
        for name in (first, *rules.get("aliases", ())):
            yield f"option {above}{name}"
            if rules.get("required"):
                yield f"option {above}{name} required"
            if (default := rules.get("default")) not in (None, "", [], {}):
                yield f"option {above}{name} default {default!r}"
            yield from (f"option {above}{name} choice {choice}" for choice in rules.get("choices", ()))
            for variable in (*described, *(entry["name"] for entry in rules.get("env", ()))):
                yield f"option {above}{name} environment {variable}"
            yield from _options(rules.get("suboptions") or rules.get("options"), f"{above}{name}.")


def _results(results: Mapping[str, Any] | None, above: str = "") -> Iterator[str]:
    for name, rules in (results or {}).items():
        yield f"result {above}{name}"
        yield from (f"result {above}{name} choice {choice}" for choice in rules.get("choices", ()))
        yield from _results(rules.get("contains"), f"{above}{name}.")


def _documented(folder: Path) -> dict[str, dict[str, Any]]:
    """DOCUMENTATION and RETURN of each plugin in a folder. They stand in its file, or in a YAML file beside it."""
    found = {path.stem: _yaml(path.read_text()) for path in folder.glob("*.yml")}
    for path in folder.glob("[!_]*.py"):
        if "DOCUMENTATION" in (texts := _texts(path)):
            found[path.stem] = {part: _yaml(texts.get(part, "")) for part in ("DOCUMENTATION", "RETURN")}
    return found


def _plugin(tree: Path, parts: Mapping[str, Any]) -> Iterator[str]:
    documentation = parts["DOCUMENTATION"]
    yield "exists"
    yield from _options(documentation.get("options"))
    for fragment in documentation.get("extends_documentation_fragment", ()):
        if fragment.startswith(COLLECTION):
            file, _separator, part = fragment.removeprefix(COLLECTION).partition(".")
            shared = _texts(tree / f"plugins/doc_fragments/{file}.py")[part.upper() or "DOCUMENTATION"]
            yield from _options(_yaml(shared).get("options"))
        else:
            yield f"fragment {fragment}"
    yield from _results(parts.get("RETURN"))


def plugins(tree: Path) -> Iterator[str]:
    """The public modules and other plugins. A name that meta/runtime.yml leads to another plugin has all that this plugin has."""
    runtime = _yaml((tree / "meta/runtime.yml").read_text())
    for folder, kind in KINDS.items():
        documented = _documented(tree / "plugins" / folder).items()
        found = {name: parts for name, parts in documented if INTERNAL not in str(parts["DOCUMENTATION"])}
        groups = runtime["action_groups"] if kind == "module" else {}
        routes = runtime.get("plugin_routing", {}).get(folder, {})
        targets = {name: route["redirect"].removeprefix(COLLECTION) for name, route in routes.items()}
        for name, target in ({name: name for name in found} | targets).items():
            yield from (f"{kind} {name} {line}" for line in _plugin(tree, found[target]))
            yield from (f"group {group} has {name}" for group, members in groups.items() if target in members)


def variables_set_by(tasks: Iterable[Mapping[str, Any]]) -> Iterator[str]:
    """The names that tasks register or set, at any depth."""
    for task in tasks:
        if "register" in task:
            yield task["register"]
        yield from task.get("ansible.builtin.set_fact", ())
        for part in ("block", "rescue", "always"):
            yield from variables_set_by(task.get(part, ()))


def _result_variables(role: Path) -> set[str]:
    """The variables that a role sets, and that its documentation names."""
    tasks = (task for file in role.glob("tasks/**/*.yml") for task in _yaml(file.read_text()) or ())
    derived = (name for file in role.glob("vars/*.yml") for name in _yaml(file.read_text()) or ())
    pages = (role / "meta/argument_specs.yml", *role.glob("README.md"), *role.parents[1].glob("docs/*.md"))
    documented = {name for page in pages for name in re.findall(rf"\b{role.name}_\w+", page.read_text())}
    return {*variables_set_by(tasks), *derived} & documented


def roles(tree: Path) -> Iterator[str]:
    """The roles, the variables that they take and set, and the artifacts that they export."""
    for path in tree.glob("roles/*/meta/argument_specs.yml"):
        role = path.parents[1]
        options = _yaml(path.read_text())["argument_specs"]["main"]["options"]
        results = (f"sets {name}" for name in _result_variables(role))
        artifacts = (f"exports {name}" for name in ARTIFACT.findall(str(options.get(f"{role.name}_set_stats"))))
        yield from (f"role {role.name} {line}" for line in ("exists", *_options(options), *results, *artifacts))


def playbooks(tree: Path) -> Iterator[str]:
    """The playbooks, and the short names by which they take options."""
    for path in tree.glob("playbooks/*.yml"):
        yield f"playbook {path.stem} exists"
        yield from (f"playbook {path.stem} variable {name}" for name in SHORT_NAME.findall(path.read_text()))


def awx(tree: Path) -> Iterator[str]:
    """The playbooks of the project, the questions of the surveys, and what the credential types ask and inject."""
    yield from (f"awx playbook {path.name}" for path in tree.glob("awx/*.yml"))
    for path in tree.glob("awx/surveys/*.json"):
        for question in json.loads(path.read_text())["spec"]:
            asked = f"survey {path.stem} variable {question['variable']}"
            yield from (asked, *(f"{asked} choice {choice}" for choice in question.get("choices") or ()))
    for kind in _yaml((tree / "awx/vars/credential_types.yml").read_text())["awx_setup_credential_types"]:
        yield from (f"credential {kind['name']!r} field {field['id']}" for field in kind["inputs"]["fields"])
        yield from (f"credential {kind['name']!r} environment {name}" for name in kind["injectors"]["env"])


def words(tree: Path) -> Iterator[str]:
    """The error codes, the names of checks, and the keys of ``phases_ms``: the steps, and the keys that its documentation names besides."""
    for kind, page in (("error", "errors"), ("check", "checks")):
        cells = " ".join(FIRST_CELL.findall(min(tree.glob(f"docs/**/{page}.md")).read_text()))
        yield from (f"{kind} {name}" for name in re.findall(r"`([a-z0-9_]+)`", cells))
    for path in tree.glob("docs/**/compatibility.md"):
        yield from (f"error {name}" for name in DEPRECATED_ERROR.findall(path.read_text()))
    code = "".join(path.read_text() for path in (tree / "plugins/module_utils").rglob("*.py"))
    described = str(_yaml(_texts(tree / "plugins/modules/failover.py")["RETURN"])["phases_ms"]["description"])
    yield from (f"phases_ms {name}" for name in (*STEP.findall(code), *re.findall(r"\b[CV]\((\w+)\)", described)))


def surface(tree: Path) -> set[str]:
    """Every public name of the collection in this folder."""
    return {line for part in (plugins, roles, playbooks, awx, words) for line in part(tree)}


def _blocks(tree: Path, pattern: str, languages: str) -> Iterator[str]:
    for page in sorted(tree.glob(pattern)):
        yield from re.findall(rf"^```(?:{languages})\n(.*?)^```$", page.read_text(), re.MULTILINE | re.DOTALL)


def examples(tree: Path) -> dict[str, Any]:
    """The examples that need nothing but a deployment: the tasks of the public modules, the plays of the roles, and the commands of the pages."""
    modules = {path.stem: _texts(path) for path in sorted(tree.glob("plugins/modules/[!_]*.py"))}
    plays = [
        play for text in _blocks(tree, "roles/*/README.md", "yaml") for play in _yaml(text) if isinstance(play, dict)
    ]
    typed = "".join(text for pages in ("README.md", "docs/*.md") for text in _blocks(tree, pages, "console|sh|shell"))
    lines = (" ".join(re.sub(r"^\$ |\s+# .*$", "", line).split()) for line in typed.replace("\\\n", " ").splitlines())
    return {
        "modules": {
            name: _yaml(texts["EXAMPLES"])
            for name, texts in modules.items()
            if INTERNAL not in texts["DOCUMENTATION"] and not NEEDS_MORE.search(texts["EXAMPLES"])
        },
        "plays": [play for play in plays if play.get("hosts") == "localhost" and not NEEDS_MORE.search(str(play))],
        "commands": [line for line in dict.fromkeys(lines) if COMMAND.match(line) and not NEEDS_MORE.search(line)],
    }


@contextmanager
def unpacked(commit: str) -> Iterator[Path]:
    """The files of a commit, in a temporary folder where Ansible finds them as a collection."""
    archive = subprocess.run(["git", "-C", ROOT, "archive", commit], check=True, stdout=subprocess.PIPE).stdout
    with tempfile.TemporaryDirectory(prefix="release-") as folder, tarfile.open(fileobj=io.BytesIO(archive)) as content:
        tree = Path(folder, "ansible_collections", "redis_ha", "sentinel")
        # Python 3.11.2 of Debian 12 has no extraction filters yet.
        content.extraction_filter = getattr(tarfile, "data_filter", None)
        content.extractall(tree)
        yield tree


def main() -> None:
    """Write the files of the last release."""
    with unpacked(LAST_COMMIT) as tree:
        store_public_names("surface.txt", surface(tree))
        (FOLDER / "examples.json").write_text(json.dumps(examples(tree), indent=1) + "\n")


if __name__ == "__main__":
    main()
