# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads and validates a role's options once, before any server is contacted.

The tasks use these values, and the line "Options for ..." shows them.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Callable

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._ansible.connection_options import CONNECTION
from ...module_utils._ansible.ranges import RANGES
from ...module_utils._ansible.read_options import checks, library_entries
from ...module_utils._input import addresses
from ...module_utils._input.lists import InputError, is_blank, names, require_entries, trimmed
from ...module_utils._input.secrets import Mask, shown
from ...module_utils._input.times import deadline_s, in_utc
from .._common.containers import with_plain_containers
from .._common.text import listed
from .._common.variables import CHECK_ROLES
from .catalog import COMMON_ROLE_OPTIONS, ROLES, move_options, own_specs, specs
from .resolver import Found, OptionError, Resolver, is_secret, secrets_of

READ_LATE = frozenset(
    {"delegate_to", "run_once", "python_interpreter", "baseline", "services", "packages", "reboot_timeout"}
)
"""Options that tasks read only when needed: Ansible's keywords, and values that may depend on later facts.
"""
_FROM_MODULE_DEFAULTS = frozenset(
    {"failover_target", "failover_avoid", "failover_expected_master", "failover_save_roles"}
)
"""Variables that fall back on ``module_defaults``.

Left to Ansible, an omitted option gets its default only up to ansible-core 2.18.
"""
_SHARED_LIMITS = ("min_sentinels", "max_lag_bytes")
"""The thresholds that a role passes on to its pre-check and post-check."""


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
    "cordon_hosts": lambda value: list(addresses.hosts(value)),
    "forget_servers": lambda value: list(map(str, addresses.servers_or_hosts(value))),
    "excused": lambda value: list(map(str, addresses.servers(value))),
    "waivers": lambda value: list(checks(value)),
    "client_libraries": lambda value: list(library_entries(value)),
}
"""Parsers for options that need more than a type conversion, keyed by option or variable name."""


def _convert_type(value: Any, rules: Mapping[str, Any], pair: str = "KEY=VALUE") -> Any:
    """Convert a value to the type in the argument specification ``rules``, or raise :class:`InputError`.

    This uses Ansible's own conversion, so a value such as ``yes`` means the same here as in the role's validation.
    """
    if rules["type"] == "list":
        return _names(value)
    kind = "str" if rules["type"] == "path" else rules["type"]
    spec = {"type": kind, **({"choices": rules["choices"]} if "choices" in rules else {})}
    plain = trimmed(value) if isinstance(value, str) or kind == "str" else value
    checked = ArgumentSpecValidator({"option": spec}).validate({"option": with_plain_containers(plain)})
    if checked.error_messages:
        forms = {"bool": "true or false", "int": "a whole number", "float": "a number of seconds"}
        forms["dict"] = f"a mapping, such as {pair},{pair}"
        raise InputError(f"write {forms.get(kind) or 'one of ' + ', '.join(rules.get('choices', ()))}")
    return checked.validated_parameters["option"]


@dataclass(frozen=True)
class Reader:
    """Reads the options of roles. Each method raises :class:`OptionError` for a variable that cannot be used.

    Attributes:
        resolver: Finds the variables.
        began_s: The moment from which durations count, in seconds since 1970.
    """

    resolver: Resolver
    began_s: float = 0.0

    def roles(self, role: str) -> dict[str, dict[str, Any]]:
        """Read the options of a role (key ``options``) and of the roles that it runs (keyed by role name).

        The role ``report`` reads its variables later, because a title may refer to the result. Its entry has only the
        values that a blank survey answer would hide.
        """
        options = {option: self._option(role, option) for option in own_specs(role) if option not in READ_LATE}
        self._check_read_late(role)
        for option in options.keys() & {"stop_command", "start_command"}:
            if f"{role}_{option}" in self.resolver.variables.blank and self.resolver.variables.is_set_by_the_play(
                f"{role}_{option}"
            ):
                raise OptionError(_blank_override_message(f"{role}_{option}"))
            # These options are shown and registered. The tasks that run a command read it themselves.
            options[option] = Mask(secrets_of(self.resolver.connection(os.environ), os.environ))(options[option])
        found = {
            inner: self._check_role_options(inner, role, options) for inner in ROLES[role].runs if inner in CHECK_ROLES
        }
        if "precheck" in found:
            # A check that is waived in the pre-check is waived in the switchover too.
            options["waivers"] = found["precheck"]["waivers"]
            move = move_options(role, options)
            found["precheck"] |= {
                "waivers": [*options["waivers"], *(["takeover_data"] if move["accept_loss"] else [])],
                "strategy": move["strategy"],
                "may_stay": bool(options.get("target") or options.get("avoid")),
            }
        if "postcheck" in found and options.get("postcheck", True):
            _refuse_out_of_range(found["postcheck"])
        if "report" in ROLES[role].runs and options.get("report", True):
            self._check_report_formats()
        hidden = [option for option in own_specs("report") if f"report_{option}" in self.resolver.variables.blank]
        report = {option: self._variable(f"report_{option}", "report", option) for option in hidden}
        return {**found, "options": options, "report": report}

    def runs_once(self, role: str) -> bool:
        """Return the role's ``run_once`` option, which treats all current hosts of the play as one deployment.

        A role without that option gives true.
        """
        return "run_once" not in own_specs(role) or bool(self._option(role, "run_once"))

    def options_from_module_defaults(self) -> set[str]:
        """Return the options that the role failover takes from ``module_defaults``, as no variable sets them."""
        options = {variable: variable.removeprefix("failover_") for variable in _FROM_MODULE_DEFAULTS}
        return {
            option
            for variable, option in options.items()
            if not self._variable(variable, "failover", option) and self._option("failover", option)
        }

    def _option(self, role: str, option: str) -> Any:
        """Return the validated value of one option of a role.

        ``ROLE_OPTION`` overrides the shared ``redis_ha_OPTION``, unless only the shared one is an extra variable.
        Waivers from both are combined.
        """
        own, shared, rules = f"{role}_{option}", f"redis_ha_{option}", own_specs(role)[option]
        if option not in COMMON_ROLE_OPTIONS:
            if rules.get("required") and self.resolver.find(own).value is None:
                raise OptionError(f"{own} is required: give it with -e {own}=..., in a survey or in the inventory")
            value = self._variable(own, role, option)
            if value or own not in _FROM_MODULE_DEFAULTS:
                return value
            default = self.resolver.variables.module_default(role, option)
            return self._convert_option(Found(f"module_defaults: {option}", default), role, option)
        if option == "waivers":
            return list(dict.fromkeys([*self._variable(shared, role, option), *self._variable(own, role, option)]))
        # A survey answers every question, if only with its default. Such an answer does not beat the role's own
        # variable.
        is_said = self.resolver.is_extra(shared) and self._variable(shared, role, option) != rules["default"]
        is_own = self.resolver.is_extra(own) if is_said else self.resolver.find(own).value is not None
        value = self._variable(own if is_own else shared, role, option)
        if is_said and option == "master_name" and value != self._variable(shared, role, option):
            raise OptionError(f"{self.resolver.find(shared).name} and {own} name different masters: give one of them")
        return value

    def _variable(self, variable: str, role: str, option: str) -> Any:
        """Read ``variable`` and convert it to the type of the role's ``option``.

        If both its full and its short name are extra variables, their values must agree.
        """
        found = self.resolver.find(variable)
        try:
            read = self._convert_option(found, role, option)
        except OptionError:
            # Sites have a variable of this name for the packages that they install.
            if found.name != "client_libraries" or self.resolver.is_explicit(found.name):
                raise
            read = self._convert_option(Found(variable, self.resolver.variables.value(variable)), role, option)
        _refuse_two_values(self.resolver, variable, lambda found: self._convert_option(found, role, option))
        return read

    def _convert_option(self, found: Found, role: str, option: str) -> Any:
        """Convert a variable's value to the type of the role's ``option``. A blank value gives the default."""
        rules = own_specs(role)[option]
        if is_blank(found.value):
            return rules["default"]
        try:
            if option == "not_after":
                return in_utc(deadline_s(found.value, self.began_s) or 0.0)
            if reader := _READERS.get(f"{role}_{option}") or _READERS.get(option):
                return reader(found.value)
            if option == "targets":
                return _targets(_convert_type(found.value, rules, "MASTER_NAME=HOST:PORT"))
            return _convert_type(found.value, rules)
        except InputError as error:
            raise OptionError(f"{found.name}={shown(found.value)}: {error}") from None

    def _check_role_options(self, role: str, outer_role: str, outer: Mapping[str, Any]) -> dict[str, Any]:
        """Return the options of the pre-check or post-check ``role`` when ``outer_role`` runs it.

        It inherits the master name, the waivers and any non-default thresholds from the options ``outer``.
        """
        options = {"master_name": outer["master_name"]}
        for option in own_specs(role).keys() - READ_LATE - {"master_name"}:
            options[option] = self._option(role, option)
        for option in _SHARED_LIMITS:
            if (
                not self.resolver.is_extra(f"{role}_{option}")
                and outer[option] != own_specs(outer_role)[option]["default"]
            ):
                options[option] = outer[option]
        return {**options, "waivers": list(dict.fromkeys([*options["waivers"], *outer["waivers"]]))}

    def _check_report_formats(self) -> None:
        """Reject an unknown value in ``report_formats`` now, rather than after the servers have been changed."""
        try:
            name, value = self.resolver.find("report_formats")
        except OptionError:
            return  # It may be made of the result.
        choices = own_specs("report")["formats"]["choices"]
        if not set(listed(value)) <= set(choices):
            raise OptionError(f"{name}={shown(value)}: write {' or '.join(choices)}, or both")

    def _check_read_late(self, role: str) -> None:
        """Validate the options, such as ``delegate_to``, that later tasks read directly from variables.

        Raise :class:`OptionError` if a value would be ignored because a blank extra variable or the role's own variable
        overrides it.
        """
        variables = self.resolver.variables
        for option in sorted(own_specs(role).keys() & READ_LATE):
            own, shared = f"{role}_{option}", f"redis_ha_{option}"
            if own in variables.blank and variables.all.get(own):
                raise OptionError(_blank_override_message(own))
            if (
                shared in variables.extra
                and own not in variables.extra
                and variables.value(own) not in (None, variables.value(shared))
            ):
                raise OptionError(f"{shared} would be ignored, because {own} is set: give {own} instead")
            if option == "reboot_timeout":
                self._option(role, option)


def _refuse_out_of_range(postcheck: Mapping[str, Any]) -> None:
    """Reject an out-of-range post-check option now; its module would reject it only after the switchover."""
    for option, value in sorted(postcheck.items()):
        if option in _SHARED_LIMITS or (option.startswith("marker_") and not postcheck["marker"]):
            continue
        limits = RANGES.get(option.removeprefix("marker_"))
        if limits and not limits[0] <= value <= limits[1]:
            raise OptionError(f"postcheck_{option}={value:g}: write a number from {limits[0]:g} to {limits[1]}")


def _blank_override_message(name: str) -> str:
    return f"the extra variable {name} is blank, and would override the value that is set elsewhere: leave it out"


def _refuse_two_values(resolver: Resolver, variable: str, read: Callable[[Found], Any]) -> None:
    given = [
        Found(name, resolver.variables.value(name))
        for name in resolver.names(variable)
        if name in resolver.variables.extra
    ]
    if len(given) > 1 and read(given[0]) != read(given[1]):
        raise OptionError(f"{given[1].name} and {variable} are one option, and have different values: give one of them")


def check_connection(resolver: Resolver, master_name: str = "") -> None:
    """Validate the connection options. They are not returned, because they contain secrets.

    Raises:
        OptionError: One of them is undefined, is given twice, or the Sentinels cannot be read.
    """
    variables = resolver.variables
    for option, rules in CONNECTION.items():
        name, value = resolver.find(f"redis_ha_{option}")
        # Behind a blank extra variable, the lookup that hands the value to the modules finds only the inventory.
        if value is not None and name in variables.blank and variables.raw(name) != variables.in_inventory(name):
            raise OptionError(_blank_override_message(name))
        _refuse_two_values(resolver, f"redis_ha_{option}", lambda found: found.value)
        if value is not None and rules["type"] in ("bool", "float", "dict"):
            _require_type(name, value, rules)
    name, value = resolver.find("redis_ha_sentinels")
    try:
        # Whether TLS is on may depend on the environment of the module, so the module judges that.
        addresses.sentinels(value or "", True, master_name)
    except InputError as error:
        raise OptionError(f"{name}={shown(value)}: {error}") from None


def _require_type(name: str, value: Any, rules: Mapping[str, Any]) -> None:
    try:
        _convert_type(value, rules)
    except InputError as error:
        raise OptionError(f"{name}{'' if is_secret(name) else '=' + shown(value)}: {error}") from None


def has_connection(role: str) -> bool:
    """Return whether a role takes connection options, which means that it contacts Redis or Sentinel itself."""
    return "redis_ha_sentinels" in specs(role)
