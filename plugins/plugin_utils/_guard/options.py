# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the options of a role once, before any server is asked. The tasks use these values, and the request line shows them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Any, Callable

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._ansible.connection_options import CONNECTION
from ...module_utils._ansible.read_options import checks
from ...module_utils._checks.takeover_data import DATA
from ...module_utils._input import addresses
from ...module_utils._input.lists import InputError, is_blank, names, require_entries, trimmed
from ...module_utils._input.secrets import shown
from ...module_utils._input.times import deadline_s, in_utc
from .catalog import CONNECTION_VARIABLES, OF_EVERY_ROLE, RUNS, own_specs, specs

READ_LATE = frozenset(
    {"delegate_to", "run_once", "python_interpreter", "baseline", "services", "packages", "reboot_timeout"}
)
"""Options that the tasks read when they need them: Ansible's own keywords, and what may depend on facts that are gathered later."""

CHECK_ROLES = ("precheck", "postcheck")


class OptionError(Exception):
    """A variable cannot be used. The message names it."""


@dataclass(frozen=True)
class Given:
    """What the operator has given.

    Attributes:
        value: The value of a variable, as if no extra variable were blank; ``None`` if it is not set. It raises :class:`OptionError` if the
            variable is set but cannot be evaluated.
        in_inventory: The same for the inventory alone.
        extra: The extra variables that are not blank.
        blank: The extra variables that are blank.
        short_names: Variable -> the short name by which this playbook takes it.
        began_s: When the role began, in seconds since 1970.
    """

    value: Callable[[str], Any]
    in_inventory: Callable[[str], Any] = lambda _name: None
    extra: Collection[str] = ()
    blank: Collection[str] = ()
    short_names: Mapping[str, str] = field(default_factory=dict)
    began_s: float = 0.0

    def spelled(self, variable: str) -> str:
        """The name by which the operator has given a variable."""
        short = self.short_names.get(variable, "")
        return short if short and variable not in self.extra and not is_blank(self.value(short)) else variable

    def is_extra(self, variable: str) -> bool:
        """Whether a variable was given for this run, by either name."""
        return self.spelled(variable) in self.extra

    def of(self, variable: str) -> Any:
        """The value of a variable. The files of the playbooks would take an undefined one for one that is not set, so their sources are read first."""
        name = self.spelled(variable)
        if name == variable and variable in self.short_names and (found := self.in_inventory(variable)) is not None:
            return found
        return self.value(name)


def _names(value: Any) -> list[str]:
    found = names(value)
    require_entries(value, found)
    return list(dict.fromkeys(found))


def _targets(value: Mapping[Any, Any]) -> dict[str, str]:
    return {trimmed(name): str(addresses.one(target) or "") for name, target in value.items()}


_READERS: dict[str, Callable[[Any], Any]] = {
    "target": lambda value: str(addresses.one(value) or ""),
    "expected_master": lambda value: str(addresses.server(value) or ""),
    "avoid": lambda value: list(addresses.hosts(value)),
    "prefer": lambda value: list(addresses.hosts(value)),
    "drain_hosts": lambda value: list(addresses.hosts(value)),
    "excused": lambda value: list(map(str, addresses.servers(value))),
    "waivers": lambda value: list(checks(value)),
}
"""The readers of options whose type does not say enough, by the name of the option or of the variable."""


def _typed(value: Any, rules: Mapping[str, Any]) -> Any:
    """Convert a value as Ansible converts an option of a module. So what the validation of a role accepts as true is true."""
    if rules["type"] == "list":
        return _names(value)
    kind = "str" if rules["type"] == "path" else rules["type"]
    spec = {"type": kind, **({"choices": rules["choices"]} if "choices" in rules else {})}
    plain = trimmed(value) if isinstance(value, str) or kind == "str" else value
    checked = ArgumentSpecValidator({"option": spec}).validate({"option": plain})
    if checked.error_messages:
        forms = {"bool": "true or false", "int": "a whole number", "float": "a number", "dict": "a mapping"}
        raise InputError(f"write {forms.get(kind) or 'one of ' + ', '.join(rules.get('choices', ()))}")
    return checked.validated_parameters["option"]


def _convert(given: Given, name: str, value: Any, role: str, option: str) -> Any:
    """The value of the variable ``name`` as the option of a role."""
    rules = own_specs(role)[option]
    if is_blank(value):
        return rules.get("default", [] if rules["type"] == "list" else "")
    try:
        if option == "not_after":
            return in_utc(deadline_s(value, given.began_s) or 0.0)
        if reader := _READERS.get(f"{role}_{option}") or _READERS.get(option):
            return reader(value)
        typed = _typed(value, rules)
        return _targets(typed) if option == "targets" else typed
    except InputError as error:
        raise OptionError(f"{name}={shown(value)}: {error}") from None


def _variable(given: Given, variable: str, role: str, option: str) -> Any:
    """Read a variable. If it is given for this run by both of its names, they must agree."""
    read = _convert(given, given.spelled(variable), given.of(variable), role, option)
    short = given.short_names.get(variable, "")
    if (
        variable in given.extra
        and short in given.extra
        and read != _convert(given, short, given.value(short), role, option)
    ):
        raise OptionError(f"{short} and {variable} are one option, and have different values: give one of them")
    return read


def _option(given: Given, role: str, option: str) -> Any:
    """Read one option of a role. What is given for this run goes before the inventory, even if the inventory uses the role's own name."""
    own, shared = f"{role}_{option}", f"redis_ha_{option}"
    if option not in OF_EVERY_ROLE:
        return _variable(given, own, role, option)
    # The default of the role's own variable leads to the shared one. Read first, the shared one has its own name in an error.
    general = (
        None
        if own in given.extra and not given.is_extra(shared) and option != "waivers"
        else _shared(given, role, option)
    )
    special = general if given.value(own) is None else _variable(given, own, role, option)
    if option == "waivers":
        return list(dict.fromkeys([*(general or ()), *(special or ())]))
    # A survey answers every question, if only with its default. Such an answer does not beat the role's own variable.
    is_said = given.is_extra(shared) and general != own_specs(role)[option].get("default")
    if is_said and option == "master_name" and own in given.extra and general != special:
        raise OptionError(f"{given.spelled(shared)} and {own} name different masters: give one of them")
    return general if is_said and own not in given.extra else special


def _shared(given: Given, role: str, option: str) -> Any:
    """Read the variable that all roles share, unless the role's own variable makes it unnecessary."""
    shared = f"redis_ha_{option}"
    try:
        return _variable(given, shared, role, option)
    except OptionError:
        if given.is_extra(shared) or not given.in_inventory(f"{role}_{option}"):
            raise
        return None


def read_role(given: Given, role: str) -> dict[str, Any]:
    """The options of a role, by their names without its prefix.

    Raises:
        OptionError: A variable cannot be used.
    """
    return {option: _option(given, role, option) for option in own_specs(role) if option not in READ_LATE}


def _inherited(given: Given, role: str, outer_role: str, outer: Mapping[str, Any]) -> dict[str, Any]:
    """The options of a role that checks for another one. It checks the same master, and keeps the limits that the other one was given."""
    options = {"master_name": outer["master_name"]}
    for option in own_specs(role).keys() - READ_LATE - {"master_name"}:
        options[option] = _option(given, role, option)
    for option in ("min_sentinels", "max_lag_bytes"):
        if f"{role}_{option}" not in given.extra and outer[option] != own_specs(outer_role)[option]["default"]:
            options[option] = outer[option]
    return {**options, "waivers": list(dict.fromkeys([*options["waivers"], *outer["waivers"]]))}


def read_roles(given: Given, role: str) -> dict[str, dict[str, Any]]:
    """The options of a role as ``options``, and those of the roles that it runs by their names.

    The role ``report`` reads its variables itself, because a title may be made of the result. It gets only those that a blank answer hides.

    Raises:
        OptionError: A variable cannot be used.
    """
    options = read_role(given, role)
    _check_read_late(given, role)
    found = {inner: _inherited(given, inner, role, options) for inner in RUNS.get(role, ()) if inner in CHECK_ROLES}
    if "precheck" in found:
        # What is accepted before the move does not stop the move.
        options["waivers"] = found["precheck"]["waivers"]
        found["precheck"]["waivers"] = [*options["waivers"], *([DATA] if options.get("accept_loss") else [])]
    hidden = [option for option in own_specs("report") if f"report_{option}" in given.blank]
    return {
        **found,
        "options": options,
        "report": {option: _variable(given, f"report_{option}", "report", option) for option in hidden},
    }


def _check_read_late(given: Given, role: str) -> None:
    """Refuse what the tasks would not follow of the options that they read themselves."""
    for option in sorted(own_specs(role).keys() & READ_LATE):
        own, shared = f"{role}_{option}", f"redis_ha_{option}"
        _refuse_blank(given, own)
        if shared in given.extra and own not in given.extra and given.value(own) not in (None, given.value(shared)):
            raise OptionError(f"{shared} would not count, because {own} is set: give {own} instead")


def _refuse_blank(given: Given, variable: str) -> None:
    for name in (variable, given.short_names.get(variable, "")):
        if name in given.blank and given.value(name):
            raise OptionError(
                f"the extra variable {name} is blank, and would hide its value from elsewhere: leave it out"
            )


def check_connection(given: Given, master_name: str = "") -> None:
    """Check the options of the connection. They are not kept, because they have secrets.

    Raises:
        OptionError: One of them is undefined, is given twice, or the Sentinels cannot be read.
    """
    values = {}
    for option, variable in zip(CONNECTION, CONNECTION_VARIABLES):
        _refuse_blank(given, variable)
        values[option] = given.of(variable)
        short = given.short_names.get(variable, "")
        if variable in given.extra and short in given.extra and values[option] != given.value(short):
            raise OptionError(f"{short} and {variable} are one option, and have different values: give one of them")
    try:
        if values["sentinels"]:
            # Whether TLS is on may depend on the environment of the module, so the module judges that.
            addresses.sentinels(values["sentinels"], True, master_name)
    except InputError as error:
        raise OptionError(f"{given.spelled('redis_ha_sentinels')}={shown(values['sentinels'])}: {error}") from None


def has_connection(role: str) -> bool:
    """Whether a role asks servers itself."""
    return CONNECTION_VARIABLES[0] in specs(role)


def is_secret(name: str) -> bool:
    """Whether the value of a variable must not be shown."""
    return bool(CONNECTION.get(name.removeprefix("redis_ha_"), {}).get("no_log"))
