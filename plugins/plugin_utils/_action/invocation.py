# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads how Ansible was started, for the commands that a run prints.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import contextlib
import functools
import hashlib
import json
import os
import re
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Callable, TypeVar

from ansible import constants, context
from ansible.errors import AnsibleError
from ansible.parsing.splitter import parse_kv

from ...module_utils._ansible.connection_options import OPTIONS
from ...module_utils._input import addresses
from ...module_utils._model.command_line import SECRET_OPTIONS, Expression
from ...module_utils._model.request import inherited_options
from .._common.files import replace_file
from .._common.results import Result
from .._common.text import listed
from .._common.variables import REQUIRED_VARIABLES
from .._guard import catalog
from .._guard.resolver import OptionError, is_secret
from .._guard.selection import SELECTION
from .._guard.variables import evaluate
from .._roles.commands import NOT_INHERITED, Invocation, Names

RUNNER = "AWX_ISOLATED_DATA_DIR"
"""The environment variable that ansible-runner sets. Its inventory and its files of variables are deleted with the job."""

_SWITCHES = {"ask_vault_pass": "--ask-vault-pass", "ask_pass": "--ask-pass", "become_ask_pass": "--ask-become-pass"}
_VALUES = {
    "remote_user": ("--user", constants.DEFAULT_REMOTE_USER),
    "private_key_file": ("--private-key", constants.DEFAULT_PRIVATE_KEY_FILE),
    "connection": ("--connection", constants.DEFAULT_TRANSPORT),
    "connection_password_file": ("--connection-password-file", constants.CONNECTION_PASSWORD_FILE),
    "become_password_file": ("--become-password-file", constants.BECOME_PASSWORD_FILE),
    "become_user": ("--become-user", None),
    "become_method": ("--become-method", constants.DEFAULT_BECOME_METHOD),
}
"""Key in Ansible's command line -> the option, and the value that it has if it is not given."""

_FREE_TEXT = ("ssh_common_args", "ssh_extra_args", "scp_extra_args", "sftp_extra_args")
"""Keys in Ansible's command line whose values may hold a password, for example in a ProxyCommand."""
_REFERENCE = re.compile(r"\{\{ *[A-Za-z_][\w.]* *\}\}")
_ENCRYPTED = object()
_Written = TypeVar("_Written")

_ANSIBLE_VARIABLES = (
    "ansible_python_interpreter",
    "ansible_connection",
    "ansible_user",
    "ansible_port",
    "ansible_become",
)
"""Ansible's own variables that say how a module is run, and are no secret."""
_PLACEMENT = ("delegate_to", "python_interpreter")


def written(write: Callable[[], _Written], fallback: _Written, display: Any) -> _Written:
    """What ``write`` returns; after a fault, ``fallback`` and a warning. A master may have moved, so result, report and history must follow."""
    try:
        return write()
    except (
        AnsibleError,
        ArithmeticError,
        AttributeError,
        LookupError,
        OptionError,
        OSError,
        RuntimeError,
        TypeError,
        ValueError,
    ) as error:
        # The message may quote a variable.
        display.warning(f"The commands to paste could not be made of this run's variables ({type(error).__name__}).")
        return fallback


@functools.cache
def names_of(playbook: str) -> Names:
    """The variables of a playbook whose role has the same name."""
    short = catalog.short_names(playbook)
    spellings: dict[str, list[str]] = {}
    for variable in sorted(set(catalog.followed(playbook) or ()) - set(short.values()), key=_preference):
        option = variable.removeprefix("redis_ha_").removeprefix(f"{playbook}_")
        spellings.setdefault(option, []).extend(filter(None, (short.get(variable), variable)))
    return Names({option: tuple(dict.fromkeys(names)) for option, names in spellings.items()}, _known())


@functools.cache
def _known() -> frozenset[str]:
    return catalog.role_variables() | set(catalog.short_names().values())


def _preference(variable: str) -> tuple[bool, str]:
    """Where a module runs is set by the role's variable, because one in the inventory would beat the shared one."""
    return variable.startswith("redis_ha_") == variable.endswith(_PLACEMENT), variable


@dataclass(frozen=True)
class InvocationReader:
    """Reads the command line and the variables of a task.

    Attributes:
        loader: Ansible's loader, which can decrypt files of variables.
        templar: The templar of the task.
        variables: The variables of the task.
        connection: The options of the connection, with their secrets.
    """

    loader: Any
    templar: Any
    variables: Result
    connection: Result

    def of_role(self, role: str, options: Result) -> Invocation:
        """The invocation of a role or playbook of this collection. Its commands are to inherit ``options``."""
        run, playbook = self._command_line(), self._value("redis_ha_playbook")
        is_limited = bool(run.limit) and playbook in catalog.PLAYBOOKS and playbook != "fleet"
        selection = self.variables.get(SELECTION) or {}
        # Without a limit, the command runs with the variables of localhost.
        changes_host = self._host != "localhost" and not is_limited
        overridden = set(self._host_vars("localhost")) if changes_host else set()
        placement = {
            name: _word(value)
            for name in _PLACEMENT
            if (value := self._value(f"{role}_{name}") or self._value(f"redis_ha_{name}"))
            and (value != "localhost" or f"redis_ha_{name}" in overridden)
        }
        # Only a module on the controller has the controller's environment.
        exported = _exported() if placement.get("delegate_to", "localhost") == "localhost" else {}
        resolved = {"sentinels": self._sentinels_file.read_text("utf-8")} if self._sentinels_file.exists() else {}
        extra = {name.removeprefix("redis_ha_") for name in (*run.in_files, *run.inline, *run.withheld)}
        secrets = [name for name in SECRET_OPTIONS if self.connection.get(name) and name not in extra and run.playbooks]
        references = self._references(secrets)
        return replace(
            run,
            deployment_limit=",".join(selection["hosts"])
            if selection.get("rivals")
            else run.limit
            if is_limited
            else "",
            inherited={
                **dict(_of_the_connection({**exported, **self.connection, **resolved}, overridden)),
                **options,
                **placement,
                **(references if changes_host else {}),
            },
            withheld=(*run.withheld, *(name for name in secrets if name not in references)),
            hooks=tuple(
                name for name in catalog.role_variables() if name.endswith("_tasks") and self.variables.get(name)
            ),
        )

    def of_module(self, host: str, becomes: bool) -> Invocation:
        """The invocation of a module that the user has called on ``host``, ad hoc or in a task."""
        run, text = self._command_line(), context.CLIARGS.get("module_args") or ""
        typed = _variables(self.loader, text) if text else {}
        references = {
            name: value for name, value in typed.items() if is_secret(name) and _is_printable(name, value, ())
        }
        folder = self.variables.get("playbook_dir") if run.playbooks else context.CLIARGS.get("basedir")
        has_variables = folder and any(os.path.isdir(f"{folder}/{name}") for name in ("group_vars", "host_vars"))
        arguments = (
            *run.arguments,
            *(["--playbook-dir", _absolute(str(folder))] if has_variables else []),
            *(["--become"] if becomes and "--become" not in run.arguments else []),
        )
        inherited = {**self._references(SECRET_OPTIONS if RUNNER not in os.environ else ()), **references}
        return replace(run, ad_hoc_host=host, arguments=arguments, inherited=inherited)

    def note_sentinels(self, addresses: str) -> None:
        """Keep the addresses that a module has made of the given Sentinels, which may be names of the inventory or come from its environment."""
        with contextlib.suppress(OSError):
            replace_file(self._sentinels_file, addresses, 0o600)

    @property
    def _sentinels_file(self) -> Path:
        """Each task has its own process. They share this folder, which Ansible makes for one run."""
        key = hashlib.sha256(repr([self._host, self.connection.get("sentinels")]).encode()).hexdigest()
        return Path(constants.DEFAULT_LOCAL_TMP) / f"redis_ha_sentinels_{key}"

    @property
    def _host(self) -> str:
        return str(self.variables.get("inventory_hostname"))

    def _host_vars(self, host: str) -> Result:
        hostvars = self.variables.get("hostvars", {})
        # For an unknown host, ``get`` would return an undefined value instead of the default.
        if host not in hostvars:
            return {}
        found: Result = hostvars[host]
        return found

    def _value(self, name: str) -> Any:
        return evaluate(self.templar, self.variables.get(name))

    def _command_line(self) -> Invocation:
        playbook = self._value("redis_ha_playbook")
        short = catalog.short_names(playbook).values() if playbook in catalog.PLAYBOOKS else ()
        own = {*catalog.role_variables(), *short, *_ANSIBLE_VARIABLES} - set(
            listed(self._value("redis_ha_other_variables"))
        )
        return _read_command_line(self.loader, self.connection, own)

    def _references(self, secrets: Iterable[str]) -> dict[str, Expression]:
        """Templates that lead to the secrets in use, as far as the inventory gives them to the host of the play."""
        host_vars = self._host_vars(self._host)
        return {
            name: Expression(f"{{{{ hostvars[{json.dumps(self._host, ensure_ascii=False)}].{variable} }}}}")
            for name in secrets
            for variable in (name, f"redis_ha_{name}")
            if self.connection.get(name) and variable in host_vars and self._has_value(variable, self.connection[name])
        }

    def _has_value(self, variable: str, value: Any) -> bool:
        try:
            return str(self._host_vars(self._host)[variable]) == str(value)
        except AnsibleError:
            return False


def _read_command_line(loader: Any, connection: Result, own: Collection[str]) -> Invocation:
    """Read the command line of this run. A variable that is not among ``own`` may hold a secret, so only its name is kept."""
    line, is_shell = context.CLIARGS, RUNNER not in os.environ
    files: list[str] = []
    in_files: set[str] = set()
    inline: dict[str, Any] = {}
    for text in filter(None, line.get("extra_vars") or ()):
        variables = _variables(loader, text)
        if text.startswith("@") and is_shell and os.path.isfile(os.path.expanduser(text[1:])):
            files += ["-e", f"@{_absolute(text[1:])}"]
            in_files |= variables.keys()
            inline = {name: value for name, value in inline.items() if name not in variables}
        else:
            inline.update(variables if is_shell else _options_of_a_job(variables))
    inline.pop(REQUIRED_VARIABLES, None)
    limit = line.get("subset") or ""
    passwords = [str(value) for name, value in connection.items() if name.endswith("_password") and value]
    kept = {name: value for name, value in inline.items() if name in own and _is_printable(name, value, passwords)}
    free_text = [f"--{key.replace('_', '-')}" for key in _FREE_TEXT if line.get(key) and is_shell]
    return Invocation(
        names_of=names_of,
        scope=tuple(_scope(line)),
        limit=f"@{_absolute(limit[1:])}" if limit.startswith("@") else limit,
        playbooks=tuple(map(_absolute, line.get("args") or ())) if is_shell and "module_name" not in line else (),
        arguments=(*_arguments(line), *files) if is_shell else (),
        in_files=frozenset(map(str, in_files)),
        inline=kept,
        withheld=(*(str(name) for name in inline if name not in kept), *free_text),
    )


def _is_printable(name: str, value: Any, passwords: Iterable[str]) -> bool:
    """Whether a variable of this collection holds no secret. A password or a shell command may only refer to another variable."""
    if is_secret(name) or name.endswith("_command"):
        return isinstance(value, Expression) and bool(_REFERENCE.fullmatch(value))
    return value is not _ENCRYPTED and not any(password in str(value) for password in passwords)


def _variables(loader: Any, text: str) -> dict[str, Any]:
    """The variables of one ``-e``. Ansible evaluates them, so a printed command keeps their templates."""
    if text.startswith("@"):
        # A pipe, as in -e @<(command), cannot be read twice.
        found = loader.load_from_file(text[1:]) if os.path.isfile(os.path.expanduser(text[1:])) else {f"-e {text}": ""}
        return dict(found or {})
    found = loader.load(text) if text[0] in "[{" else parse_kv(text)
    if "!vault" in text or "__ansible_vault" in text:
        return dict.fromkeys(found, _ENCRYPTED)
    is_literal = "!unsafe" in text
    return {
        name: Expression(value) if isinstance(value, str) and not is_literal else value for name, value in found.items()
    }


def _options_of_a_job(variables: Result) -> dict[str, Any]:
    """What a survey has answered. The other extra variables of a job are those of AWX, or come from its credentials."""
    return {name: value for name, value in variables.items() if name in _known() and value not in ("", None)}


def _absolute(word: str) -> str:
    """A path that is valid in every folder; any other word stays as it is."""
    return os.path.abspath(os.path.expanduser(word)) if os.path.exists(os.path.expanduser(word)) else word


def _scope(line: Result) -> Iterator[str]:
    yield from ["--check"] if line.get("check") else []
    yield from (f"--tags={tag}" for tag in line.get("tags") or () if list(line["tags"]) != ["all"])
    yield from (f"--skip-tags={tag}" for tag in line.get("skip_tags") or ())


def _arguments(line: Result) -> Iterator[str]:
    if list(line.get("inventory") or ()) != list(constants.DEFAULT_HOST_LIST or ()):
        for source in line.get("inventory") or ():
            yield from ("-i", _absolute(source))
    for vault_id in line.get("vault_ids") or ():
        label, at, source = vault_id.rpartition("@")
        yield from ("--vault-id", f"{label}{at}{_absolute(source)}")
    for path in line.get("vault_password_files") or ():
        yield from ("--vault-password-file", _absolute(path))
    yield from (option for key, option in _SWITCHES.items() if line.get(key))
    yield from ["--become"] if line.get("become") and not constants.DEFAULT_BECOME else []
    yield from (
        f"{option}={line[key]}" for key, (option, usual) in _VALUES.items() if line.get(key) not in (usual, None, "")
    )


def failback_options(role: str, options: Result) -> dict[str, Any]:
    """The options of a role that its failback takes over: those of the move and of the window, unless they have their defaults."""
    specs, move = catalog.own_specs("failover"), catalog.ROLES[role].move
    own = options.keys() - {*NOT_INHERITED, *move, "master_name"} if role == "failover" else ("history_file", "confirm")
    found = {
        **inherited_options({name: options[own_name] for name, own_name in move.items() if own_name in options}),
        **{
            name: value
            for name, value in options.items()
            if name in own and value != specs.get(name, {}).get("default")
        },
    }
    if found.get("history_file"):
        found["history_file"] = os.path.abspath(os.path.expanduser(found["history_file"]))
    # The inventory may name the host that the master is to return to.
    cleared: dict[str, Any] = {"avoid": []} if role == "failover" and options.get("avoid") else {}
    return {**{name: _word(value) for name, value in found.items()}, **cleared}


def _exported() -> dict[str, str]:
    """The options of the connection that the environment sets. The shell into which a command is pasted may have other ones."""
    return {name: value for name, option in OPTIONS.items() if (value := os.environ.get(option.environment))}


def _word(value: Any) -> Any:
    return ",".join(value) if isinstance(value, list) else value


def _of_the_connection(connection: Result, overridden: Collection[str]) -> Iterator[tuple[str, Any]]:
    """The options that are no secret. One that has its default is left out, unless its variable is among ``overridden``."""
    for name, value in connection.items():
        option = OPTIONS.get(name)
        usual = connection.get(option.follows, False) if option and option.follows else option and option.default
        if name == "sentinels":
            yield name, ",".join(map(str, addresses.sentinels(value, tls=True)))
        elif (
            option
            and not option.is_secret
            and (str(value).lower() != str(usual).lower() or f"redis_ha_{name}" in overridden)
        ):
            yield name, value
