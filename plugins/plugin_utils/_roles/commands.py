# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Renders the commands that a run prints for the operator to paste: remedies, the failback, and the command to resume.

They use the inventory and connection options of the current run, and contain no secret.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Callable

from ...module_utils._model.command_line import (
    COLLECTION,
    SECRET_OPTIONS,
    extra_variables,
    module_command,
    playbook_command,
    with_reminder,
)
from ...module_utils._model.move_options import FAILBACK_OPTIONS, MOVE_OPTIONS
from ...module_utils._model.no_log import is_masked
from ...module_utils._model.notes import KEPT
from .._common.results import Result, options_of_failback
from .._common.text import listed
from .._common.variables import REQUIRED_VARIABLES
from .._records.move import Move, with_failback_waivers

NOT_INHERITED = frozenset(
    {
        *(MOVE_OPTIONS.keys() - FAILBACK_OPTIONS),
        *(
            "target",
            "targets",
            "avoid",
            "expected_master",
            "keep_diverged",
            "plan_only",
            "save_roles",
            "state_file",
            "report_name",
            "report_title",
        ),
    }
)
"""Options that apply only to the current run, and are not copied into a printed failback or remedy command."""
_CHECKS = ("precheck", "postcheck")
_RECOVERY_QUESTIONS = ("target", "keep_diverged", "accept_loss", "min_sentinels")


@dataclass(frozen=True)
class PlaybookVariables:
    """The names of the variables that one playbook accepts.

    Attributes:
        spellings: Option -> the variables that set it, the preferred one first. It has every option that the playbook
            follows.
        all_variables: The variables of all playbooks.
    """

    spellings: Mapping[str, tuple[str, ...]]
    all_variables: Collection[str]

    def option_of(self, variable: str) -> str:
        """Return the option that a variable sets; empty if the playbook does not use the variable."""
        return next((option for option, names in self.spellings.items() if variable in names), "")


@dataclass(frozen=True)
class Invocation:
    """The Ansible command line of the current run, from which follow-up commands are built.

    Attributes:
        names_of: Gives the variables of a playbook of this collection.
        playbooks: The playbooks on the command line. Empty in AWX, whose jobs cannot be repeated from a shell.
        arguments: The command-line arguments for the inventory, the files of variables, the vault and the connection to
            hosts.
        scope: The command-line arguments for check mode and tags.
        limit: The value of ``--limit``.
        deployment_limit: The limit with which a playbook of this collection selects the same deployment.
        in_files: The names of the variables in the ``-e @file`` files.
        inline: The other extra variables, if they belong to this collection and are not secret.
        withheld: The names of the remaining extra variables, and the options of Ansible, whose values may be secret.
            ``of_tasks`` has those that show no sign of being part of a login.
        inherited: Option -> value, for the options that a further command needs as this run did. A secret is a
            reference.
        hooks: The variables that name task files.
        ad_hoc_host: The host of the module, if the user has called it directly. Then commands are ad-hoc calls.
    """

    names_of: Callable[[str], PlaybookVariables]
    playbooks: tuple[str, ...] = ()
    arguments: tuple[str, ...] = ()
    scope: tuple[str, ...] = ()
    limit: str = ""
    deployment_limit: str = ""
    in_files: frozenset[str] = frozenset()
    inline: Mapping[str, Any] = field(default_factory=dict)
    withheld: tuple[str, ...] = ()
    of_tasks: tuple[str, ...] = ()
    inherited: Mapping[str, Any] = field(default_factory=dict)
    hooks: tuple[str, ...] = ()
    ad_hoc_host: str = ""

    @property
    def has_one_deployment(self) -> bool:
        """Return whether the run is known to reach one deployment.

        A fleet, or the user's own playbook, may reach several.
        """
        return (
            len(self.playbooks) == 1
            and self.playbooks[0].startswith(f"{COLLECTION}.")
            and not self.playbooks[0].endswith(".fleet")
        )


def rewrite(result: Result, commands: Sequence[Result], run: Invocation, remote_host: str = "") -> dict[str, Any]:
    """Rewrite the suggested commands in a module's result to use this run's inventory and connection options.

    The commands of each remedy are also listed in ``remedy_commands``. So that no role has to read a command, the
    results of their tasks also get ``recovery_answers`` and ``way_back_options``.

    Args:
        result: What the module has returned.
        commands: The commands in it.
        run: How the run was started.
        remote_host: Where the module ran, unless on the controller. A command of another program has that host's
            addresses and files.
    """
    by_line = {command["line"]: command for command in commands}
    remedies = {
        with_reminder(command["line"], command.get("secrets", ())): command
        for command in commands
        if not command.get("is_failback")
    }
    steps = {old: _render_command(command, run) for old, command in remedies.items()}
    places = {
        line: f"On {remote_host}: " for line, command in by_line.items() if remote_host and "module" not in command
    }

    def rewritten(value: Any, key: str = "") -> Any:
        if isinstance(value, Mapping):
            advised = [old for old in steps if old in advice_of(value)]
            return {
                **{name: rewritten(part, name) for name, part in value.items()},
                **({"remedy_commands": [steps[old][0] for old in advised]} if advised else {}),
                **_as_data([remedies[old] for old in advised], by_line.get(str(value.get("way_back"))), run),
            }
        if isinstance(value, list):
            return [rewritten(part) for part in value]
        if key == "way_back" and value in by_line:
            return _render_command(by_line[value], run)[0]
        for old, new in steps.items() if isinstance(value, str) else ():
            value = value.replace(old, places.get(old, "") + with_reminder(*new))
        return value

    return dict(rewritten(result))


def _as_data(advised: Sequence[Result], way_back: Result | None, run: Invocation) -> dict[str, Any]:
    """Return the options of the failback, and the survey's answers for each advised command that restores a master."""
    if run.ad_hoc_host:
        return {}
    answers = [_recovery_answers(command["options"], run) for command in advised if command.get("module") == "recover"]
    # The workflow for a recovery replaces a dead master without being asked to.
    answers += [{} for command in advised if command.get("options", {}).get("strategy") == "plain"]
    found = {"recovery_answers": answers, "way_back_options": way_back and options_of_failback(way_back)}
    return {key: value for key, value in found.items() if value}


def _recovery_answers(options: Result, run: Invocation) -> dict[str, Any]:
    names = run.names_of("recover")
    given = {
        names.option_of(name): value for name, value in _extra_variables_for(run, names, options).items() if value != ""
    }
    return {name: value for name, value in given.items() if name in _RECOVERY_QUESTIONS}


def advice_of(result: Result) -> str:
    """Return the advice for the operator in a module's result; empty if there is none.

    This is the key ``remedy``, or else the part of a recovery's ``msg`` about nodes that are kept from replicating so
    that their data is not overwritten.
    """
    return str(result.get("remedy") or "".join(str(result.get("msg")).partition(KEPT)[1:]))


def workflow_advice(recoveries: Sequence[Result], is_again: bool = False) -> str:
    """Say which AWX workflow to launch for the ``recovery_answers`` of a result, since AWX users have no shell.

    Return an empty string if there are none. With ``is_again``, the advice says to launch the workflow "again".
    """
    if not recoveries:
        return ""
    choices = (" ".join(f"{name}={value}" for name, value in recovery.items()) for recovery in recoveries if recovery)
    answers = " or with ".join(dict.fromkeys(choices))
    launch = "In AWX, launch the workflow Sentinel recovery"
    if is_again:
        launch += " again"
    # No punctuation follows an answer, because it would be copied with the value.
    return f"{launch} with {answers}" if answers else f"{launch}."


def _render_command(command: Result, run: Invocation) -> tuple[str, Sequence[str]]:
    """Return the command line to print, and the names of the possibly secret values that were left out of it."""
    if "module" not in command or is_masked(command["line"]):
        return command["line"], command.get("secrets", ())
    module, options = command["module"], command["options"]
    if run.ad_hoc_host:
        secrets = {name: run.inherited[name] for name in command["secrets"] if name in run.inherited}
        arguments = [*run.arguments, *extra_variables(run.inline)]
        line = module_command(module, {**options, **secrets, "brief": "true"}, run.ad_hoc_host, arguments)
        return line, list(dict.fromkeys([*(name for name in command["secrets"] if name not in secrets), *run.withheld]))
    # A remedy moves the master of a deployment that is not healthy. The module makes the checks that a move needs.
    unchecked = dict.fromkeys(_CHECKS, False) if module == "failover" and not command["is_failback"] else {}
    return _render_playbook_command(module, {**options, **unchecked}, run), run.withheld


def origins(moves: Sequence[Move]) -> dict[str, tuple[str, str]]:
    """Map the name of each moved master that can be failed back to (original address, current address)."""
    made = [move for move in moves if move.moved]
    was = {move.name: move.old_master for move in reversed(made)}
    now = {move.name: move.new_master for move in made}
    one_way = {move.name for move in made if not move.is_reversible}
    return {name: (was[name], now[name]) for name in now if was[name] != now[name] and name not in one_way}


def failback(moves: Sequence[Move], run: Invocation, has_one_master: bool) -> str:
    """Build the command that moves each master back to its original node; empty if there is none to move back.

    Args:
        moves: The moves, in the order of time.
        run: How the run was started.
        has_one_master: Whether the run was about one master. Then the playbook ``failover`` moves it back, with its
            checks and hooks.
    """
    places = origins(moves)
    # Nobody could run a command in which Ansible has masked a part.
    if not places or is_masked(json.dumps(places)):
        return ""
    run = replace(run, inherited={**run.inherited, **_waivers_option(moves, run)})
    if all(move.fails_back_without_rewrite for move in moves if move.moved):
        run = replace(run, inherited={**run.inherited, "rewrite_config": False})
    if not has_one_master:
        return _render_playbook_command(
            "move_back", {"targets": {name: was for name, (was, _now) in places.items()}}, run
        )
    ((name, (was, now)),) = places.items()
    if any(move.strategy == "plain" for move in moves):
        # The command that replaces a dead master has no checks. The way back to that node needs them all the more.
        names = run.names_of("failover")
        inline = {key: value for key, value in run.inline.items() if names.option_of(key) not in _CHECKS}
        inherited = {option: value for option, value in run.inherited.items() if option not in _CHECKS}
        run = replace(run, inline=inline, inherited=inherited)
    return _render_playbook_command("failover", {"master_name": name, "target": was, "expected_master": now}, run)


def _waivers_option(moves: Sequence[Move], run: Invocation) -> dict[str, str]:
    """Return the option ``waivers`` if the failback needs more of them than the run had."""
    own = list(listed(run.inherited.get("waivers")))
    needed = with_failback_waivers(own, moves)
    return {"waivers": ",".join(needed)} if needed != own else {}


def failback_answers(moves: Sequence[Move], run: Invocation, has_one_master: bool, is_on_hosts: bool) -> str:
    """Say what to launch in AWX for the failback, and with which answers. See :func:`failback` for the arguments.

    A job that ``is_on_hosts`` has another inventory than a switchover, and its failback needs the same one.
    """
    places, has_one_master = origins(moves), has_one_master and not is_on_hosts
    if has_one_master:
        ((name, (was, now)),) = places.items()
        playbook, options = "failover", {"master_name": name, "target": was, "expected_master": now}
    else:
        playbook, options = "move_back", {"targets": ",".join(f"{name}={was}" for name, (was, _now) in places.items())}
    # The inventory and the credentials reach the next job anyway, so only this job's answers are repeated.
    answers = _extra_variables_for(run, run.names_of(playbook), {**options, **_waivers_option(moves, run)})
    is_everyday = answers.keys() <= {"sentinels", "not_after", "waivers", *options}
    of_one_master = "Sentinel switchover" if is_everyday else "Sentinel maintenance window"
    words = " ".join(
        f"{name}={','.join(map(str, value)) if isinstance(value, list) else value}" for name, value in answers.items()
    )
    limit = run.deployment_limit and f" and the limit {run.deployment_limit}"
    is_unwritable = all(move.fails_back_without_rewrite for move in moves if move.moved)
    first = "set redis_ha_rewrite_config to false in the inventory. Then " if is_unwritable else ""
    of_many = "Sentinel failback window" if is_on_hosts else "Sentinel move back"
    # A full stop would be copied with the last value.
    return f"In AWX, {first}launch {of_one_master if has_one_master else of_many} with {words}{limit}"


def resume(run: Invocation, deadlines: Collection[str] = (), **guards: str) -> str:
    """Return the command that repeats a run; empty if it was not started from a shell.

    Args:
        run: How the run was started.
        deadlines: The names of deadline variables, such as ``not_after``, to clear because their time has passed.
        guards: Options that keep the command from moving the master a second time. Empty ones are left out.
    """
    if not run.playbooks:
        return ""
    variables = {name: value for name, value in run.inline.items() if name not in deadlines}
    variables.update({name: "" for name in deadlines if name in run.in_files})
    first, *further = run.playbooks
    variables.update({name: value for name, value in guards.items() if value})
    if run.has_one_deployment and "sentinels" in run.inherited:
        given = sorted({"sentinels", "redis_ha_sentinels"} & {*run.in_files, *run.inline})
        variables.update(dict.fromkeys(given or ["sentinels"], run.inherited["sentinels"]))
    return playbook_command(
        first,
        {**variables, **_extra_var_requiring_omitted_secrets(run)},
        [*further, *run.arguments, *run.scope, *_limit_arguments(run.limit)],
    )


def status(run: Invocation) -> str:
    """Return the command that shows the deployment of a run; empty if that was not started from a shell."""
    return _render_playbook_command("status", {}, run) if run.playbooks else ""


def _render_playbook_command(playbook: str, options: Mapping[str, Any], run: Invocation) -> str:
    names = run.names_of(playbook)
    variables = _extra_variables_for(run, names, {**run.inherited, **options})
    required = _extra_var_requiring_omitted_secrets(run) if any(map(names.option_of, run.hooks)) else {}
    return playbook_command(
        f"{COLLECTION}.{playbook}", {**variables, **required}, [*run.arguments, *_limit_arguments(run.deployment_limit)]
    )


def _limit_arguments(pattern: str) -> list[str]:
    return ["--limit", pattern] if pattern else []


def _extra_var_requiring_omitted_secrets(run: Invocation) -> dict[str, str]:
    """Return an extra variable that makes a pasted command fail until omitted secret variables are added again.

    Hooks may depend on them. Passwords are exempt: they may come from elsewhere, and the login fails without them
    anyway.
    """
    names = [
        name for name in run.withheld if name.isidentifier() and name.removeprefix("redis_ha_") not in SECRET_OPTIONS
    ]
    return {REQUIRED_VARIABLES: ",".join(names)} if names else {}


def _extra_variables_for(run: Invocation, names: PlaybookVariables, wanted: Mapping[str, Any]) -> dict[str, Any]:
    """Return the ``-e`` variables that set the ``wanted`` options and override conflicts in ``-e @file`` files."""

    def applies(variable: str) -> bool:
        option = names.option_of(variable)
        is_ours = variable in names.all_variables
        return not is_ours or (option != "" and option not in NOT_INHERITED and option not in wanted)

    # A blank extra variable counts as not given.
    variables: dict[str, Any] = {name: "" for name in sorted(run.in_files) if not applies(name)}
    variables.update({name: value for name, value in run.inline.items() if applies(name)})
    for option, value in wanted.items():
        spellings = names.spellings.get(option, ())
        in_files = [name for name in spellings if name in run.in_files]
        is_pinned = option in (*NOT_INHERITED, "sentinels", "master_name")
        if in_files and not is_pinned and not set(spellings) & set(run.inline) and _is_connection_option(spellings):
            # The file has the value that the run has used, and may be encrypted.
            variables = {name: kept for name, kept in variables.items() if name not in in_files}
        else:
            variables.update(dict.fromkeys(in_files or spellings[:1], value))
    return variables


def _is_connection_option(spellings: Sequence[str]) -> bool:
    """Return whether ``spellings``, the variable names that set one option, are those of a connection option.

    Such an option has exactly the names ``NAME`` and ``redis_ha_NAME``, and none with a role's prefix.
    """
    return tuple(spellings) == (spellings[0], f"redis_ha_{spellings[0]}")
