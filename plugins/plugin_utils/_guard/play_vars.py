# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Generates the ``vars_files`` file through which a host selected by ``--limit`` inherits localhost's variables.

Such a file applies only to its own play, so later plays are unaffected.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import json
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.module_utils.common.yaml import yaml_dump
from ansible.release import __version__

from .catalog import COLLECTION
from .inventory import CONTROLLER, Inventory
from .resolver import is_secret
from .selection import SELECTION

_PYTHON = "ansible_python_interpreter"
_SELECTION_FILE = "selection.json"
_EVALUATES_PARTS = tuple(map(int, __version__.split(".")[:2])) >= (2, 19)
"""Whether Ansible evaluates only the part of a variable that is read, so that another part may be undefined."""


def reference(name: str, *path: int) -> str:
    """Return a Jinja template that reads localhost's variable ``name``, or its nested element at ``path``.

    ``path`` has one index for each level. Writing this template instead of the value keeps secrets out of the generated
    file, and lets the play evaluate the variable.
    """
    hint = json.dumps(f"{name} of localhost refers to a variable that is undefined")
    read = f"query('redis_ha.sentinel.variable', {json.dumps(str(name))}, borrowed={list(path)})"
    return f"{{{{ {read} | first | default(undef(hint={hint})) }}}}"


def part_at(value: Any, path: Sequence[int]) -> Any:
    """Return a nested element of ``value``. ``path`` has one index per level, for lists and dictionaries alike."""
    for position in path:
        value = list(value.values() if isinstance(value, Mapping) else value)[position]
    return value


def write_borrowed_variables(
    borrowed: Mapping[str, Mapping[str, Any]], selection: Mapping[str, Any] | None = None
) -> None:
    """Write a temporary variables file for each host, with the variables that it inherits from localhost.

    ``borrowed`` maps hosts to those variables. ``selection`` is the value of ``SELECTION``, and is needed only if no
    task has registered it. Ansible removes the files when it exits.
    """
    # Ansible caches a file by its path, and a run may import several playbooks.
    folder = Path(constants.DEFAULT_LOCAL_TMP, f"redis_ha_vars_{time.monotonic_ns():024}")
    folder.mkdir()
    plain = {SELECTION: json.loads(json.dumps(selection))} if selection else {}
    (folder / _SELECTION_FILE).write_text(json.dumps(selection), "utf-8")
    for host, variables in borrowed.items():
        values = {str(name): _value_for_file(name, value) for name, value in variables.items()}
        (folder / _file_name(host)).write_text(yaml_dump({**values, **plain}), "utf-8")


def _value_for_file(name: str, value: Any, *path: int) -> Any:
    """Return the value to write to the generated file for localhost's variable ``name``, or its element at ``path``.

    This is usually a template that refers to the original. A variable that is a non-secret number is copied.
    """
    # Up to ansible-core 2.18 a template would turn a number into text.
    if isinstance(value, (int, float)) and not path and not is_secret(name):
        return json.loads(json.dumps(value))
    is_split = _EVALUATES_PARTS and _has_template(value)
    if is_split and isinstance(value, Mapping) and all(isinstance(key, (str, int)) for key in value):
        keys = json.loads(json.dumps(list(value)))
        return {key: _value_for_file(name, part, *path, at) for at, (key, part) in enumerate(zip(keys, value.values()))}
    if is_split and isinstance(value, list):
        return [_value_for_file(name, part, *path, at) for at, part in enumerate(value)]
    return reference(name, *path)


def _has_template(value: Any) -> bool:
    if isinstance(value, (Mapping, list)):
        return any(map(_has_template, value.values() if isinstance(value, Mapping) else value))
    return isinstance(value, str) and ("{{" in value or "{%" in value)


def lent_selection() -> Mapping[str, Any] | None:
    """Return the ``--limit`` selection last stored by :func:`write_borrowed_variables`, or ``None``."""
    return next((json.loads((folder / _SELECTION_FILE).read_text("utf-8")) for folder in _last_folder()), None)


def file_of(variables: Mapping[str, Any]) -> Path:
    """Return the path that a playbook's ``vars_files`` loads for the host that ``variables`` belong to.

    That may also be a host to which a hook delegates.
    """
    host = variables.get("inventory_hostname")
    found = (folder / _file_name(str(host)) for folder in _last_folder())
    lent = next(filter(Path.exists, found), COLLECTION / "playbooks/vars/redis_ha_none.yml")
    if host != CONTROLLER or _PYTHON in Inventory(variables).set_on_host(host):
        return lent
    controller = COLLECTION / "playbooks/vars/redis_ha_controller.yml"
    if not (selection := lent_selection()):
        return controller
    both = _last_folder()[0] / "controller.yml"
    if not both.exists():
        both.write_text(controller.read_text("utf-8") + yaml_dump({SELECTION: selection}), "utf-8")
    return both


def _last_folder() -> list[Path]:
    return sorted(Path(constants.DEFAULT_LOCAL_TMP).glob("redis_ha_vars_*"))[-1:]


def _file_name(host: str) -> str:
    return f"{hashlib.sha256(host.encode()).hexdigest()}.yml"
