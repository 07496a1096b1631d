# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Why a server has not come back after its maintenance, from what the module ask_host has seen on its host.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ....module_utils._input.inventory_names import is_address
from ....module_utils._model.restart_loops import ENDED_STARTS
from ..._common.host_match import host_part
from ..._common.text import clean, inert
from ..._records.parser import parse
from .containers import in_words, is_container
from .held import Held
from .look import Look, Server

_TIMEOUT = " If it needs longer to load its data, raise TimeoutStartSec in that unit."
_OF_NEW_VERSIONS = {
    "-tls-identity-mismatch": (
        "refuses certificates that lack a server's address, as Sentinel does from Redis 8.12 on. Add the addresses, or "
        "put `sentinel tls-verify-hostnames no` into its file."
    ),
    "Sentinel config dir ": (
        "may not write to the folder of its file, and from Valkey 9.2 on a Sentinel then does not start. Check the "
        "folder's owner, and ReadWritePaths in its unit. In a container, mount the folder instead of the single file."
    ),
}
"""What a server logs -> why that stops it only after an upgrade, and the remedy."""


@dataclass(frozen=True)
class Seen:
    """What the host has shown of one server.

    Attributes:
        state: The state of its unit, such as ``active/running``; empty if it has none.
        job: Whether systemd is still about to start or stop the unit.
        skipped: Whether systemd has not started the unit because of a condition.
        loses_password: Whether its ``aclfile`` overrides its ``requirepass``.
        address: The IP addresses of its container, each with the length of the network's prefix.
        ended_starts: How often its container has started and ended again, if it does not listen.
        said: Its last warnings and errors, without secrets.
    """

    state: str
    result: str
    job: bool
    skipped: bool
    listens: bool
    loses_password: bool
    address: tuple[str, ...]
    ended_starts: int
    said: tuple[str, ...]

    @property
    def is_down(self) -> bool:
        is_away = bool(re.match("failed|inactive|activating|.*/auto-restart", self.state))
        return not self.listens and (is_away or self.is_looping)

    @property
    def is_looping(self) -> bool:
        return self.ended_starts >= ENDED_STARTS

    @property
    def has_given_up(self) -> bool:
        """Return whether systemd has tried to start the unit, and will not try again."""
        return not self.job and (self.state.startswith("failed") or (self.skipped and self.is_down))

    @property
    def is_starting(self) -> bool:
        return not self.listens and (self.job or self.state.startswith("activating"))


@dataclass(frozen=True)
class Why:
    """The result of the steps ``await_start`` and ``explain`` on one host.

    Attributes:
        run_began_s: Identifies the run, because a play may have several.
        causes: What the host shows about each server that is down or has logged an error.
        down: The addresses of the servers that are down. ``given_up`` has those for which it is no use to wait.
        held: The host's held nodes, each with the copy of its data or with a fault.
    """

    run_began_s: str
    causes: tuple[str, ...]
    down: tuple[str, ...]
    given_up: tuple[str, ...]
    is_starting: bool
    held: tuple[Held, ...] = ()


def question(look: Look, age_s: float) -> dict[str, Any]:
    """Return the option ``why`` of the module ask_host for a host whose maintenance began ``age_s`` ago."""
    servers = []
    for server in look.servers:
        service, container = look.service_of(server), look.containers.get(server)
        names = {"unit": "", "container": container.container if container else ""}
        names["container" if is_container(service) else "unit"] = service
        servers.append(
            {**names, "port": server.port, "file": server.config_file, "mounts": container.mount if container else {}}
        )
    return {"age_s": int(age_s) + 1, "servers": servers}


def read_why(look: Look, answers: Sequence[object], run_began_s: str) -> Why:
    """Read the module's answer, which has an entry for each server."""
    seen = {server: parse(Seen, answer) for server, answer in zip(look.servers, answers)}
    moved = {server: text for server, shown in seen.items() if (text := _new_address(look, server, shown))}
    causes = (
        moved.get(server) or _cause(server, in_words(look.service_of(server)), shown) for server, shown in seen.items()
    )
    return Why(
        run_began_s,
        causes=tuple(filter(None, causes)),
        down=tuple(server.address for server, shown in seen.items() if shown.is_down or server in moved),
        given_up=tuple(
            server.address
            for server, shown in seen.items()
            if shown.has_given_up or shown.is_looping or server in moved
        ),
        is_starting=any(shown.is_starting for shown in seen.values()),
    )


def _new_address(look: Look, server: Server, seen: Seen) -> str:
    """Say what to do if a server's container has come back at another address; otherwise return an empty text."""
    host = host_part(server.address)
    if not is_address(host) or host in look.facts.address:
        return ""
    old, now = ipaddress.ip_address(host), list(map(ipaddress.ip_interface, seen.address))
    # A resumed run has not seen the container at its old address, but that is still in the container's network.
    had_it = server in look.containers and host in look.containers[server].alias
    new = [
        interface.ip for interface in now if old in interface.network or (had_it and interface.version == old.version)
    ]
    if not new or old in new:
        return ""
    return (
        f"{server.address} is down: its container has come back at {new[0]}. Give it the fixed address {host}, in Compose "
        f"with ipv{old.version}_address, and create it again. If the Sentinels list {new[0]} by then, remove that entry "
        "with the playbook forget."
    )


def _cause(server: Server, service: str, seen: Seen) -> str:
    sentences = []
    if seen.is_down:
        sentences.append(f"{server.address} is down: {_standing(service, seen)}")
    if seen.has_given_up and seen.listens:
        sentences.append(f"Another process listens on the port of {server.address}, and {_standing(service, seen)}")
    if seen.loses_password:
        sentences.append(
            f"{server.address} ignores its requirepass, because it has an aclfile. Give the user default that password there."
        )
    sentences += [f"{server.address} {text}" for sign, text in _OF_NEW_VERSIONS.items() if sign in " ".join(seen.said)]
    if seen.said:
        # The first line also serves as the report's headline.
        sentences.append("Its log says:" if sentences else f"{server.address} has logged errors:")
    # The journal is read first, but the end of a process follows its cause.
    said = sorted(seen.said, key=lambda line: "process exited" in line)
    return "\n".join([*sentences, *(f"    {inert(clean(line))}" for line in said)])


def _standing(service: str, seen: Seen) -> str:
    if seen.is_looping:
        return f"{service} has started {seen.ended_starts} times, and has ended each time."
    if seen.state.endswith("/removed"):
        return f"{service} does not exist now."
    if seen.skipped:
        return f"systemd has not started {service}, because a condition of that unit is not met."
    if seen.result in ("", "success"):
        return f"systemd is still starting {service}." if seen.is_starting else f"{service} is stopped."
    again = ", and is being started again" if "auto-restart" in seen.state else ""
    advice = _TIMEOUT if seen.result == "timeout" else ""
    return f"{service} has failed ({seen.result}){again}.{advice}"
