# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The deployments of the transcripts: three hosts with a node and a Sentinel each, and at most one fault."""

from __future__ import annotations

import random
import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from lab.clients.remote_view import RemoteClientProxy
from lab.runners.playbooks import Workspace
from lab.servers.binaries import find_server
from lab.servers.certificates import make_certificates
from lab.servers.deployment import Deployment, ServerPlacement
from lab.servers.host_names import with_hosts_file
from lab.servers.ports import PortReservation
from lab.servers.process import Process
from lab.sites.host_maintenance import DowntimeTracker, Restarter, managed_inventory

SERVER = "redis-7.0"
HOSTS = {"192.0.2.21": "127.0.0.2", "192.0.2.22": "127.0.0.3", "192.0.2.23": "127.0.0.4"}
"""The address that a transcript shows for each host, and its real one."""
NAMES = ("redis-1.invalid", "redis-2.invalid", "redis-3.invalid")
PASSWORD, SENTINEL_PASSWORD = "node-secret", "sentinel-secret"
_NEVER_DOWN_MS = 600_000
"""With this down-after, a Sentinel's opinion of a server does not change while the tests look at it."""


@dataclass
class Site:
    """A deployment, and the folder in which its operator types. `addresses` has the real address for each shown one."""

    deployment: Deployment
    workspace: Workspace
    addresses: dict[str, str]
    environment: dict[str, str]
    restarter: Restarter

    def type(self, command: str) -> tuple[int, str]:
        """Run a command that has the shown addresses. Return its exit status, and its output with those addresses."""
        pairs = [*self.addresses.items(), *HOSTS.items()]
        for shown, real in pairs:
            command = command.replace(shown, real)
        assert "192.0.2." not in command, command
        status, output = self.workspace.type(command, **self.environment)
        for shown, real in pairs:
            output = output.replace(real, shown).replace(real.replace(":", " "), shown.replace(":", " "))
        return status, output.replace(str(self.workspace.home), "~").replace(str(self.workspace.folder), ".")

    def wait_for_flag(self, server: Process, flag: str) -> None:
        """Wait until every running Sentinel has a flag for a server, and has missed several of its replies."""

        def has_flag(sentinel: Process) -> bool:
            with sentinel.client() as client:
                rows = [client.sentinel_master("mymaster"), *client.sentinel_slaves("mymaster")]
                rows += client.sentinel_sentinels("mymaster")
            silent = (row for row in rows if row["port"] == server.port and row["last-ok-ping-reply"] > 3000)
            return any(flag in row["flags"] for row in silent)

        running = [it for it in self.deployment.sentinels if it.alive]
        self.deployment.wait_for(lambda: all(map(has_flag, running)), 60, f"the flag {flag}")


@contextmanager
def _site(
    workspace: Workspace, *lines: str, watch: Sequence[str] = (), announce: Sequence[str] = (), **options: Any
) -> Iterator[Site]:
    def node_config(place: ServerPlacement) -> list[str]:
        announced = [f"replica-announce-ip {announce[place.index]}"] if announce else []
        # With equal priorities, chance would choose the replica.
        own = [f"replica-priority {100 + place.index}", *announced]
        return [f"requirepass {PASSWORD}", f"masterauth {PASSWORD}", "save 3600 1", *own, *lines]

    deployment = Deployment(
        host=list(HOSTS.values()),
        node_config=node_config,
        node_auth=(None, PASSWORD),
        sentinel_master_config=[f"sentinel auth-pass {{name}} {PASSWORD}", *watch],
        **{"server": SERVER, "down_after_ms": 30_000, **options},
    )
    with (
        deployment,
        Restarter(deployment, DowntimeTracker(deployment)) as restarter,
        PortReservation(list(HOSTS.values())) as ports,
    ):
        deployment.ask_every_second()
        deployment.master().command("SET", "key", "value")
        addresses = {"192.0.2.21:26380": f"{deployment.sentinels[0].host}:{ports.take()}"}
        for host, name, node, sentinel in zip(HOSTS, NAMES, deployment.nodes(), deployment.sentinels, strict=True):
            addresses |= {f"{host}:6379": node.address, f"{host}:26379": sentinel.address}
            addresses |= {f"{name}:6379": f"{name}:{node.port}", f"{name}:26379": f"{name}:{sentinel.port}"}
        inventory, environment = managed_inventory(workspace.folder, deployment, restarter.url)
        inventory += f"redis_ha_sentinels={','.join(deployment.sentinel_addresses)}\n"
        (workspace.folder / "inventory").write_text(inventory)
        yield Site(deployment, workspace, addresses, environment, restarter)


@contextmanager
def healthy(workspace: Workspace) -> Iterator[Site]:
    """The nodes have a password, and the Sentinels have none. An application is connected."""
    with _site(workspace) as site, site.deployment.master().client() as application:
        application.set("key", "value")
        asked = ("CLIENT", "LIST", "ID", application.client_id())
        application.get("key")
        master = site.deployment.master()
        site.deployment.wait_for(lambda: not re.search(" idle=[01] ", master.command(*asked)), 30, "an idle client")
        yield site


@contextmanager
def node_on_its_usual_port(workspace: Workspace) -> Iterator[Site]:
    """A node with a password really listens on port 6379."""
    host = f"127.63.79.{random.randrange(100, 255)}"
    login: dict[str, Any] = {"node_config": [f"requirepass {PASSWORD}"], "node_auth": (None, PASSWORD)}
    with _site(workspace) as site, Deployment(SERVER, replicas=0, sentinels=0, host=host, **login) as other:
        other.master().command("CONFIG", "SET", "port", 6379)
        site.addresses["192.0.2.21:6379"] = f"{host}:6379"
        yield site


@contextmanager
def sentinels_with_password(workspace: Workspace) -> Iterator[Site]:
    """The Sentinels have a password of their own."""
    config = [f"requirepass {SENTINEL_PASSWORD}"]
    with _site(workspace, sentinel_config=config, sentinel_auth=(None, SENTINEL_PASSWORD)) as site:
        yield site


@contextmanager
def tls(workspace: Workspace) -> Iterator[Site]:
    """All servers accept only TLS, and require a client certificate."""
    with _site(workspace, tls=make_certificates(workspace.folder, list(HOSTS.values()))) as site:
        yield site


@contextmanager
def container_network(workspace: Workspace) -> Iterator[Site]:
    """The Sentinels know all servers by names that the controller cannot resolve."""
    hosts = workspace.folder / "hosts"
    hosts.write_text("".join(f"{host} {name}\n" for host, name in zip(HOSTS.values(), NAMES, strict=True)))
    config = ["sentinel resolve-hostnames yes", "sentinel announce-hostnames yes"]
    server = with_hosts_file(find_server(SERVER), hosts)
    with _site(workspace, server=server, announce=NAMES, sentinel_config=config) as site:
        for sentinel, own_name in zip(site.deployment.sentinels, NAMES, strict=True):
            sentinel.stop()
            text = sentinel.config_path.read_text()
            for host, name in zip(HOSTS.values(), NAMES, strict=True):
                text = text.replace(f"mymaster {host} ", f"mymaster {name} ")
            sentinel.config_path.write_text(f"{text}\nsentinel announce-ip {own_name}\n")
        for sentinel in site.deployment.sentinels:
            sentinel.start()
        site.deployment.wait_ready()
        yield site


@contextmanager
def replica_bound_to_loopback(workspace: Workspace) -> Iterator[Site]:
    """The replica 192.0.2.23 has bind 127.0.0.1. It replicates, but nobody can connect to it."""
    with _site(workspace, down_after_ms=10_000) as site:
        replica = site.deployment.nodes()[2]
        with replica.client() as client:
            client.config_set("bind", "127.0.0.1")
        # As on the first day, no Sentinel has ever reached it.
        for sentinel in site.deployment.sentinels:
            sentinel.restart()
        site.wait_for_flag(replica, "s_down")
        yield site


@contextmanager
def sentinel_in_protected_mode(workspace: Workspace) -> Iterator[Site]:
    """The Sentinel 192.0.2.21 is in protected mode, and listens only on its host's address."""
    with _site(workspace) as site:
        sentinel = site.deployment.sentinels[0]
        sentinel.arguments += ["--protected-mode", "yes"]
        sentinel.restart()
        # On loopback, a direct connection would come from 127.0.0.1.
        with RemoteClientProxy(sentinel) as proxy:
            site.addresses["192.0.2.21:26379"] = proxy.address
            yield site


@contextmanager
def writable_replicas(workspace: Workspace) -> Iterator[Site]:
    """Every node has replica-read-only no."""
    with _site(workspace, "replica-read-only no") as site:
        yield site


@contextmanager
def reconfig_script(workspace: Workspace) -> Iterator[Site]:
    """The Sentinels have a client-reconfig-script."""
    with _site(workspace, watch=["sentinel client-reconfig-script {name} /bin/true"]) as site:
        yield site


@contextmanager
def replica_down(workspace: Workspace) -> Iterator[Site]:
    """The replica 192.0.2.23 is down."""
    with _site(workspace, down_after_ms=10_000) as site:
        replica = site.deployment.nodes()[2]
        replica.kill()
        site.wait_for_flag(replica, "s_down")
        yield site


@contextmanager
def sentinel_down(workspace: Workspace) -> Iterator[Site]:
    """The Sentinel 192.0.2.23 is down."""
    with _site(workspace, down_after_ms=10_000) as site:
        sentinel = site.deployment.sentinels[2]
        sentinel.kill()
        site.wait_for_flag(sentinel, "s_down")
        yield site


@contextmanager
def master_dead(workspace: Workspace) -> Iterator[Site]:
    """The master has died, and Sentinel has not failed over yet."""
    with _site(workspace, down_after_ms=_NEVER_DOWN_MS) as site:
        master = site.deployment.master()
        replicas = site.deployment.replicas()
        site.deployment.wait_for(lambda: all(it.command("GET", "key") for it in replicas), 30, "the key")
        master.kill()
        site.wait_for_flag(master, "disconnected")
        yield site
