# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a host enters a role: alone, or together with the other hosts of its batch. roles/window/README.md has the whole way.

This module is private to the collection redis_ha.sentinel.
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
"""The variable of a host that acts for others. It has the ``role``, its joined ``options``, and whether it ``is_once`` for the batch."""


class _Roles(NamedTuple):
    """Roles, by the keyword that they cannot follow: a ``condition`` that the move changes, or ``run_once`` on an ``include``."""

    condition: tuple[str, ...]
    include: tuple[str, ...]


_REFUSING = _Roles(
    ("drain", "drill", "replace_host", "recover"),
    ("failover", "drain"),
)
"""The play would go on although a master is still on its host, is stopped, or is missing."""
_WARNING = _Roles(("failover", "move_back"), ("cordon", "forget"))


def runs_freely(task: Any, task_vars: Mapping[str, Any]) -> bool:
    """Whether several hosts may reach a task at different times. The batch cannot tell, because it shrinks as hosts fail."""
    hosts, play = len(task_vars.get("ansible_play_hosts_all", ())), task.get_play() if "hostvars" in task_vars else None
    if hosts <= 1 or play is None or not str(play.strategy).endswith(("free", "host_pinned")):
        return False
    sizes = [
        max(1, int(size[:-1]) * hosts // 100) if size.endswith("%") else int(size) for size in map(str, play.serial)
    ]
    return set(sizes) != {1}


def with_earlier_results(task_vars: dict[str, Any], role: str) -> dict[str, Any]:
    """The variables of a host that enters a role again, to act for others.

    The way in has replaced the role's last result meanwhile, and an option may be made of it, as the target of a failback is.
    """
    earlier = task_vars.get(f"__{role}_guard", {}).get("earlier") if JOINED in task_vars else None
    return {**task_vars, **earlier} if earlier else task_vars


class Entry:
    """The first task of a role, on one host.

    Attributes:
        joined: The value of ``JOINED``; empty unless the host acts for others in this role.
        is_free: Whether other hosts may run the role meanwhile, each by itself.
        has_company: Whether the options of other hosts must be compared before the role can begin.
    """

    def __init__(self, task: Any, templar: Any, task_vars: Mapping[str, Any]) -> None:
        self._task, self._templar, self._variables = task, templar, task_vars
        self._role = str(task.args.get("role", ""))
        joined = evaluate(templar, task_vars.get(JOINED)) or {}
        self.joined = joined if joined.get("role") == self._role else {}
        is_open = bool(task.args.get("enters")) and JOINED not in task_vars
        self.is_free = is_open and runs_freely(task, task_vars)
        self.has_company = is_open and not self.is_free and len(task_vars["ansible_play_batch"]) > 1

    def way_in(self, resolver: Resolver, admitted: Admitted, asked: Asked) -> dict[str, Any]:
        """What the role's next task needs to know of a host whose variables are valid.

        Raises:
            GuardError: The role cannot run in this play.
        """
        if not self._task.args.get("enters"):
            return {}
        nameless = self._missing_master_name(resolver, admitted)
        if nameless and not (self.has_company and admitted.run_once):
            raise GuardError("option_invalid", nameless)
        if reason := self._unfollowed_keyword(_REFUSING):
            raise GuardError("option_unsupported", f"No server was contacted: {reason}")
        is_once = self.joined.get("is_once", admitted.run_once and not self.is_free)
        member = {"member": self._member(resolver, admitted, asked), **self._earlier()} if self.has_company else {}
        # The host belongs to the deployment of the others, unless its servers show that it does not.
        member |= {"nameless": nameless} if nameless else {}
        if self.joined:
            remember(self._variables)
        return {**self._way("run.yml"), **member, "run_once": admitted.run_once, "is_once": is_once}

    def _missing_master_name(self, resolver: Resolver, admitted: Admitted) -> str:
        """The message for a host that names no master, although the role needs one."""
        needs_name = catalog.own_specs(self._role).get("master_name", {}).get("required")
        if not needs_name or admitted.roles["options"]["master_name"]:
            return ""
        groups = Inventory(self._variables).owners(("redis_ha_master_name",)) if resolver.playbook else []
        limit = f" Or select a group that sets it, as with --limit {groups[0]}." if groups else ""
        return f"No server was contacted: set redis_ha_master_name to the name of the master in Sentinel.{limit}"

    def _unfollowed_keyword(self, roles: _Roles) -> str:
        """Why the role cannot follow a keyword of the play, if it is among these roles."""
        reason = self._changing_condition() if self._role in roles.condition else ""
        is_asked = self.has_company and self._role in roles.include
        return reason or (OtherHosts(self._task, self._templar, self._variables).unheard() if is_asked else "")

    def _earlier(self) -> dict[str, Any]:
        """The results of the role's last run, for :func:`with_earlier_results`."""
        names = (name for name in ROLE_RESULTS if name.startswith(self._role))
        return {"earlier": {name: raw for name in names if isinstance(raw := self._variables.get(name), Mapping)}}

    def _changing_condition(self) -> str:
        """Why the role cannot follow its ``when``: the move would make it false, and Ansible would skip the post-check and the report."""
        texts = [str(condition) for condition in self._task.when]
        texts += [
            str(self._variables.get(name))
            for name in re.findall(r"\w+", " ".join(texts))
            if name not in ("hostvars", "vars")
        ]
        if not any(re.search(r"redis_ha\.sentinel\.master\b", text) for text in texts):
            return ""
        return (
            f"Ansible tests the condition of the role {self._role} again for each task, and a move changes what the lookup master answers. "
            "The rest of the role is then skipped. Put the condition on include_role, or leave it out."
        )

    def way_out(self) -> dict[str, Any]:
        """The same for a host that is refused."""
        return self._way("../../window/tasks/fail.yml")

    def _way(self, if_alone: str) -> dict[str, Any]:
        tasks = "../../window/tasks/together.yml" if self.has_company else if_alone
        # The task tells this run of the role from an earlier one, whose result a host may still have.
        return {"role": self._role, "task": self._task._uuid, "next_tasks": tasks}

    def _member(self, resolver: Resolver, admitted: Admitted, asked: Asked) -> dict[str, Any]:
        """The fields of ``Member`` in ``_roles/batch.py``."""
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
        """The name of a host, and the addresses that the inventory has for it."""
        is_known = host in self._variables["groups"]["all"] or host == self._variables["inventory_hostname"]
        further = Inventory(self._variables).addresses(host, self._templar) if is_known else []
        return [name.lower() for name in (host, *further)]

    def warnings(self, resolver: Resolver) -> Iterator[str]:
        """The warnings about the keywords of the play, and about the options of hosts for which this one acts."""
        yield from self.joined.get("warnings", ())
        if self._task.args.get("enters") and (reason := self._unfollowed_keyword(_WARNING)):
            yield reason
        is_delegated = self._task.args.get("enters") and self._task.delegate_to not in (None, CONTROLLER, "127.0.0.1")
        if is_delegated and setting(resolver, self._role, "delegate_to").value is None:
            yield f"delegate_to applies only to the hooks of the role {self._role}. To run its modules on a host, set redis_ha_delegate_to."
