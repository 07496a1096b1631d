# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the maintenance can get through on each host, as far as the plan's look at that host shows.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from ....module_utils._model.abridged import abridged
from ..._common.host_match import host_part
from ..._common.text import clean
from ..._records.parser import Names
from .edits import Answer
from .order import MasterGroup, Node, RefusalError, Sentinel

_NODE_SERVICE, _SENTINEL_SERVICE = _DEFAULT_SERVICES = ("redis-server", "redis-sentinel")
_USUAL_SERVICES = ("redis-server", "redis", "valkey-server", "valkey", "redis-sentinel", "valkey-sentinel")
_NO_TEMPORARY_FOLDER = "Failed to create temporary directory"
"""Ansible calls such a host unreachable. But with pipelining, a module needs no such folder, unlike our script."""


@dataclass(frozen=True)
class HostSettings:
    """What a host's own variables say about its maintenance.

    Attributes:
        has_before_tasks: Whether the user's tasks run first. They may open the way to the host, or install something.
        is_delegable: Whether a task that is delegated to the host logs in as the host's own tasks do.
        python: ``ansible_python_interpreter``.
        refusals: Cause and remedy for each task file on which the run is sure to fail.
        warnings: Those for the other faults of its task files and variables.
    """

    maintenance: str
    services: Names
    packages: Names
    has_before_tasks: bool
    is_delegable: bool
    connection: str
    python: str
    refusals: tuple[str, ...]
    warnings: tuple[str, ...]

    @property
    def restarts(self) -> Names:
        """Return the services that the maintenance restarts."""
        return self.services if self.maintenance in ("restart", "upgrade") else ()

    @property
    def needs_host(self) -> bool:
        """Return whether the maintenance is known to log in to the host."""
        return self.maintenance in ("reboot", "upgrade") or bool(self.restarts)


class Finding(NamedTuple):
    """A cause and its remedy, and whether the maintenance is sure to fail of it."""

    text: str
    is_sure: bool = False


def with_questions(
    calls: Iterable[dict[str, str]], settings: Mapping[str, HostSettings], hosts: Sequence[str]
) -> list[dict[str, object]]:
    """Extend the plan's ``calls`` of the script to ask each of ``hosts`` for what its maintenance needs."""
    found: dict[str, dict[str, object]] = {call["host"]: dict(call) for call in calls}
    for host in filter(settings.__contains__, hosts):
        own = settings[host]
        services = dict.fromkeys([*own.restarts, *_USUAL_SERVICES] if own.needs_host else ())
        # A package may also be given by a version, a pattern or a file.
        packages = [it for it in own.packages if own.maintenance == "upgrade" and re.fullmatch(r"[a-z0-9+-]+", it)]
        words = ["--python", "" if own.python.startswith("auto") else own.python.partition(" ")[0]]
        words += [word for name in services for word in ("--service", name)]
        words += [word for name in packages for word in ("--package", name)]
        # Up to ansible-core 2.18, a failure of become hides the answers of all hosts, so use it only if needed.
        bare = {"host": host, "action": "look", "arguments": "look", "has_no_files": True, "become": own.needs_host}
        call = found.setdefault(host, bare)
        call["arguments"] = f"{shlex.join(words)} {call['arguments']}"
    return list(found.values())


def judge_hosts(
    settings: Mapping[str, HostSettings], answers: Sequence[Answer], groups: Sequence[MasterGroup], left: Sequence[str]
) -> tuple[list[str], dict[str, list[str]]]:
    """Return the warnings about the hosts in ``left``, and for each host the default services not to restart there.

    Raises:
        RefusalError: The maintenance of a host is sure to fail.
    """
    by_host = {answer.item.host: answer for answer in answers}
    hosts_by_finding: dict[Finding, list[str]] = {}
    skipped: dict[str, list[str]] = {}
    for host in filter(settings.__contains__, left):
        own = settings[host]
        findings = [*(Finding(text, True) for text in own.refusals), *map(Finding, own.warnings)]
        if answer := by_host.get(host) or by_host.get(""):
            skipped[host] = _needless_services(own, answer, groups, host)
            is_certain = own.is_delegable and not own.has_before_tasks
            seen = [_login_finding(own, answer)] if not answer.facts("seen") else _other_machine(answer, groups)
            seen = seen or list(_lacks(own, answer, skipped[host]))
            findings += [Finding(it.text, it.is_sure and is_certain) for it in seen]
        for finding in findings:
            hosts_by_finding.setdefault(finding, []).append(host)
    # A fault in a file that all hosts share is not about any of them.
    of_files = {it for own in settings.values() for it in (*own.refusals, *own.warnings)}
    texts = {
        it: it.text if it.text in of_files and len(hosts) == len(left) else f"On {abridged(hosts)}, {it.text}"
        for it, hosts in hosts_by_finding.items()
    }
    if sure := [text for finding, text in texts.items() if finding.is_sure]:
        raise RefusalError(" ".join(sure))
    return list(texts.values()), skipped


def _needless_services(own: HostSettings, answer: Answer, groups: Sequence[MasterGroup], host: str) -> list[str]:
    """List the default services that a host neither has, nor needs for a server, nor gets by the upgrade."""
    needed = {
        _NODE_SERVICE: any(group.on([host]) for group in groups),
        _SENTINEL_SERVICE: any(not group.without_sentinel([host]) for group in groups),
    }
    installed = own.packages if own.maintenance == "upgrade" else ()
    missing = _missing_services(own, answer) if own.restarts == _DEFAULT_SERVICES and own.is_delegable else []
    return [name for name in missing if not needed[name] and name not in installed]


def _missing_services(own: HostSettings, answer: Answer) -> list[str]:
    """List the services to restart that the host is known to lack.

    Without systemd, that is known only if an init script shows that the host runs its servers that way.
    """
    is_known = answer.facts("systemd") or answer.facts("service")
    return [name for name in own.restarts if is_known and name not in answer.facts("service")]


def _login_finding(own: HostSettings, answer: Answer) -> Finding:
    why = clean(answer.failure).rstrip(".")
    needs = f"{own.maintenance} needs the host" if own.needs_host else "your tasks may need the host"
    if answer.unreachable:
        return Finding(
            f"{needs}, but Ansible cannot log in ({why}). Restore the access, or leave the host out of rolling_hosts.",
            own.needs_host and _NO_TEMPORARY_FOLDER not in why,
        )
    return Finding(f"{needs}, but a command with become has failed ({why}). Check sudo, or add --ask-become-pass.")


def _other_machine(answer: Answer, groups: Sequence[MasterGroup]) -> list[Finding]:
    """Report a login that ends on a machine with the address of another host's node, and of none of the host's servers.

    Its maintenance would hit servers that nothing has prepared. Behind NAT no address matches, which proves nothing.
    """

    def is_there(server: Node | Sentinel) -> bool:
        return host_part(server.address) in answer.facts("address")

    nodes = [node for group in groups for node in group.nodes if node.host and is_there(node)]
    hosts = {it.host for it in nodes} | {it.host for group in groups for it in group.sentinels if is_there(it)}
    if not nodes or answer.item.host in hosts:
        return []
    masters = [node for node in nodes if any(node.address == group.master for group in groups)]
    found = (masters or nodes)[0]
    text = (
        f"Ansible's login ends on the machine of the {'master' if masters else 'replica'} {found.address}, which belongs"
        f" to {found.host}.{' A restart there, without a switchover, can lose writes.' * bool(masters)}"
        " Correct ansible_host, redis_ha_address or your SSH configuration."
    )
    return [Finding(text)]


def _lacks(own: HostSettings, answer: Answer, skipped: Sequence[str]) -> Iterator[Finding]:
    if answer.facts("no_python"):
        yield Finding(
            f"{own.python or 'Python'} was not found, which most modules need. "
            "Install Python, or correct ansible_python_interpreter."
        )
    yield from _service_findings(own, answer, skipped)
    if own.maintenance == "upgrade" and not own.packages:
        yield Finding("rolling_packages is empty, so nothing is upgraded. Name the servers' packages there.")
    if absent := answer.facts("no_package"):
        yield Finding(
            f"upgrade will install what is not installed now: {', '.join(absent)}. "
            "If you do not want that, set rolling_packages for the host."
        )
    if unlisted := answer.facts("unlisted"):
        yield Finding(
            f"upgrade may fail, because apt's current lists have no package {' or '.join(unlisted)}. "
            "Check rolling_packages."
        )
    if held := answer.facts("held"):
        yield Finding(
            f"upgrade fails if there is a newer version of a held package: {', '.join(held)}. Run apt-mark unhold first."
        )
    if own.maintenance == "reboot" and own.connection.endswith("local"):
        yield Finding("reboot fails, because the connection is local. Log in by SSH, or use your own tasks.")
    disabled = [name for name in answer.facts("disabled") if name not in answer.facts("stopped")]
    if own.maintenance == "reboot" and disabled:
        yield Finding(f"{' and '.join(disabled)} may not start after the reboot. Run systemctl enable first.")


def _service_findings(own: HostSettings, answer: Answer, skipped: Sequence[str]) -> Iterator[Finding]:
    present = answer.facts("service")
    remedy = "Set rolling_services to the services of that host"
    remedy += f", which has {' and '.join(present)}." if present else ", or use your own tasks."
    # The warning about a package covers the service of its name.
    packages = [*answer.facts("no_package"), *answer.facts("unlisted")]
    if missing := [it for it in _missing_services(own, answer) if it not in (*skipped, *packages)]:
        unless = " unless the upgrade installs it" * (own.maintenance == "upgrade")
        yield Finding(f"there is no service {' or '.join(missing)} to restart{unless}. {remedy}", not unless)
    elif own.restarts and not (present or answer.facts("systemd")):
        yield Finding(f"neither systemd nor an init script was found for {' or '.join(own.restarts)}. {remedy}")
    if stopped := [name for name in own.restarts if name in answer.facts("stopped")]:
        yield Finding(
            f"{own.maintenance} will start what is not running now: {', '.join(stopped)}. "
            "If the servers run under other names, set rolling_services for the host."
        )
