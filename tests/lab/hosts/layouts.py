# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ways in which people run their servers on a host: which files each server has, and what starts it."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from lab.hosts.image import REDIS_ON_DEBIAN_12, VALKEY_ON_DEBIAN_13, WITH_DNF, WITH_NEEDRESTART, Image

SENTINEL_PORT = 26379


@dataclass(frozen=True)
class Service:
    """One server of each host.

    Attributes:
        name: Its systemd unit without `.service`, or its program in the supervisor.
        master_name: The master to which a node belongs. A Sentinel has none.
        is_supervised: Whether the supervisor runs it, so that it has no unit of its own.
    """

    name: str
    port: int
    config_file: str
    master_name: str | None = None
    is_supervised: bool = False


@dataclass(frozen=True)
class Layout:
    """What runs on each host. Debian's units are stopped and disabled, unless they are among the services.

    Attributes:
        files: The texts of the files that define the services, by their paths.
        shipped_units: The units that the image's packages bring.
    """

    name: str
    nodes: tuple[Service, ...]
    sentinel: Service
    files: dict[str, str] = field(default_factory=dict, compare=False)
    image: Image = REDIS_ON_DEBIAN_12
    shipped_units: str = "redis-server redis-sentinel"

    def log_file(self, service: Service) -> str:
        return f"/var/log/{self.image.flavor}/{service.name}.log"

    @property
    def services(self) -> tuple[Service, ...]:
        return (*self.nodes, self.sentinel)


def _unit(service: Service, program: str) -> dict[str, str]:
    text = f"""[Unit]
After=network.target

[Service]
Type=notify
ExecStart=/usr/bin/{program} {service.config_file} --supervised systemd --daemonize no
User=redis
Restart=always

[Install]
WantedBy=multi-user.target
"""
    return {f"/etc/systemd/system/{service.name}.service": text}


def _supervisor_program(service: Service) -> dict[str, str]:
    text = f"""[program:{service.name}]
command=/usr/bin/redis-server {service.config_file} --daemonize no
user=redis
autorestart=true
"""
    return {f"/etc/supervisor/conf.d/{service.name}.conf": text}


_SENTINEL = Service("redis-sentinel", SENTINEL_PORT, "/etc/redis/sentinel.conf")
_OWN_NODE = Service("store", 6379, "/etc/redis/store.conf", "mymaster")
_OWN_SENTINEL = Service("store-watch", SENTINEL_PORT, "/etc/redis/store-watch.conf")
_SUPERVISED_NODE = Service("store", 6379, "/etc/redis/store.conf", "mymaster", is_supervised=True)

DEBIAN = Layout("debian", (Service("redis-server", 6379, "/etc/redis/redis.conf", "mymaster"),), _SENTINEL)
# Port 6379 stays free, so that Debian's default unit can start beside them.
INSTANCES = Layout(
    "instances",
    (
        Service("redis-server@cache", 6380, "/etc/redis/redis-cache.conf", "cache"),
        Service("redis-server@queue", 6381, "/etc/redis/redis-queue.conf", "queue"),
    ),
    _SENTINEL,
)
OWN_UNITS = Layout(
    "own_units", (_OWN_NODE,), _OWN_SENTINEL, _unit(_OWN_NODE, "redis-server") | _unit(_OWN_SENTINEL, "redis-sentinel")
)
SUPERVISOR = Layout("supervisor", (_SUPERVISED_NODE,), _SENTINEL, _supervisor_program(_SUPERVISED_NODE))
NEEDRESTART = replace(DEBIAN, name="needrestart", image=WITH_NEEDRESTART)
DNF = replace(
    DEBIAN,
    name="dnf",
    nodes=(replace(DEBIAN.nodes[0], name="redis"),),
    image=WITH_DNF,
    shipped_units="redis redis-sentinel",
)
VALKEY = Layout(
    "valkey",
    (Service("valkey-server", 6379, "/etc/valkey/valkey.conf", "mymaster"),),
    Service("valkey-sentinel", SENTINEL_PORT, "/etc/valkey/sentinel.conf"),
    image=VALKEY_ON_DEBIAN_13,
    shipped_units="valkey-server valkey-sentinel",
)
LAYOUTS = (DEBIAN, INSTANCES, OWN_UNITS, SUPERVISOR)
