# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads how Ansible was started, so that printed commands (failback, resume) use the same inventory and options.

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
from .._common.variables import REQUIRED_VARIABLES, with_names
from .._guard import catalog
from .._guard.resolver import OptionError, is_secret
from .._guard.selection import selection_in
from .._guard.variables import borrows, evaluate
from .._roles.commands import NOT_INHERITED, Invocation, PlaybookVariables

RUNNER = "AWX_ISOLATED_DATA_DIR"
"""The environment variable that ansible-runner sets.

Its inventory and its files of variables are deleted with the job.
"""

_PASSWORD_PROMPT_CLI_FLAGS = {
    "ask_vault_pass": "--ask-vault-pass",
    "ask_pass": "--ask-pass",
    "become_ask_pass": "--ask-become-pass",
}
_CLI_OPTIONS_WITH_VALUE = {
    "remote_user": ("--user", constants.DEFAULT_REMOTE_USER),
    "private_key_file": ("--private-key", constants.DEFAULT_PRIVATE_KEY_FILE),
    "connection": ("--connection", constants.DEFAULT_TRANSPORT),
    "connection_password_file": ("--connection-password-file", constants.CONNECTION_PASSWORD_FILE),
    "become_password_file": ("--become-password-file", constants.BECOME_PASSWORD_FILE),
    "become_user": ("--become-user", None),
    "become_method": ("--become-method", constants.DEFAULT_BECOME_METHOD),
}
"""Key in ``context.CLIARGS`` -> its command-line option and its default."""

_SSH_ARGUMENT_KEYS = ("ssh_common_args", "ssh_extra_args", "scp_extra_args", "sftp_extra_args")
"""Keys in Ansible's command line whose values may hold a password, for example in a ProxyCommand."""
_JINJA_VARIABLE_REGEX = re.compile(r"\{\{ *[A-Za-z_][\w.]* *\}\}")
_ENCRYPTED_VALUE_PLACEHOLDER = object()
_RenderResultT = TypeVar("_RenderResultT")

_NON_SECRET_ANSIBLE_VARIABLES = (
    "ansible_python_interpreter",
    "ansible_connection",
    "ansible_user",
    "ansible_port",
    "ansible_become",
)
"""Ansible's own variables that say how a module is run, and are no secret."""
_DELEGATION_OPTIONS = ("delegate_to", "python_interpreter")


def render_or_warn(write: Callable[[], _RenderResultT], fallback: _RenderResultT, display: Any) -> _RenderResultT:
    """Call ``write`` to render commands; on an error, warn and return ``fallback``.

    A master may have moved already, so such an error must not prevent the result, the report or the history.
    """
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
        display.warning(
            "Follow-up commands, such as the failback, could not be built from this run's variables "
            f"({type(error).__name__}). They may be missing from the output, or lack your options."
        )
        return fallback


@functools.cache
def names_of(playbook: str) -> PlaybookVariables:
    """Return the variable names that a playbook accepts for each option. The playbook must be named after its role."""
    short = catalog.short_names(playbook)
    spellings: dict[str, list[str]] = {}
    followed = catalog.followed(playbook) or {*short, *(f"redis_ha_{name}" for name in _DELEGATION_OPTIONS)}
    for variable in sorted(set(followed) - set(short.values()), key=_variable_sort_key):
        option = variable.removeprefix("redis_ha_").removeprefix(f"{playbook}_")
        spellings.setdefault(option, []).extend(filter(None, (short.get(variable), variable)))
    return PlaybookVariables(
        {option: tuple(dict.fromkeys(names)) for option, names in spellings.items()}, _collection_variable_names()
    )


@functools.cache
def _collection_variable_names() -> frozenset[str]:
    return catalog.role_variables() | set(catalog.short_names().values())


def _variable_sort_key(variable: str) -> tuple[bool, str]:
    """Return a sort key that puts an option's ``redis_ha_*`` variable before the role's own variable.

    For delegation options the order is reversed, because a role variable in the inventory would override
    ``redis_ha_*``.
    """
    return variable.startswith("redis_ha_") == variable.endswith(_DELEGATION_OPTIONS), variable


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
        """Return the command line and options that started ``role``, for follow-up commands such as a failback.

        ``options`` are the role's options that those commands must repeat.
        """
        run, playbook = self._invocation_from_command_line(), self._evaluate_variable("redis_ha_playbook")
        is_limited = bool(run.limit) and playbook in catalog.PLAYBOOKS and playbook != "fleet"
        selection = selection_in(self.variables)
        # Without a limit, the command runs with the variables of localhost.
        changes_host = self._inventory_hostname != "localhost" and not is_limited
        overridden = set(self._host_vars("localhost")) if changes_host else set()
        placement = self._placement(role, overridden)
        # Only a module on the controller has the controller's environment.
        is_on_controller = placement.get("delegate_to", "localhost") == "localhost"
        exported = _options_from_environment() if is_on_controller else {}
        resolved = self._resolved_sentinels()
        secrets = self._secrets_beside_extra_variables(run)
        references = self._hostvars_templates_for_secrets(secrets)
        deployment_limit = ""
        if selection and selection.rivals:
            deployment_limit = ",".join(selection.hosts)
        elif is_limited:
            deployment_limit = run.limit
        connection = dict(_non_secret_connection_options({**exported, **self.connection, **resolved}, overridden))
        inherited = {**connection, **options, **placement}
        if changes_host:
            inherited |= {name: template for name, template in references.items() if not self._localhost_has(name)}
        without_reference = [name for name in secrets if name not in references]
        hook_variables = (name for name in catalog.role_variables() if name.endswith("_tasks"))
        return replace(
            run,
            deployment_limit=deployment_limit,
            inherited=inherited,
            withheld=(*run.withheld, *without_reference),
            hooks=tuple(name for name in hook_variables if self.variables.get(name)),
        )

    def _placement(self, role: str, overridden: Collection[str]) -> dict[str, Any]:
        """Return the options that say where the role's modules run.

        The value ``localhost`` is left out, unless the option's variable is in ``overridden``.
        """
        placement = {}
        for name in _DELEGATION_OPTIONS:
            value = self._evaluate_variable(f"{role}_{name}") or self._evaluate_variable(f"redis_ha_{name}")
            if not value:
                continue
            if value != "localhost" or f"redis_ha_{name}" in overridden:
                placement[name] = _join_if_list(value)
        return placement

    def _resolved_sentinels(self) -> dict[str, str]:
        """Return the option ``sentinels`` as a module has resolved it; nothing if no module has."""
        if not self._sentinel_address_cache_file.exists():
            return {}
        return {"sentinels": self._sentinel_address_cache_file.read_text("utf-8")}

    def _secrets_beside_extra_variables(self, run: Invocation) -> list[str]:
        """Return the secret options that a playbook has got from somewhere other than an extra variable."""
        if not run.playbooks:
            return []
        extra = {name.removeprefix("redis_ha_") for name in (*run.in_files, *run.inline, *run.withheld)}
        return [name for name in SECRET_OPTIONS if self.connection.get(name) and name not in extra]

    def of_module(self, host: str, becomes: bool) -> Invocation:
        """Describe how the user called a module on ``host``, ad hoc or in a task, for building commands to paste.

        ``becomes`` says whether the task uses ``become``; the commands then get ``--become``.
        """
        run, text = self._invocation_from_command_line(), context.CLIARGS.get("module_args") or ""
        typed = _parse_extra_vars(self.loader, text) if text else {}
        references = {
            name: value for name, value in typed.items() if is_secret(name) and _is_free_of_secrets(name, value, ())
        }
        folder = self.variables.get("playbook_dir") if run.playbooks else context.CLIARGS.get("basedir")
        has_variables = folder and any(os.path.isdir(f"{folder}/{name}") for name in ("group_vars", "host_vars"))
        arguments = (
            *run.arguments,
            *(["--playbook-dir", _absolute_if_path(str(folder))] if has_variables else []),
            *(["--become"] if becomes and "--become" not in run.arguments else []),
        )
        inherited = {
            **self._hostvars_templates_for_secrets(SECRET_OPTIONS if RUNNER not in os.environ else ()),
            **references,
        }
        return replace(run, ad_hoc_host=host, arguments=arguments, inherited=inherited)

    def cache_sentinels(self, addresses: str) -> None:
        """Store the Sentinel addresses that a module has resolved, for the commands that later tasks print."""
        with contextlib.suppress(OSError):
            replace_file(self._sentinel_address_cache_file, addresses, 0o600)

    @property
    def _sentinel_address_cache_file(self) -> Path:
        """The cache file of resolved Sentinel addresses.

        It is in Ansible's temporary directory, which all tasks of a run share.
        """
        key = hashlib.sha256(repr([self._inventory_hostname, self.connection.get("sentinels")]).encode()).hexdigest()
        return Path(constants.DEFAULT_LOCAL_TMP) / f"redis_ha_sentinels_{key}"

    @property
    def _inventory_hostname(self) -> str:
        return str(self.variables.get("inventory_hostname"))

    def _host_vars(self, host: str) -> Result:
        hostvars = self.variables.get("hostvars", {})
        # For an unknown host, ``get`` would return an undefined value instead of the default.
        if host not in hostvars:
            return {}
        found: Result = hostvars[host]
        return found

    def _evaluate_variable(self, name: str) -> Any:
        return evaluate(self.templar, self.variables.get(name))

    def _invocation_from_command_line(self) -> Invocation:
        playbook = self._evaluate_variable("redis_ha_playbook")
        short = catalog.short_names(playbook).values() if playbook in catalog.PLAYBOOKS else ()
        own = {*catalog.role_variables(), *short, *_NON_SECRET_ANSIBLE_VARIABLES} - set(
            listed(self._evaluate_variable("redis_ha_other_variables"))
        )
        run = _read_command_line(self.loader, self.connection, own)
        if RUNNER not in os.environ or not short:
            return run
        # A workflow gives each job the answers to its whole survey. Those for another playbook mean nothing here.
        unused = {name for name in catalog.short_names().values() if name not in short and not is_secret(name)}
        return replace(run, withheld=tuple(name for name in run.withheld if name not in unused))

    def _hostvars_templates_for_secrets(self, secrets: Iterable[str]) -> dict[str, Expression]:
        """Map each secret option that comes from the inventory to a ``hostvars`` template that refers to it.

        A printed command can then use the template instead of the secret.
        """
        hosts = ["localhost", self._inventory_hostname] if borrows(self.variables) else [self._inventory_hostname]
        return {
            name: Expression(f"{{{{ hostvars[{json.dumps(host, ensure_ascii=False)}].{variable} }}}}")
            for name in secrets
            for host in hosts
            for variable in (name, f"redis_ha_{name}")
            if self.connection.get(name) and self._host_var_equals(host, variable, self.connection[name])
        }

    def _localhost_has(self, option: str) -> bool:
        """Return whether a playbook finds this run's value of the option by itself, as in ``group_vars/all``."""
        names = [name for name in (option, f"redis_ha_{option}") if name in self._host_vars("localhost")]
        return bool(names) and all(self._host_var_equals("localhost", name, self.connection[option]) for name in names)

    def _host_var_equals(self, host: str, variable: str, value: Any) -> bool:
        host_vars = self._host_vars(host)
        try:
            return variable in host_vars and str(host_vars[variable]) == str(value)
        except AnsibleError:
            return False


def _read_command_line(loader: Any, connection: Result, own: Collection[str]) -> Invocation:
    """Parse Ansible's command line into an :class:`Invocation`, from which commands to paste are built.

    Extra variables not listed in ``own`` may hold secrets, so only their names are kept. The same applies to values
    that contain a password from ``connection``.
    """
    cli_args, is_shell = context.CLIARGS, RUNNER not in os.environ
    file_arguments, in_files, inline = _read_extra_variables(loader, cli_args, is_shell)
    limit = cli_args.get("subset") or ""
    passwords = [str(value) for name, value in connection.items() if name.endswith("_password") and value]

    def is_printable(name: str) -> bool:
        return _is_free_of_secrets(name, inline[name], passwords)

    kept = {name: value for name, value in inline.items() if name in own and is_printable(name)}
    withheld = [name for name in inline if name not in kept]
    if is_shell:
        withheld += [f"--{key.replace('_', '-')}" for key in _SSH_ARGUMENT_KEYS if cli_args.get(key)]
    scope = tuple(_check_mode_and_tags_cli_arguments(cli_args))
    if limit.startswith("@"):
        limit = f"@{_absolute_if_path(limit[1:])}"
    playbooks: tuple[str, ...] = ()
    if is_shell and "module_name" not in cli_args:
        playbooks = tuple(map(_absolute_if_path, cli_args.get("args") or ()))
    return Invocation(
        names_of=names_of,
        scope=scope,
        limit=limit,
        playbooks=playbooks,
        arguments=(*_inventory_and_login_arguments(cli_args), *file_arguments) if is_shell else (),
        in_files=frozenset(in_files),
        inline=kept,
        withheld=tuple(withheld),
        of_tasks=tuple(name for name in inline if not name.startswith("ansible_") and is_printable(name)),
    )


def _read_extra_variables(loader: Any, cli_args: Result, is_shell: bool) -> tuple[list[str], set[str], dict[str, Any]]:
    """Return the ``-e`` arguments that name files, the names of the variables in those files, and the other variables."""
    file_arguments: list[str] = []
    in_files: set[str] = set()
    inline: dict[str, Any] = {}
    for text in filter(None, cli_args.get("extra_vars") or ()):
        variables = with_names(_parse_extra_vars(loader, text))
        if not is_shell:
            inline.update(_awx_survey_answers(variables))
        elif text.startswith("@") and os.path.isfile(os.path.expanduser(text[1:])):
            file_arguments += ["-e", f"@{_absolute_if_path(text[1:])}"]
            in_files |= variables.keys()
            inline = {name: value for name, value in inline.items() if name not in variables}
        else:
            inline.update(variables)
    inline.pop(REQUIRED_VARIABLES, None)
    return file_arguments, in_files, inline


def _is_free_of_secrets(name: str, value: Any, passwords: Iterable[str]) -> bool:
    """Return whether an extra variable is safe to print.

    A password or a shell command is safe only as a plain ``{{ variable }}`` reference.
    """
    if is_secret(name) or name.endswith("_command"):
        return isinstance(value, Expression) and bool(_JINJA_VARIABLE_REGEX.fullmatch(value))
    return value is not _ENCRYPTED_VALUE_PLACEHOLDER and not any(password in str(value) for password in passwords)


def _parse_extra_vars(loader: Any, text: str) -> dict[str, Any]:
    """Parse one ``-e`` argument. Templates stay unevaluated, so that a printed command repeats them as typed."""
    if text.startswith("@"):
        # A pipe, as in -e @<(command), cannot be read twice.
        found = loader.load_from_file(text[1:]) if os.path.isfile(os.path.expanduser(text[1:])) else {f"-e {text}": ""}
        return dict(found or {})
    found = loader.load(text) if text[0] in "[{" else parse_kv(text)
    if "!vault" in text or "__ansible_vault" in text:
        return dict.fromkeys(found, _ENCRYPTED_VALUE_PLACEHOLDER)
    is_literal = "!unsafe" in text
    return {
        name: Expression(value) if isinstance(value, str) and not is_literal else value for name, value in found.items()
    }


def _awx_survey_answers(variables: Result) -> dict[str, Any]:
    """Return the non-empty extra variables of an AWX job that belong to this collection.

    The others come from AWX or its credentials.
    """
    return {
        name: value
        for name, value in variables.items()
        if name in _collection_variable_names() and value not in ("", None)
    }


def _absolute_if_path(word: str) -> str:
    """Return ``word`` as an absolute path if that file or directory exists, and unchanged otherwise."""
    return os.path.abspath(os.path.expanduser(word)) if os.path.exists(os.path.expanduser(word)) else word


def _check_mode_and_tags_cli_arguments(cli_args: Result) -> Iterator[str]:
    yield from ["--check"] if cli_args.get("check") else []
    yield from (f"--tags={tag}" for tag in cli_args.get("tags") or () if list(cli_args["tags"]) != ["all"])
    yield from (f"--skip-tags={tag}" for tag in cli_args.get("skip_tags") or ())


def _inventory_and_login_arguments(cli_args: Result) -> Iterator[str]:
    if list(cli_args.get("inventory") or ()) != list(constants.DEFAULT_HOST_LIST or ()):
        for source in cli_args.get("inventory") or ():
            yield from ("-i", _absolute_if_path(source))
    for vault_id in cli_args.get("vault_ids") or ():
        label, at, source = vault_id.rpartition("@")
        yield from ("--vault-id", f"{label}{at}{_absolute_if_path(source)}")
    for path in cli_args.get("vault_password_files") or ():
        yield from ("--vault-password-file", _absolute_if_path(path))
    yield from (option for key, option in _PASSWORD_PROMPT_CLI_FLAGS.items() if cli_args.get(key))
    yield from ["--become"] if cli_args.get("become") and not constants.DEFAULT_BECOME else []
    yield from (
        f"{option}={cli_args[key]}"
        for key, (option, usual) in _CLI_OPTIONS_WITH_VALUE.items()
        if cli_args.get(key) not in (usual, None, "")
    )


def failback_options(role: str, options: Result) -> dict[str, Any]:
    """Return the options of a role to copy into its failback command. Options at their default are left out."""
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
    # Clear avoid, because the inventory's value may name the host that the master is to return to.
    cleared: dict[str, Any] = {"avoid": []} if role == "failover" and options.get("avoid") else {}
    return {**{name: _join_if_list(value) for name, value in found.items()}, **cleared}


def _options_from_environment() -> dict[str, str]:
    """Return the connection options set by environment variables.

    A printed command spells them out, as it may be pasted into another shell.
    """
    return {name: value for name, option in OPTIONS.items() if (value := os.environ.get(option.environment))}


def _join_if_list(value: Any) -> Any:
    return ",".join(value) if isinstance(value, list) else value


def _non_secret_connection_options(connection: Result, overridden: Collection[str]) -> Iterator[tuple[str, Any]]:
    """Return the connection options that are not secret.

    Those at their default are left out, unless their variable is in ``overridden``.
    """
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
