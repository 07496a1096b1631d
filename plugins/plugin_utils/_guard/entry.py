# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides whether a host runs a role alone or together with the other hosts of its batch.

roles/window/README.md describes the whole sequence. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ...module_utils._ansible.connection_options import OPTIONS
from ...module_utils._model.address import Address
from .._common.play import play_of, runs_freely
from .._common.variables import CHECK_ROLES, ROLE_RESULTS
from . import catalog
from .delegates import candidates, setting
from .hook_variables import remember
from .inventory import CONTROLLER, Inventory
from .main import Admitted, Asked, GuardError
from .other_hosts import OtherHosts
from .resolver import Resolver
from .variables import evaluate

JOINED = "__redis_ha_joined"
"""The variable that marks a host which runs a role on behalf of several hosts.

It holds the ``role``, the hosts' merged ``options``, and ``is_once``, which is true if the role runs once for the whole
batch.
"""


class _Roles(NamedTuple):
    """Names of roles, grouped by the Ansible keyword that breaks them.

    ``condition`` lists those broken by a ``when`` that turns false after the switchover. ``include`` lists those broken
    by ``run_once`` on ``include_role``.
    """

    condition: tuple[str, ...]
    include: tuple[str, ...]


_REFUSING = _Roles(
    ("drain", "drill", "replace_host", "recover"),
    ("failover", "drain"),
)
"""These roles refuse to run.

Otherwise the play would continue with a master that is still on the host to be drained, is stopped, or is missing.
"""
_WARNING = _Roles(("failover", "move_back"), ("cordon", "forget"))

RUN_FILE = "redis_ha_run.yml"
"""The task file in which a role does its work."""


def with_earlier_results(task_vars: dict[str, Any], role: str) -> dict[str, Any]:
    """Return ``task_vars`` with the result variables of the role's previous run restored, where they were overwritten.

    A host that runs the role on behalf of several hosts enters the role twice: to compare options, and then to do the
    work. The first entry overwrites results such as ``failover_result``, to which an option like the target of a
    failback may still refer.
    """
    earlier = task_vars.get(f"__{role}_guard", {}).get("earlier") if JOINED in task_vars else None
    return {**task_vars, **earlier} if earlier else task_vars


class Entry:
    """Decides in a role's first task whether this host runs the role alone or first coordinates with other hosts.

    Attributes:
        joined: The merged options and warnings if this host runs the role on behalf of several hosts; otherwise empty.
        is_free: Whether other hosts may run the role meanwhile, each by itself.
        has_company: Whether the options of other hosts must be compared before the role can begin.
    """

    def __init__(self, task: Any, templar: Any, task_vars: Mapping[str, Any]) -> None:
        self._task, self._templar, self._variables = task, templar, task_vars
        self._role = str(task.args.get("role", ""))
        joined = evaluate(templar, task_vars.get(JOINED)) or {}
        # A hook may call the same role again, with options of its own.
        self.joined = joined if joined.get("role") == self._role and "__window_hook" not in task_vars else {}
        is_open = bool(task.args.get("enters")) and JOINED not in task_vars
        self.is_free = is_open and runs_freely(task, task_vars)
        self.has_company = is_open and not self.is_free and len(task_vars["ansible_play_batch"]) > 1

    def next_step(self, resolver: Resolver, admitted: Admitted, asked: Asked) -> dict[str, Any]:
        """Return the task file that this host runs next and the data that file needs, after successful validation.

        A lone host runs the role directly; several hosts first compare their options. The result is empty unless the
        task has the argument ``enters``. Raises :class:`GuardError` if the role cannot run in this play.
        """
        if not self._task.args.get("enters"):
            return {}
        nameless = self._missing_master_name(resolver, admitted)
        if nameless and not (self.has_company and admitted.run_once):
            raise GuardError("option_invalid", nameless)
        if reason := self._unsupported_keyword_message(_REFUSING):
            raise GuardError("option_unsupported", f"No server was contacted: {reason}")
        is_once = self.joined.get("is_once", admitted.run_once and not self.is_free)
        member = (
            {"member": self._member(resolver, admitted, asked), **self._earlier_results()} if self.has_company else {}
        )
        # A host without a master name is assumed to share the other hosts' deployment, unless its servers differ.
        if nameless:
            member |= {"nameless": nameless}
        if self.joined:
            remember(self._variables, play_of(self._task))
        return {**self._next_tasks(RUN_FILE), **member, "run_once": admitted.run_once, "is_once": is_once}

    def _missing_master_name(self, resolver: Resolver, admitted: Admitted) -> str:
        """Return an error message if the role requires a master name and this host has none; otherwise ""."""
        needs_name = catalog.own_specs(self._role).get("master_name", {}).get("required")
        if not needs_name or admitted.roles["options"]["master_name"]:
            return ""
        groups = Inventory(self._variables).owners(("redis_ha_master_name",)) if resolver.playbook else []
        limit = f" Or select a group that sets it, as with --limit {groups[0]}." if groups else ""
        survey = (
            'answer the question "Name of the master" (master_name), or ' if "awx_job_id" in self._variables else ""
        )
        return (
            f"No server was contacted: {survey}set redis_ha_master_name to the name of the master in Sentinel.{limit}"
        )

    def _unsupported_keyword_message(self, roles: _Roles) -> str:
        """Explain how the play's ``when`` or ``run_once`` would break the current role.

        Return an empty string if it would not, or if ``roles`` does not list the role for that keyword.
        """
        reason = self._changing_condition_message() if self._role in roles.condition else ""
        is_asked = self.has_company and self._role in roles.include
        return reason or (OtherHosts(self._task, self._templar, self._variables).run_once_error() if is_asked else "")

    def _earlier_results(self) -> dict[str, Any]:
        """Collect the result variables of the role's previous run, for :func:`with_earlier_results` to restore."""
        names = (name for name in ROLE_RESULTS if name.startswith(self._role))
        return {"earlier": {name: raw for name in names if isinstance(raw := self._variables.get(name), Mapping)}}

    def _changing_condition_message(self) -> str:
        """Return an error message if the role's ``when`` uses the lookup ``master``; otherwise an empty string.

        The switchover would make such a condition false, and Ansible would skip the post-check and the report.
        """
        texts = [str(condition) for condition in self._task.when]
        texts += [
            str(self._variables.get(name))
            for name in re.findall(r"\w+", " ".join(texts))
            if name not in ("hostvars", "vars")
        ]
        if not any(re.search(r"redis_ha\.sentinel\.master\b", text) for text in texts):
            return ""
        return (
            f"Ansible tests the condition of the role {self._role} again for each task, and that condition uses the "
            "lookup redis_ha.sentinel.master, whose answer changes with a switchover. The rest of the role could "
            "then be skipped. Put the condition on include_role, or leave it out."
        )

    def next_step_after_refusal(self) -> dict[str, Any]:
        """Return the task file that this host runs next after its variables failed validation.

        A lone host fails at once. If several hosts run the role together, this host first takes part in the task that
        compares their options.
        """
        return self._next_tasks("../../window/tasks/redis_ha_fail.yml")

    def _next_tasks(self, if_alone: str) -> dict[str, Any]:
        tasks = "../../window/tasks/redis_ha_together.yml" if self.has_company else if_alone
        # The task id distinguishes this run of the role from an earlier one, whose result a host may still have.
        return {"role": self._role, "task": self._task._uuid, "next_tasks": tasks}

    def _member(self, resolver: Resolver, admitted: Admitted, asked: Asked) -> dict[str, Any]:
        """Describe this host's Sentinels, delegates and options, so that hosts can be grouped by deployment.

        The keys are the fields of ``Member`` in ``_roles/batch.py``.
        """
        connection, delegates = resolver.connection(os.environ), candidates(resolver, self._role)
        sentinels = connection.get("sentinels") or os.environ.get(OPTIONS["sentinels"].environment)
        roles = {
            self._role: admitted.roles["options"],
            **{role: admitted.roles.get(role, {}) for role in CHECK_ROLES if role != self._role},
        }
        route = [sentinels, delegates, connection.get("address_map"), roles[self._role].get("master_name")]
        host = str(self._variables["inventory_hostname"])
        settings = {f"{role}_{option}": value for role, options in roles.items() for option, value in options.items()}
        return {
            "route": hashlib.sha256(json.dumps(route, default=str).encode()).hexdigest(),
            "names_sentinels": bool(sentinels),
            "delegates": delegates,
            "addresses": self._addresses(host),
            "sentinels": [
                str(Address(address, port))
                for place, port in sorted(OtherHosts(self._task, self._templar, self._variables).own_route().sentinels)
                for address in self._addresses(place)
            ],
            "run_once": admitted.run_once,
            "settings": {**settings, "check_mode": asked.check_mode},
        }

    def _addresses(self, host: str) -> list[str]:
        """Return the name of a host, and the addresses that the inventory has for it."""
        is_known = host in self._variables["groups"]["all"] or host == self._variables["inventory_hostname"]
        further = Inventory(self._variables).addresses(host, self._templar) if is_known else []
        return [name.lower() for name in (host, *further)]

    def warnings(self, resolver: Resolver) -> Iterator[str]:
        """Yield warnings about unsupported play keywords, and those from merging the options of several hosts."""
        yield from self.joined.get("warnings", ())
        if self._task.args.get("enters") and (reason := self._unsupported_keyword_message(_WARNING)):
            yield reason
        is_delegated = self._task.args.get("enters") and self._task.delegate_to not in (None, CONTROLLER, "127.0.0.1")
        if is_delegated and setting(resolver, self._role, "delegate_to").value is None:
            yield (
                f"delegate_to applies only to the hooks of the role {self._role}. To run its modules on a host, "
                "set redis_ha_delegate_to."
            )
