# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables of a task as Ansible has them, evaluated strictly.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError, AnsibleUndefinedVariable

from ...module_utils._input.lists import is_blank
from ...module_utils._input.secrets import has_credentials
from .._common.play import play_of
from .catalog import PLAYBOOKS, all_names, own_templates
from .inventory import Inventory
from .play_vars import reference
from .resolver import OptionError, is_secret

_OMITTED = "__omit_place_holder__"
"""How the value of ``omit`` begins, up to ansible-core 2.18."""
_CIRCULAR = "it refers to itself, perhaps by the other name of the option"


def evaluate(templar: Any, raw: Any) -> Any:
    """Return the value of a variable with its templates evaluated; ``None`` if it is ``omit``.

    Raises:
        AnsibleError: It cannot be evaluated.
    """
    if raw is None or isinstance(raw, (bool, int, float)):
        return raw
    # In a mapping, ansible-core 2.19 and later drop a value that is ``omit``. By itself it would be an error.
    value = templar.template({"value": raw}).get("value")
    # Up to ansible-core 2.18 a value of the vault is an object, which is not converted to a boolean or a number as its
    # text is.
    value = str(value) if getattr(value, "__ENCRYPTED__", False) else value
    return None if isinstance(value, str) and value.startswith(_OMITTED) else value


def borrows(task_vars: Mapping[str, Any]) -> bool:
    """Return whether this task's host falls back on localhost's variables.

    It does when one of the collection's playbooks, other than ``fleet``, runs with ``--limit``.
    """
    return bool(task_vars.get("ansible_limit")) and task_vars.get("redis_ha_playbook") in PLAYBOOKS.keys() - {"fleet"}


class Variables:
    """Reads and evaluates a task's variables, treating blank extra variables of this collection as unset.

    AWX passes an unanswered survey question as a blank or null extra variable, which would otherwise override the
    inventory.

    Args:
        templar: The templar of the plugin.
        task_vars: The variables that Ansible has given to the plugin.
        task: The task. A lookup does not know it, and so finds only the inventory behind a blank extra variable.

    Attributes:
        all: The variables of the task, not evaluated.
        extra: The names of the extra variables that are not blank.
        blank: The names of the extra variables of this collection that are blank.
    """

    def __init__(self, templar: Any, task_vars: Mapping[str, Any], task: Any = None) -> None:
        inventory, host = Inventory(task_vars), task_vars.get("inventory_hostname", "localhost")
        self.blank = frozenset(
            name for name, value in inventory.extra.items() if name in all_names() and is_blank(value)
        )
        self.extra = frozenset(inventory.extra) - self.blank
        self._without_blanks = functools.partial(inventory.variables, host, self.blank)
        self._borrowed = functools.partial(inventory.borrowed, host) if borrows(task_vars) else dict
        self.all, self._templar, self._task = task_vars, templar, task
        if self.blank and task:
            self.all = self._without_blanks(play=play_of(task), task=task)
            self._templar = templar.copy_with_new_env(available_variables=self.all)
        self._values: dict[str, Any] = {}

    @functools.cached_property
    def _inventory(self) -> Mapping[str, Any]:
        return {**self._borrowed(), **self._without_blanks()}

    def in_inventory(self, name: str) -> Any:
        """Return a variable's unevaluated value for this host, ignoring play and role variables; ``None`` if unset."""
        return self._inventory.get(name)

    def raw(self, name: str) -> Any:
        """Return the unevaluated value that the operator gave a variable, or ``None`` if there is none.

        If the task sees null or one of the collection's own default templates, the inventory's value is used. It is not
        read through ``hostvars``, where neither ``hostvars`` nor the play's variables are defined.
        """
        if name not in self.all:
            return None
        raw = self.all[name]
        is_own = isinstance(raw, str) and raw in (own_templates().get(name), reference(name))
        is_unanswered = name in self.blank and not self._task
        return self.in_inventory(name) if raw is None or is_own or is_unanswered else raw

    def value(self, name: str) -> Any:
        """Return the value that the operator has given to a variable; ``None`` if none.

        Raises:
            OptionError: It is set, but cannot be evaluated.
        """
        if name not in self._values:
            raw = self.raw(name)
            try:
                self._values[name] = evaluate(self._templar, raw)
            except AnsibleError as error:
                raise OptionError(_evaluation_error_message(name, raw, error)) from None
        return self._values[name]

    def is_set_by_the_play(self, name: str) -> bool:
        """Return whether the play sets a variable. ``import_playbook`` with ``vars`` adds to these."""
        return bool(self._task) and play_of(self._task).get_vars().get(name) not in (None, own_templates().get(name))

    def module_default(self, module: str, option: str) -> Any:
        """Return the value that ``module_defaults`` gives to an option of one of our modules; ``None`` if unset.

        Raises:
            OptionError: It is set, but cannot be evaluated.
        """
        key, layers = f"redis_ha.sentinel.{module}", self._task and self._task.module_defaults
        # The innermost entry for a module replaces the others whole. It may be one template for all options.
        given = next((layer[key] for layer in reversed(layers or ()) if key in layer), None)
        try:
            options = evaluate(self._templar, given) if isinstance(given, str) else given
            return evaluate(self._templar, options.get(option)) if isinstance(options, Mapping) else None
        except AnsibleError as error:
            raise OptionError(_evaluation_error_message(f"{option} in module_defaults", given, error)) from None


def _evaluation_error_message(name: str, raw: Any, error: AnsibleError) -> str:
    """Return the error message for a variable whose template cannot be evaluated.

    Ansible's message may quote the template, so for a secret only the name of the undefined variable is taken from it.
    """
    text = " ".join(str(error).split())
    # The error of one lookup may be wrapped in that of the next.
    if any(sign in text.lower() for sign in ("recursive loop", "maximum recursion", _CIRCULAR)):
        return f"{name} is set, but cannot be evaluated: {_CIRCULAR}"
    if isinstance(error, AnsibleUndefinedVariable) and " is undefined" in text:
        missing = text.partition(" is undefined")[0].rpartition(" ")[2]
        return f"{name} is set, but {missing} in it is undefined: define it, load its vault, or leave {name} out"
    return f"{name} is set, but cannot be evaluated" + (
        "" if is_secret(name) or has_credentials(raw) else f": {text.rstrip('.')}"
    )
