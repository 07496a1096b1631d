# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables of a task as Ansible has them. This is the only file that reaches into Ansible's variable manager.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from ansible.errors import AnsibleError, AnsibleUndefinedVariable

from ...module_utils._input.lists import is_blank
from ...module_utils._input.secrets import has_credentials
from .catalog import MODULE_OPTIONS, role_variables, short_names
from .options import OptionError, is_secret

_OMITTED = "__omit_place_holder__"
"""How the value of ``omit`` begins, up to ansible-core 2.18."""


def evaluate(templar: Any, raw: Any) -> Any:
    """The value of a variable with its templates evaluated; ``None`` if it is ``omit``.

    Raises:
        AnsibleError: It cannot be evaluated.
    """
    if raw is None:
        return None
    # In a mapping, ansible-core 2.19 and later drop a value that is ``omit``. By itself it would be an error.
    value = templar.template({"value": raw}).get("value")
    return None if isinstance(value, str) and value.startswith(_OMITTED) else value


class Variables:
    """Evaluates variables strictly, and as if no extra variable of this collection were blank. Use it through :func:`variables_of`.

    Attributes:
        all: The variables of the task, not evaluated.
        extra: The names of the extra variables that are not blank.
        blank: The names of the extra variables of this collection that are blank.
    """

    def __init__(self, task: Any, templar: Any, task_vars: Mapping[str, Any], blank: frozenset[str]) -> None:
        self._task = task
        self._manager = task.get_variable_manager()
        self._host_name = task_vars.get("inventory_hostname")
        self.blank = blank
        self.extra = frozenset(self._manager.extra_vars)
        self.all = self._manager.get_vars(play=task.get_play(), host=self._host, task=task) if blank else task_vars
        self._templar = templar.copy_with_new_env(available_variables=self.all) if blank else templar
        self._values: dict[str, Any] = {}

    @property
    def _host(self) -> Any:
        return self._manager._inventory.get_host(self._host_name)

    @functools.cached_property
    def _of_the_inventory(self) -> Mapping[str, Any]:
        found: Mapping[str, Any] = self._manager.get_vars(host=self._host, include_hostvars=False)
        return found

    def value(self, name: str) -> Any:
        """The value of a variable; ``None`` if it is not set.

        Raises:
            OptionError: It is set, but cannot be evaluated.
        """
        if name not in self._values:
            self._values[name] = self._evaluated(name, self.all.get(name))
        return self._values[name]

    def in_inventory(self, name: str) -> Any:
        """As :meth:`value`, without the variables of the play and its roles."""
        return self._evaluated(name, self._of_the_inventory.get(name))

    def is_set_by_the_play(self, name: str) -> bool:
        """Whether the play sets a variable. ``import_playbook`` with ``vars`` adds to these."""
        return name in self._task.get_play().get_vars()

    def _evaluated(self, name: str, raw: Any) -> Any:
        try:
            return evaluate(self._templar, raw)
        except AnsibleError as error:
            raise OptionError(_why_not(name, raw, error)) from None


def _why_not(name: str, raw: Any, error: AnsibleError) -> str:
    """Why a variable has no value. Ansible's message may quote the template, so of a secret only the undefined name is taken from it."""
    text = " ".join(str(error).split())
    if isinstance(error, AnsibleUndefinedVariable) and " is undefined" in text:
        missing = text.partition(" is undefined")[0].rpartition(" ")[2]
        return f"{name} is set, but {missing} in it is undefined: define it, load its vault, or leave {name} out"
    return f"{name} is set, but cannot be evaluated" + (
        "" if is_secret(name) or has_credentials(raw) else f": {text.rstrip('.')}"
    )


@contextmanager
def variables_of(task: Any, templar: Any, task_vars: Mapping[str, Any]) -> Iterator[Variables]:
    """The variables of a task. Within the block, Ansible does not know the blank extra variables of this collection.

    AWX gives an unanswered question as a blank extra variable, which would beat the inventory. A task runs in a process of its own, so no other
    task sees the change.
    """
    extra = task.get_variable_manager().extra_vars
    ours = role_variables() | MODULE_OPTIONS | set(short_names().values())
    blank = {name: extra.pop(name) for name in list(extra) if name in ours and is_blank(extra[name])}
    try:
        yield Variables(task, templar, task_vars, frozenset(blank))
    finally:
        extra.update(blank)
