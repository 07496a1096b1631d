# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads how Ansible was started, for the commands that a playbook prints at its end.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any, Callable

from ansible import constants, context
from ansible.parsing.splitter import parse_kv

from ...module_utils._ansible.connection_options import OPTIONS
from ...module_utils._input import addresses
from ...module_utils._model.command_line import Expression
from .._common.results import Result
from .._guard import catalog
from .._guard.resolver import is_secret
from .._roles.failback import OF_ONE_REQUEST, Invocation, Names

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

_LIKE_THE_RUN = (
    "waivers",
    "min_sentinels",
    "max_lag_bytes",
    "rewrite_config",
    "history_file",
    "confirm",
    "promotion",
    "disconnect_clients",
)
"""Options that mean the same in every role."""


@functools.cache
def names_of(playbook: str) -> Names:
    """The variables of the playbook ``failover`` or ``move_back``, whose roles have the same names."""
    short = catalog.short_names(playbook)
    spellings: dict[str, list[str]] = {}
    for variable in sorted(set(catalog.followed(playbook) or ()) - set(short.values()), key=_shared_first):
        option = variable.removeprefix("redis_ha_").removeprefix(f"{playbook}_")
        spellings.setdefault(option, []).extend(filter(None, (short.get(variable), variable)))
    return Names({option: tuple(dict.fromkeys(names)) for option, names in spellings.items()}, _known())


@functools.cache
def _known() -> frozenset[str]:
    return catalog.role_variables() | set(catalog.short_names().values())


def _shared_first(variable: str) -> tuple[bool, str]:
    return not variable.startswith("redis_ha_"), variable


def read_invocation(loader: Any, needed: Mapping[str, Any], connection: Result, own: Collection[str]) -> Invocation:
    """Read the command line of this run.

    Args:
        loader: Ansible's loader, which can decrypt files of variables.
        needed: The options that a failback needs as this run did.
        connection: The options of the connection.
        own: The variables of this collection. Any other may hold a secret, so only its name is kept.
    """
    line, is_shell = context.CLIARGS, RUNNER not in os.environ
    files: list[str] = []
    in_files: set[str] = set()
    inline: dict[str, Any] = {}
    for text in filter(None, line.get("extra_vars") or ()):
        variables = _variables(loader, text)
        if text.startswith("@") and is_shell:
            files += ["-e", f"@{_absolute(text[1:])}"]
            in_files |= variables.keys()
            inline = {name: value for name, value in inline.items() if name not in variables}
        else:
            inline.update(variables if is_shell else _options_of_a_job(variables))
    passwords = [str(value) for name, value in connection.items() if name.endswith("_password")]
    kept = {name: value for name, value in inline.items() if name in own and _is_printable(name, value, passwords)}
    free_text = [f"--{key.replace('_', '-')}" for key in _FREE_TEXT if line.get(key) and is_shell]
    return Invocation(
        playbooks=tuple(map(_absolute, line.get("args") or ())) if is_shell else (),
        arguments=(*_arguments(line), *files) if is_shell else (),
        in_files=frozenset(map(str, in_files)),
        inline=kept,
        needed=needed,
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
        found = loader.load_from_file(text[1:]) if os.path.isfile(os.path.expanduser(text[1:])) else {}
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
    yield from (f"{it}={line[key]}" for key, (it, usual) in _VALUES.items() if line.get(key) not in (usual, None, ""))


def needed_options(role: str, options: Result, connection: Result, value_of: Callable[[str], Any]) -> dict[str, Any]:
    """The options that a failback needs as this run did: those that are not at their default, and no secret.

    Args:
        role: The role that has run.
        options: Its options.
        connection: The options of the connection.
        value_of: Gives the value of a variable, or ``None``.
    """
    defaults = {name: rules.get("default") for name, rules in catalog.own_specs("failover").items()}
    own = options.keys() - {*OF_ONE_REQUEST, "master_name"} if role == "failover" else _LIKE_THE_RUN
    delegate = value_of(f"{role}_delegate_to") or "localhost"
    # Only a module on the controller has the controller's environment.
    exported = _exported() if delegate == "localhost" else {}
    needed = {
        **dict(_of_the_connection({**exported, **connection})),
        **{name: _word(options[name]) for name in options if name in own and options[name] != defaults.get(name)},
    }
    if needed.get("history_file"):
        needed["history_file"] = os.path.abspath(os.path.expanduser(needed["history_file"]))
    # A failback never takes over the permission to lose writes.
    if options.get("strategy") not in (None, "auto", "plain"):
        needed["strategy"] = options["strategy"]
    if role == "failover" and options.get("avoid"):
        # The inventory may name the host that the master is to return to.
        needed["avoid"] = []
    if delegate != "localhost":
        needed["delegate_to"] = delegate
    return needed


def _exported() -> dict[str, str]:
    """The options of the connection that the environment sets. The shell into which a command is pasted may have other ones."""
    return {name: value for name, option in OPTIONS.items() if (value := os.environ.get(option.environment))}


def _word(value: Any) -> Any:
    return ",".join(value) if isinstance(value, list) else value


def _of_the_connection(connection: Result) -> Iterator[tuple[str, Any]]:
    for name, value in connection.items():
        option = OPTIONS.get(name)
        usual = connection.get(option.follows, False) if option and option.follows else option and option.default
        if name == "sentinels":
            yield name, ",".join(map(str, addresses.sentinels(value, tls=True)))
        elif option and not option.is_secret and str(value).lower() != str(usual).lower():
            yield name, value


def secrets_of_the_host(host: str, variables: Iterable[str]) -> dict[str, Expression]:
    """The secrets that the inventory gives to the host of a play, as references. A playbook runs on localhost, which may not have them."""
    quoted = host.replace("\\", "\\\\").replace('"', '\\"')
    own = {name for name in OPTIONS if OPTIONS[name].is_secret and f"redis_ha_{name}" in variables}
    return {name: Expression(f'{{{{ hostvars["{quoted}"].redis_ha_{name} }}}}') for name in sorted(own)}
