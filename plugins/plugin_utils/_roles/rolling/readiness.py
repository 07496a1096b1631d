# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the maintenance can get through on each host, as far as the plan's look at that host shows.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ....module_utils._model.abridged import abridged
from ..._common.host_match import host_part
from ..._common.text import clean
from ..._records.health import MasterView
from ..kinds import READY_MADE
from .containers import in_words
from .groups import MasterGroup, Node, Sentinel
from .look import (
    Fault,
    Look,
    Server,
    containers_left_at_boot,
    disabled_units,
    foreign_servers,
    missing_services,
    servers_left_running,
    servers_started_by_hand,
    services_to_restart,
)
from .packages import installs, servers_without_package


class Finding(NamedTuple):
    """A cause and its remedy, and whether the maintenance is refused for it."""

    text: str
    is_sure: bool = False


def judge_hosts(
    looks: Mapping[str, Look],
    groups: Sequence[MasterGroup],
    left: Sequence[str],
    waivers: Sequence[str],
    has_begun: bool,
) -> tuple[list[str], list[str]]:
    """Return the reasons for which the maintenance of the hosts in ``left`` is sure to fail, and the warnings.

    If an earlier run ``has_begun`` a host, its servers may be stopped, so no fault of a repository holds up this one.
    """
    hosts_by_finding: dict[Finding, list[str]] = {}
    for host in filter(looks.__contains__, left):
        look = looks[host]
        seen = [_access_finding(look)] if look.msg else _other_machine(look, groups, host, waivers)
        seen = seen or list(_lacks(look))
        if look.upgrade_failure and not any(finding.is_sure for finding in seen):
            seen.append(
                Finding(f"the upgrade cannot be done: {clean(look.upgrade_failure).rstrip('.')}.", not has_begun)
            )
        for finding in (*(Finding(text, True) for text in look.refusals), *map(Finding, look.doubts), *seen):
            hosts_by_finding.setdefault(finding, []).append(host)
    # These also hold for a host that is left alone.
    for host, doubt in ((host, doubt) for host, look in looks.items() for doubt in look.upgrade_doubts):
        hosts_by_finding.setdefault(Finding(doubt), []).append(host)
    # A fault in a file that all hosts share is not about any of them.
    of_files = {text for look in looks.values() for text in (*look.refusals, *look.doubts)}
    texts = {
        finding: finding.text
        if finding.text in of_files and len(hosts) == len(left)
        else f"On {abridged(hosts)}, {finding.text}"
        for finding, hosts in hosts_by_finding.items()
    }
    return [text for finding, text in texts.items() if finding.is_sure], [
        text for finding, text in texts.items() if not finding.is_sure
    ]


def failed_save_warnings(
    masters: Mapping[str, MasterView], groups: Sequence[MasterGroup], hosts: Sequence[str]
) -> list[str]:
    """Warn of the nodes on ``hosts`` that may refuse to stop, because they save their data when they do."""
    failed = {row.address for view in masters.values() for row in view.nodes if row.rdb_last_save_status == "err"}
    nodes = [node.address for group in groups for node in group.on(hosts) if node.address in failed]
    warning = (
        f"The last save of {abridged(nodes)} has failed, and a node that cannot save refuses to stop. "
        "Fix the error that its log shows, such as a full disk, and send it BGSAVE."
    )
    return [warning] if nodes else []


def _access_finding(look: Look) -> Finding:
    why = clean(look.msg).rstrip(".")
    needs = f"{look.maintenance} needs the host" if look.needs_host else "your tasks may need the host"
    is_sure = look.needs_host and not look.has_before_tasks
    if look.fault == Fault.LOGIN:
        remedy = "Restore the access, or leave the host out of rolling_hosts."
        return Finding(f"{needs}, but Ansible cannot log in ({why}). {remedy}", is_sure)
    if look.fault == Fault.BECOME:
        password = "correct the password in the machine credential" if look.is_job else "add --ask-become-pass"
        remedy = f"Check sudo, or {password}."
        return Finding(f"{needs}, but a command with become has failed ({why}). {remedy}", is_sure)
    remedy = " Install Python, or correct ansible_python_interpreter." if look.fault == Fault.PYTHON else ""
    return Finding(f"{needs}, but a module has failed there ({why}).{remedy}")


def _other_machine(look: Look, groups: Sequence[MasterGroup], host: str, waivers: Sequence[str]) -> list[Finding]:
    """Report a login that ends on a machine with the address of another host's node, and of none of the host's servers.

    Its maintenance would hit servers that nothing has prepared. Behind NAT no address matches, which proves nothing.
    """

    def is_there(server: Node | Sentinel) -> bool:
        return host_part(server.address) in look.facts.address

    nodes = [node for group in groups for node in group.nodes if node.host and is_there(node)]
    hosts = {node.host for node in nodes} | {
        sentinel.host for group in groups for sentinel in group.sentinels if is_there(sentinel)
    }
    if not nodes or host in hosts or any(host in node.may_be_on for node in nodes):
        return []
    masters = [node for node in nodes if any(node.address == group.master for group in groups)]
    found = (masters or nodes)[0]
    risk = " A restart there, without a switchover, can lose writes." if masters else ""
    text = (
        f"Ansible's login ends on the machine of the {'master' if masters else 'replica'} {found.address}, which belongs"
        f" to {found.host}.{risk}"
        " Correct ansible_host, redis_ha_address or your SSH configuration."
    )
    if look.maintenance in READY_MADE or "host_login" in waivers:
        return [Finding(text, look.needs_host)]
    return [Finding(f"{text} If your tasks do not use that login, add host_login to rolling_waivers.", True)]


def _lacks(look: Look) -> Iterator[Finding]:
    if look.needs_host and look.facts.units_of_servers and look.facts.user:
        yield Finding(
            f"{look.maintenance} runs as {look.facts.user}, and normally needs root. Check ansible_become and ansible_become_user."
        )
    if look.kind.restarts:
        yield from _service_findings(look)
    if look.kind.installs:
        yield from _package_findings(look)
    if look.kind.reboots:
        yield from _reboot_findings(look)


def _reboot_findings(look: Look) -> Iterator[Finding]:
    if look.is_local:
        yield Finding("reboot fails, because the connection is local. Log in by SSH, or use your own tasks.")
    if disabled := disabled_units(look):
        # A unit without an [Install] section cannot be enabled.
        is_static = any(look.facts.disabled.get(unit) == "static" for unit in disabled)
        command = f"systemctl {'add-wants multi-user.target' if is_static else 'enable'} {' '.join(disabled)}"
        is_generated = any(look.facts.disabled.get(unit) == "generated" for unit in disabled)
        remedy = "set WantedBy=multi-user.target in the [Install] section" if is_generated else f"run: {command}"
        yield Finding(_started_by_the_run(disabled, remedy))
    if containers := containers_left_at_boot(look):
        has_podman = any(container.startswith("podman/") for container in containers)
        podman = ", and run: systemctl enable podman-restart" if has_podman else ""
        yield Finding(_started_by_the_run(containers, f"set the restart policy always{podman}"))
    if servers := servers_started_by_hand(look):
        names = " and ".join(server.name for server in servers)
        yield Finding(
            f"{names} may not start after the reboot, because no unit runs it. First give it an enabled unit."
        )
    if foreign := foreign_servers(look):
        places = abridged(
            f"on port {process.ports[0]}" if process.ports else f"with the PID {process.pid}" for process in foreign
        )
        yield Finding(
            f"reboot also stops a server that is not part of this run ({places}). If it is a master, nothing moves it "
            "first, and it loses what it has not saved."
        )


def _started_by_the_run(services: Sequence[str], remedy: str) -> str:
    names, pronoun = " and ".join(map(in_words, services)), "them" if services[1:] else "it"
    return (
        f"{names} may not start at boot, so the run tries to start {pronoun} after the reboot. To mend that, {remedy}."
    )


def _package_findings(look: Look) -> Iterator[Finding]:
    if unowned := servers_without_package(look):
        yield Finding(no_package_message(look, unowned), not (look.has_before_tasks or look.facts.user))
    if not (look.packages or look.has_default_packages):
        yield Finding("rolling_packages is empty, so nothing is upgraded. To upgrade the servers, leave it unset.")
    if absent := look.facts.no_package:
        yield Finding(
            f"upgrade will install what is not installed now: {', '.join(absent)}. "
            "If you do not want that, set rolling_packages for the host."
        )
    if unlisted := look.facts.unlisted:
        yield Finding(
            f"upgrade may fail, because apt's current lists have no package {' or '.join(unlisted)}. "
            "Check rolling_packages."
        )
    if held := [name for name in look.facts.held if name in (*look.packages, *installs(look).own)]:
        yield Finding(
            f"upgrade fails if there is a newer version of a held package: {', '.join(held)}. "
            f"To lift the hold, run: apt-mark unhold {' '.join(held)}.",
            not (look.has_before_tasks or look.facts.available.keys().isdisjoint(held)),
        )


def no_package_message(look: Look, servers: Sequence[Server]) -> str:
    """Say that an upgrade would not know what to install for these servers."""
    if contained := [
        f"{server.name} runs in {in_words(look.containers[server].container)}"
        for server in servers
        if server in look.containers
    ]:
        return (
            f"{' and '.join(contained)}, which no package upgrades. Set rolling_maintenance_tasks to a file with tasks "
            "that change the image (docs/guides/containers.md#change-the-image)."
        )
    return (
        f"no package of dpkg or RPM was found that owns the program of {' and '.join(server.name for server in servers)}. "
        "Name the packages to upgrade in rolling_packages, or set rolling_maintenance_tasks to a file with your own tasks."
    )


def _service_findings(look: Look) -> Iterator[Finding]:
    services, running = services_to_restart(look), " and ".join(dict.fromkeys(map(look.unit_of, look.running)))
    remedy = "Set rolling_services to the services of that host"
    remedy += f", which runs {running}." if running else ", or use your own tasks."
    # The warning about a package covers the service of its name.
    packages = [*look.facts.no_package, *look.facts.unlisted]
    if missing := [name for name in missing_services(look, services) if name not in packages]:
        unless = " unless the upgrade installs it" if look.kind.installs else ""
        is_sure = not (unless or look.has_before_tasks)
        yield Finding(
            f"there is no service {' or '.join(map(in_words, missing))} to restart{unless}. {remedy}", is_sure
        )
    elif services and not (look.facts.service or look.facts.systemd):
        yield Finding(f"neither systemd nor an init script was found for {' or '.join(services)}. {remedy}")
    elif left := servers_left_running(look):
        yield _left_running_finding(look, left)
    known_units = {server.unit for server in look.servers}
    if stopped := [name for name in services if name in look.facts.stopped and name not in known_units]:
        yield Finding(f"{look.maintenance} will start what is not running now: {', '.join(stopped)}. {remedy}")


def _left_running_finding(look: Look, servers: Sequence[Server]) -> Finding:
    places = ((server.name, look.unit_around(server)) for server in servers)
    which = " and ".join(f"{name}{unit and f' (in the unit {unit})'}" for name, unit in places)
    if not look.has_default_services:
        return Finding(f"rolling_services may not restart {which}. If that is not meant, correct the list.")
    return Finding(_why_no_unit(look, servers, which), not look.has_before_tasks)


def _why_no_unit(look: Look, servers: Sequence[Server], which: str) -> str:
    own_tasks = (
        "Set rolling_maintenance_tasks to a file with your own tasks "
        "(docs/guides/containers.md#containers-that-need-your-own-tasks)."
    )
    contained = [(server, container) for server, container in look.containers.items() if server in servers]
    if contained:
        causes = (f"{server.name} runs in {in_words(found.container)}, {found.obstacle}" for server, found in contained)
        return f"{'; '.join(causes)}. {own_tasks}"
    if look.facts.unanswered:
        return f"it is not known what runs {which}, because {look.facts.unanswered[0]}. Repair that, and run again."
    if look.facts.elsewhere:
        runner = look.facts.elsewhere[0]
        return f"no unit or container was found for {which}, and a server there runs in {runner}. {own_tasks}"
    ports = {port for process in look.facts.process for port in process.ports}
    if all(server.port in ports and not server.pid for server in servers):
        return f"the run cannot look for the unit of {which}, because that server has not told its process id."
    return (
        f"no unit of systemd was found that restarts {which} and nothing else. Set rolling_maintenance_tasks to a "
        "file with your own tasks. Or, if a restart of everything in a service is fine, name it in rolling_services."
    )
