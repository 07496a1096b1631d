# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether a role or a playbook may begin, and with which options.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ...module_utils._input.lists import trimmed
from ...module_utils._input.secrets import shown
from .._common.results import stored_options_of_failback
from .._common.text import listed
from .._common.variables import REQUIRED_VARIABLES, with_names
from . import catalog
from .approval import BOUND_ROLES, bind
from .delegates import ON_THE_CONTROLLER, candidates
from .inventory import CONTROLLER
from .names import CUT_OFF, DRY_RUN, NO_CONTACT, Known, examine, not_followed, refusal, unknown_waivers
from .options import Reader, check_connection, has_connection
from .resolver import Found, OptionError, Resolver, Source, is_secret
from .selection import OFFLINE_PLAYBOOKS, SELECTION, Selection, selection_in, several_deployments
from .warnings import MASTER_NAME, asks_for_something, ignored_short_names, misnamed_options, warnings_of

RoleOptions = dict[str, dict[str, Any]]


class GuardError(Exception):
    """Validation has failed, so the run must not begin. ``code`` is an error code of docs/reference/errors.md."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code


@dataclass(frozen=True)
class Asked:
    """The arguments of the action plugin ``guard``, which validates the variables before a role or playbook starts.

    Attributes:
        playbook: The name of the playbook of this collection that runs; ``True`` if it gives none, ``False`` in any
            other play.
        began_s: The moment from which durations count, in seconds since 1970.
        joined: The options merged from all hosts that share one run of the role, keyed as in ``Admitted.roles``.
            ``None`` until those hosts have been compared.
    """

    role: str = ""
    playbook: str | bool = False
    connection: bool = False
    waivers: tuple[str, ...] = ()
    began_s: float = 0.0
    check_mode: bool = False
    joined: Mapping[str, Any] | None = field(default_factory=dict)


@dataclass(frozen=True)
class Admitted:
    """The result of a successful validation: the options of each role, and the warnings to show.

    Attributes:
        ignored_guards: Warnings about safety options that have no effect. For example, the user gave ``-e avoid=``,
            but a role reads only ``failover_avoid``.
    """

    roles: RoleOptions = field(default_factory=dict)
    warnings: tuple[str, ...] = ()
    run_once: bool = True
    ignored_guards: Mapping[str, str] = field(default_factory=dict)


def admit(variables: Source, asked: Asked) -> Admitted:
    """Validate the variables for the role or playbook named in ``asked``, and return the options and warnings.

    Raises:
        GuardError: A variable is unknown, invalid, or not supported by this playbook.
    """
    try:
        _require_omitted_variables(variables)
        return _admit(variables, asked)
    except OptionError as error:
        raise GuardError("option_invalid", f"{NO_CONTACT}: {error}.") from None


def _admit(variables: Source, asked: Asked) -> Admitted:
    playbook = asked.playbook if isinstance(asked.playbook, str) else ""
    known = _collect_known_names(variables, asked, playbook)
    _refuse_limit(variables, playbook)
    _refuse_cut_value(variables, known, bool(asked.playbook))
    findings = examine(with_names(variables.all), variables.extra, known)
    resolver = Resolver(variables, playbook)
    reader = Reader(resolver, asked.began_s)
    roles = _read_options(reader, asked, findings.refused)
    _select_masters(resolver, asked.role, roles)
    waivers = dict.fromkeys([*asked.waivers, *(name for role in roles.values() for name in role.get("waivers", ()))])
    _refuse_names((*findings.refused, *unknown_waivers(waivers)), _ignored_variable_errors(variables, known, playbook))
    connects = _validate_connection(resolver, asked, roles)
    ignored = dict(ignored_short_names(resolver, asked.role)) if asked.role and not asked.playbook else {}
    warnings = (
        *findings.warnings,
        *(
            f"{sentence}. If it belongs to something else, put it into redis_ha_other_variables."
            for sentence in (*ignored, *misnamed_options(resolver, asked.role, roles.get("options", {})))
        ),
        *warnings_of(resolver, asked.role, connects),
    )
    if not asked.role:
        return Admitted(roles, warnings)
    run_once = reader.runs_once(asked.role)
    _apply_batch_and_approval(resolver, asked, roles, run_once)
    return Admitted(roles, warnings, run_once, {short: sentence for sentence, short in ignored.items() if short})


def _collect_known_names(variables: Source, asked: Asked, playbook: str) -> Known:
    """Collect the variable names that are valid in this run, so that misspelt ones can be found."""
    # Many inventories use "nodes" for something else, so only the playbook recover checks this name and its typos.
    short = frozenset(catalog.short_names().values()) - (set() if asked.playbook == "recover" else {"nodes"})
    others = frozenset(listed(variables.value("redis_ha_other_variables")))
    words = catalog.MODULE_OPTIONS | short | set(catalog.PLAYBOOKS[playbook].words if playbook else ())
    return Known(
        catalog.role_variables(),
        short if asked.playbook else frozenset(),
        others,
        words,
        _unused_role_prefixes(asked.role, playbook),
    )


def _read_options(reader: Reader, asked: Asked, name_errors: tuple[str, ...]) -> RoleOptions:
    """Read the options of the role named in ``asked``, and of the roles that this role calls.

    If an option is invalid, any ``name_errors`` (messages about misspelt variables) are raised instead, as the likely
    cause.
    """
    try:
        return reader.roles(asked.role) if asked.role else {}
    except OptionError:
        # A misspelt name is the likelier cause of a value that is missing.
        _refuse_names(name_errors)
        raise


def _select_masters(resolver: Resolver, role: str, roles: RoleOptions) -> None:
    """Update the options in ``roles`` with the masters that drain, move_back, cordon or forget should act on.

    The masters come from an explicit ``master_name``, or for move_back from an earlier failover job in AWX.
    """
    if role == "drain" and resolver.playbook in ("drain", "fleet"):
        roles["options"] = _restrict_drain_to_master(resolver, roles["options"])
    if role == "move_back" and not (roles["options"]["targets"] or roles["options"]["state_file"]):
        roles["options"]["targets"] = _origin_of_earlier_failover(resolver.variables)
        if roles["options"]["targets"]:
            job = resolver.variables.value("redis_ha_failover")
            carried = (job.get("way_back_options") or stored_options_of_failback(job.get("way_back")))["waivers"]
            roles["options"]["waivers"] = [*roles["options"]["waivers"], *carried]
    if role in ("cordon", "forget") and not resolver.find(f"{role}_master_name").value:
        roles["options"]["master_name"] = _explicit_master(resolver).value


def _validate_connection(resolver: Resolver, asked: Asked, roles: RoleOptions) -> bool:
    """Validate the delegates and the connection options if the run contacts servers. Return whether it does."""
    connects = asked.connection or bool(asked.role and has_connection(asked.role))
    if connects:
        candidates(resolver, asked.role)
        check_connection(resolver, roles.get("options", {}).get("master_name", ""))
    return connects


def _apply_batch_and_approval(resolver: Resolver, asked: Asked, roles: RoleOptions, run_once: bool) -> None:
    """Complete the role's options in ``roles``, in place.

    Merge in the options of the other hosts that share this run, apply any plan approved in an AWX workflow, and store
    the arguments for the switchover module under ``move``.
    """
    roles |= {name: {**roles[name], **joined} for name, joined in (asked.joined or {}).items()}
    if asked.joined is not None and asked.role in BOUND_ROLES:
        roles |= bind(resolver, asked.role, roles["options"], asked.check_mode, run_once)
    roles["move"] = catalog.move_options(asked.role, roles["options"])


def _origin_of_earlier_failover(variables: Source) -> dict[str, str]:
    """Return ``{master name: previous address}`` from an earlier failover job of the AWX workflow, or ``{}``."""
    moved = variables.value("redis_ha_failover") if "redis_ha_failover" in variables.extra else None
    is_known = isinstance(moved, Mapping) and moved.get("old_master") and moved.get("master_name")
    return {str(moved["master_name"]): str(moved["old_master"])} if moved and is_known else {}


def _explicit_master(resolver: Resolver) -> Found:
    """Return the ``master_name`` given as an extra or play variable; its value is empty if there is none.

    A name from the inventory is ignored. Otherwise a drain would move only that master, and the host would be shut down
    with its other masters still on it.
    """
    variables = resolver.variables
    # The play's redis_ha_master_name is not among them: as in the inventory, it is there for the other roles.
    explicit = (
        name
        for name in resolver.names("redis_ha_master_name")
        if name in variables.extra or (name == "master_name" and variables.is_set_by_the_play(name))
    )
    spelled = next(explicit, "")
    return Found(spelled, trimmed(variables.value(spelled)) if spelled else "")


def _restrict_drain_to_master(resolver: Resolver, options: dict[str, Any]) -> dict[str, Any]:
    """Return the options of a drain, restricted to one master if ``master_name`` is given explicitly for this run."""
    variables = resolver.variables
    spelled, name = _explicit_master(resolver)
    if name and "drain_master_names" in variables.extra and options["master_names"] != [name]:
        raise OptionError(f"{spelled} and drain_master_names name different masters: give one of them")
    return {**options, "master_names": [name]} if name else options


def selection_of(variables: Source) -> Selection | None:
    """Return the deployment that ``--limit`` selected; ``None`` without a limit, or in a user's own play."""
    return selection_in(variables.all) if variables.all.get(ON_THE_CONTROLLER) else None


def _refuse_limit(variables: Source, playbook: str) -> None:
    """Raise :class:`GuardError` if the playbook cannot honour ``--limit``, as when it spans several deployments."""
    if playbook in OFFLINE_PLAYBOOKS and variables.all.get("inventory_hostname", CONTROLLER) != CONTROLLER:
        raise GuardError(
            "option_unsupported",
            "No server was contacted: this playbook reads files on localhost, which --limit leaves out. "
            "Run it without --limit.",
        )
    is_limited = variables.all.get("ansible_limit") and variables.all.get(ON_THE_CONTROLLER)
    if is_limited and "chosen" not in variables.all.get(SELECTION, {}):
        raise GuardError(
            "option_unsupported",
            "No server was contacted: the task that reads --limit was skipped. Run the whole playbook.",
        )
    if (selection := selection_of(variables)) and selection.rivals and playbook != "status":
        raise GuardError("limit_ambiguous", several_deployments(selection))


def _unused_role_prefixes(role: str, playbook: str) -> tuple[str, ...]:
    """Return the prefixes of the roles that this run does not use."""
    running = {role, *(catalog.PLAYBOOKS[playbook].roles if playbook else ())} - {""}
    running |= {inner for outer in running for inner in catalog.ROLES[outer].runs}
    return tuple(f"{name}_" for name in catalog.ROLES if name not in running) if role or playbook else ()


def _require_omitted_variables(variables: Source) -> None:
    """Raise :class:`OptionError` if an extra variable listed in ``redis_ha_required_variables`` is missing.

    The commands that we print omit variables that may be secret and list their names there, so the operator must add
    them back.
    """
    given = variables.extra | variables.blank
    if missing := [name for name in listed(variables.value(REQUIRED_VARIABLES)) if name not in given]:
        raise OptionError(
            "the run that printed this command had extra variables that your tasks may need: "
            f"add {' '.join(f'-e {name}=...' for name in missing)}, or take the names out of {REQUIRED_VARIABLES}"
        )


def _refuse_names(unknown: tuple[str, ...], ignored: tuple[str, ...] = ()) -> None:
    if unknown or ignored:
        raise GuardError("name_unknown" if unknown else "option_unsupported", refusal((*unknown, *ignored)))


def _refuse_cut_value(variables: Source, known: Known, is_our_playbook: bool) -> None:
    """Raise :class:`OptionError` if Ansible split an ``-e`` value at a space.

    With ``-e "avoid=one, two"``, the run would avoid only the first host and might promote the second.
    """
    if CUT_OFF not in variables.extra or CUT_OFF in known.others:
        return
    if is_our_playbook or variables.extra & known.roles:
        rest = "a part" if any(map(is_secret, variables.extra)) else shown(variables.all.get(CUT_OFF))
        raise OptionError(
            f"Ansible has split a value of -e at a space, and {rest} belongs to no variable: "
            "remove the space, or quote the value once more, as in -e \"avoid='one, two'\""
        )


def _ignored_variable_errors(variables: Source, known: Known, playbook: str) -> tuple[str, ...]:
    """Return an error message for each extra variable that looks like an option but has no effect on the playbook.

    Read-only playbooks tolerate such variables.
    """
    fleet_role = trimmed(variables.value("fleet_role")) if playbook == "fleet" else ""
    followed = catalog.followed(playbook, fleet_role)
    if followed is None:
        return ()
    if playbook == "move_back" and _origin_of_earlier_failover(variables):
        # AWX gives the answers for that job to every node of the workflow.
        followed |= catalog.followed("failover") or set()
    watched = (known.roles | known.words | set(DRY_RUN)) - followed - known.others - set(MASTER_NAME)
    said = [
        name
        for name in variables.extra & watched
        if not known.is_unrelated(name) and asks_for_something(variables.value(name))
    ]
    sentences = [f"{name} does not make this playbook a dry run; use --check" for name in DRY_RUN if name in said]
    title = f"the playbook {playbook}" + (f" with fleet_role={fleet_role}" if fleet_role else "")
    return (*sentences, *not_followed(said, followed, known, title))
