# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the maintenance can get through on each host, as far as the plan's look at that host shows.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from ....module_utils._model.abridged import abridged
from ....module_utils._model.text_enum import TextEnum
from ..._common.host_match import host_part
from ..._common.text import clean
from ..._records.parser import Message, Names
from .order import MasterGroup, Node, RefusalError, Sentinel

_NODE_SERVICE, _SENTINEL_SERVICE = _DEFAULT_SERVICES = ("redis-server", "redis-sentinel")
_USUAL_SERVICES = ("redis-server", "redis", "valkey-server", "valkey", "redis-sentinel", "valkey-sentinel")


class Fault(TextEnum):
    """What keeps a module from running on a host."""

    LOGIN = "login"
    BECOME = "become"
    PYTHON = "python"


@dataclass(frozen=True)
class Look:
    """What a host's own variables say about its maintenance, and what the host has.

    Attributes:
        has_before_tasks: Whether the user's tasks run first. They may open the way to the host, or install something.
        refusals: Cause and remedy for each variable and task file on which the run is sure to fail.
        doubts: Those for their other faults.
        stdout: What redis_ha_look.sh has printed.
        fault: Why it could not run. ``msg`` has Ansible's message, also if the task has failed in another way.
    """

    maintenance: str
    services: Names
    packages: Names
    has_before_tasks: bool
    is_local: bool
    refusals: tuple[str, ...]
    doubts: tuple[str, ...]
    stdout: str
    fault: str
    msg: Message

    @property
    def restarts(self) -> Names:
        """Return the services that the maintenance restarts."""
        return self.services if self.maintenance in ("restart", "upgrade") else ()

    @property
    def needs_host(self) -> bool:
        """Return whether the maintenance is known to log in to the host."""
        return self.maintenance in ("reboot", "upgrade") or bool(self.restarts)

    def facts(self, word: str) -> list[str]:
        """Return the values that the script has printed as ``WORD VALUE``."""
        return [line.partition(" ")[2] for line in self.stdout.splitlines() if line.startswith(f"{word} ")]


class Finding(NamedTuple):
    """A cause and its remedy, and whether the maintenance is refused for it."""

    text: str
    is_sure: bool = False


def questions(look: Look) -> list[str]:
    """Return the arguments of redis_ha_look.sh that ask a host for what its maintenance needs."""
    services = dict.fromkeys([*look.restarts, *_USUAL_SERVICES] if look.needs_host else ())
    # A package may also be given by a version, a pattern or a file.
    packages = [it for it in look.packages if re.fullmatch(r"[a-z0-9+-]+", it)]
    asked = {"service": services, "package": packages}
    return [word for kind, names in asked.items() for name in names for word in (kind, name)]


def judge_hosts(
    looks: Mapping[str, Look], groups: Sequence[MasterGroup], left: Sequence[str]
) -> tuple[list[str], dict[str, list[str]]]:
    """Return the warnings about the hosts in ``left``, and for each host the default services not to restart there.

    Raises:
        RefusalError: The maintenance of a host is sure to fail.
    """
    hosts_by_finding: dict[Finding, list[str]] = {}
    skipped: dict[str, list[str]] = {}
    for host in filter(looks.__contains__, left):
        look = looks[host]
        skipped[host] = _needless_services(look, groups, host)
        seen = [_access_finding(look)] if look.msg else _other_machine(look, groups, host)
        seen = seen or list(_lacks(look, skipped[host]))
        for finding in (*(Finding(text, True) for text in look.refusals), *map(Finding, look.doubts), *seen):
            hosts_by_finding.setdefault(finding, []).append(host)
    # A fault in a file that all hosts share is not about any of them.
    of_files = {it for look in looks.values() for it in (*look.refusals, *look.doubts)}
    texts = {
        it: it.text if it.text in of_files and len(hosts) == len(left) else f"On {abridged(hosts)}, {it.text}"
        for it, hosts in hosts_by_finding.items()
    }
    if sure := [text for finding, text in texts.items() if finding.is_sure]:
        raise RefusalError(" ".join(sure))
    return list(texts.values()), skipped


def _needless_services(look: Look, groups: Sequence[MasterGroup], host: str) -> list[str]:
    """List the default services that a host neither has, nor needs for a server, nor gets by the upgrade."""
    needed = {
        _NODE_SERVICE: any(group.on([host]) for group in groups),
        _SENTINEL_SERVICE: any(not group.without_sentinel([host]) for group in groups),
    }
    missing = _missing_services(look) if look.restarts == _DEFAULT_SERVICES else []
    return [name for name in missing if not needed[name] and name not in look.packages]


def _missing_services(look: Look) -> list[str]:
    """List the services to restart that the host is known to lack.

    Without systemd, that is known only if an init script shows that the host runs its servers that way.
    """
    is_known = look.facts("systemd") or look.facts("service")
    return [name for name in look.restarts if is_known and name not in look.facts("service")]


def _access_finding(look: Look) -> Finding:
    why = clean(look.msg).rstrip(".")
    needs = f"{look.maintenance} needs the host" if look.needs_host else "your tasks may need the host"
    is_sure = look.needs_host and not look.has_before_tasks
    if look.fault == Fault.LOGIN:
        remedy = "Restore the access, or leave the host out of rolling_hosts."
        return Finding(f"{needs}, but Ansible cannot log in ({why}). {remedy}", is_sure)
    if look.fault == Fault.BECOME:
        remedy = "Check sudo, or add --ask-become-pass."
        return Finding(f"{needs}, but a command with become has failed ({why}). {remedy}", is_sure)
    remedy = " Install Python, or correct ansible_python_interpreter." * (look.fault == Fault.PYTHON)
    return Finding(f"{needs}, but a module has failed there ({why}).{remedy}")


def _other_machine(look: Look, groups: Sequence[MasterGroup], host: str) -> list[Finding]:
    """Report a login that ends on a machine with the address of another host's node, and of none of the host's servers.

    Its maintenance would hit servers that nothing has prepared. Behind NAT no address matches, which proves nothing.
    """

    def is_there(server: Node | Sentinel) -> bool:
        return host_part(server.address) in look.facts("address")

    nodes = [node for group in groups for node in group.nodes if node.host and is_there(node)]
    hosts = {it.host for it in nodes} | {it.host for group in groups for it in group.sentinels if is_there(it)}
    if not nodes or host in hosts or any(host in node.may_be_on for node in nodes):
        return []
    masters = [node for node in nodes if any(node.address == group.master for group in groups)]
    found = (masters or nodes)[0]
    text = (
        f"Ansible's login ends on the machine of the {'master' if masters else 'replica'} {found.address}, which belongs"
        f" to {found.host}.{' A restart there, without a switchover, can lose writes.' * bool(masters)}"
        " Correct ansible_host, redis_ha_address or your SSH configuration."
    )
    return [Finding(text, look.needs_host)]


def _lacks(look: Look, skipped: Sequence[str]) -> Iterator[Finding]:
    yield from _service_findings(look, skipped)
    if look.maintenance == "upgrade" and not look.packages:
        yield Finding("rolling_packages is empty, so nothing is upgraded. Name the servers' packages there.")
    if absent := look.facts("no_package"):
        yield Finding(
            f"upgrade will install what is not installed now: {', '.join(absent)}. "
            "If you do not want that, set rolling_packages for the host."
        )
    if unlisted := look.facts("unlisted"):
        yield Finding(
            f"upgrade may fail, because apt's current lists have no package {' or '.join(unlisted)}. "
            "Check rolling_packages."
        )
    if held := look.facts("held"):
        yield Finding(
            f"upgrade fails if there is a newer version of a held package: {', '.join(held)}. Run apt-mark unhold first."
        )
    if look.maintenance == "reboot" and look.is_local:
        yield Finding("reboot fails, because the connection is local. Log in by SSH, or use your own tasks.")
    disabled = [name for name in look.facts("disabled") if name not in look.facts("stopped")]
    if look.maintenance == "reboot" and disabled:
        yield Finding(f"{' and '.join(disabled)} may not start after the reboot. Run systemctl enable first.")


def _service_findings(look: Look, skipped: Sequence[str]) -> Iterator[Finding]:
    present = look.facts("service")
    remedy = "Set rolling_services to the services of that host"
    remedy += f", which has {' and '.join(present)}." if present else ", or use your own tasks."
    # The warning about a package covers the service of its name.
    packages = [*look.facts("no_package"), *look.facts("unlisted")]
    if missing := [it for it in _missing_services(look) if it not in (*skipped, *packages)]:
        unless = " unless the upgrade installs it" * (look.maintenance == "upgrade")
        is_sure = not (unless or look.has_before_tasks)
        yield Finding(f"there is no service {' or '.join(missing)} to restart{unless}. {remedy}", is_sure)
    elif look.restarts and not (present or look.facts("systemd")):
        yield Finding(f"neither systemd nor an init script was found for {' or '.join(look.restarts)}. {remedy}")
    if stopped := [name for name in look.restarts if name in look.facts("stopped")]:
        yield Finding(
            f"{look.maintenance} will start what is not running now: {', '.join(stopped)}. "
            "If the servers run under other names, set rolling_services for the host."
        )
