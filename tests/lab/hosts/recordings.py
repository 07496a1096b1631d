# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What real hosts answer to the module ask_host, for its unit tests.

To record that anew, run `python -m lab.hosts.recordings [KIND...]`, as root and with PYTHONPATH=tests.
"""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

from lab.checkout import CHECKOUT
from lab.hosts.commands import run, wait_until
from lab.hosts.host import Host
from lab.hosts.image import IMAGES, USER
from lab.hosts.network import Network

FOLDER = CHECKOUT / "tests/unit/plugins/module_utils/_host/recorded"
SECRET = "Ab1%zCd2"
"""It is in a container's environment and in a unit."""
_IMAGE = "localhost/redis:1"
_SERVER = f"{_IMAGE} redis-server"
Questions = dict[str, dict[str, Any]]


def _start(host: Host, name: str, *lines: str) -> None:
    host.write(f"/etc/systemd/system/{name}.service", "\n".join(["[Service]", *lines, ""]))
    host.run(f"systemctl start {name}")


def _why(unit: str = "", container: str = "", file: str = "") -> dict[str, Any]:
    return {
        "age_s": 900,
        "servers": [{"port": "6390", "unit": unit, "container": container, "file": file, "mounts": {}}],
    }


def _pid(host: Host, unit: str) -> str:
    return host.run(f"systemctl show --value -p MainPID {unit}")


def _debian(network: Network, host: Host) -> Questions:
    host.run("apt-mark hold redis-sentinel; systemctl disable redis-sentinel; sed -i /pam_systemd/d /etc/pam.d/*")
    for name, need in {"app": "BindsTo=redis-server", "web": "Requires=app", "fan": "Wants=redis-server"}.items():
        _start(host, name, "ExecStart=sleep 900", "[Unit]", f"{need}.service")
    by_hand = "redis-server --port 7000 --daemonize yes --pidfile /tmp/pid"
    run("ssh", "-F", network.ssh_config, "-i", network.key, f"{USER}@{host.address}", by_hand)
    host.write("/etc/systemd/system/bad.service", f"[Service]\nExecStart=redis-server --masterauth {SECRET}\n")
    host.run("systemctl start bad", check=False)
    host.write("/etc/crash.conf", "port 7001\nlogfile /tmp/unused.log\ninclude /etc/crash.d/*.conf\n")
    host.write("/etc/crash.d/log.conf", 'dir /tmp\nlogfile "crash.log"\n')
    _start(
        host,
        "crash",
        "Type=notify",
        "Environment=TZ=WEST+5",
        "ExecStart=redis-server /etc/crash.conf --supervised systemd",
    )
    host.run(f"kill -SEGV {_pid(host, 'crash')}")
    wait_until(lambda: _pid(host, "crash") == "0", "the crash")
    pids = [_pid(host, "redis-server"), _pid(host, "redis-sentinel")]
    return {
        "packages": {"pids": pids, "programs": pids, "services": ["redis", "nope"], "packages": ["cron", "nope"]},
        "by hand": {"pids": [host.run("cat /tmp/pid")]},
        "bad unit": _why("bad"),
        "crash": _why("crash", file="/etc/crash.conf"),
    }


def _dnf(_network: Network, host: Host) -> Questions:
    host.run("systemctl start redis; dnf -q makecache")
    pids = [_pid(host, "redis")]
    return {"packages": {"pids": pids, "programs": pids, "packages": ["nope"]}}


def _docker(_network: Network, host: Host) -> Questions:
    host.run(f"docker import /srv/server.tar {_IMAGE}")
    host.run(f"docker run -d --name loop --restart unless-stopped --network host {_SERVER} --no-such-directive 1")
    host.run(f"docker run -d --name plain --restart always -p 7000:6379 -v /srv:/data -e PASSWORD={SECRET} {_SERVER}")
    host.run(f"docker run -d --name watched {_SERVER}")
    host.write("/etc/inner.conf", "logfile /tmp/inner.log\naclfile /missing.acl\n")
    host.run(f"docker run --name inner -v /etc/inner.conf:/redis.conf {_SERVER} /redis.conf", check=False)
    host.write("/usr/local/bin/start", f"#!/bin/sh\ndocker run --name=script {_SERVER}\n", mode=0o755)
    _start(host, "script", "ExecStart=/usr/local/bin/start", "ExecStop=docker rm -f script")
    _start(host, "direct", f"ExecStart=docker run --rm --name direct {_SERVER}")
    _start(host, "unnamed", f"ExecStart=docker run {_SERVER}")
    _start(host, "shipper", "ExecStart=docker logs -f plain")
    _start(host, "waiter", "ExecStart=docker wait watched", "ExecStop=docker rm -f watched")
    host.write("/etc/supervisor/conf.d/a.conf", f"[program:a]\ncommand=docker run --name supervised {_SERVER}\n")
    host.run("systemctl start supervisor")
    server, app = {"image": _IMAGE, "command": "redis-server"}, {"image": _IMAGE, "command": "sleep 900"}
    for name, up in {
        "alone": "up",
        "mixed": "up",
        "strict": "up --abort-on-container-exit",
        "detached": "up -d",
    }.items():
        services = {"redis": server, **({} if name == "alone" else {"app": app})}
        host.write(f"/srv/{name}/compose.yml", json.dumps({"services": services}))
        place = ["WorkingDirectory=/srv/alone"] if name == "alone" else []
        command = "docker-compose" if place else f"docker-compose -f /srv/{name}/compose.yml"
        _start(host, name, *place, f"ExecStart={command} {up}", f"ExecStop={command} down", "RemainAfterExit=yes")
    wait_until(lambda: len(host.run("docker ps -q").split()) == 14 and _pid(host, "detached") == "0", "all containers")
    wait_until(lambda: int(host.run("docker inspect -f '{{.RestartCount}}' loop")) > 6, "a long pause in the loop")
    return {
        "containers": {"pids": ["1"], "services": ["docker/inner", "docker/nope"]},
        "loop": _why(container="docker/loop"),
        "removed": _why(container="docker/nope"),
        "log inside": _why(container="docker/inner", file="/redis.conf"),
    }


def _podman(_network: Network, host: Host) -> Questions:
    host.run(
        f"podman import /srv/server.tar {_IMAGE}; podman run -d --name adopted --network host {_SERVER} --port 7001"
    )
    host.run(
        "cd /etc/systemd/system; podman generate systemd --files --name adopted; systemctl enable --now container-adopted"
    )
    host.run(f"podman run -d --name plain --restart always --network host {_SERVER} --port 7002")
    host.run(f"podman run -d --name loop --restart on-failure:3 --network host {_SERVER} --no-such-directive 1")
    quadlet = f"ContainerName=quadlet\nImage={_IMAGE}\nNetwork=host\nExec=redis-server\nEnvironment=PASSWORD=Cd2\n"
    host.write("/etc/containers/systemd/store.container", f"[Container]\n{quadlet}[Install]\nWantedBy=default.target\n")
    host.run("systemctl daemon-reload; systemctl start store")
    wait_until(lambda: host.run("podman inspect -f '{{.RestartCount}} {{.State.Pid}}' loop") == "3 0", "the loop's end")
    return {"containers": {"pids": ["1"]}, "loop": _why(container="podman/loop")}


SET_UPS = {"debian": _debian, "dnf": _dnf, "docker": _docker, "podman": _podman}


def record(kind: str) -> None:
    """Boot a host of this kind, set it up, and store what it answers."""
    with Network(IMAGES[kind]) as network:
        (host,) = network.boot("redis-1")
        questions = SET_UPS[kind](network, host)
        for file in (CHECKOUT / "plugins/module_utils/_host").glob("*.py"):
            host.upload(file, f"/opt/_host/{file.name}")
        host.upload(Path(__file__).with_name("recorder.py"), "/opt/recorder.py")
        (FOLDER / f"{kind}.json").write_text(host.run("python3 /opt/recorder.py", stdin=json.dumps(questions)) + "\n")


if __name__ == "__main__":
    for name in sys.argv[1:] or SET_UPS:
        record(name)
