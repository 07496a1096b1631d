# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A copy of examples/ for real hosts. Only its inventory is changed."""

from __future__ import annotations

import contextlib
import json
import re
import shutil
import signal
import subprocess
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import redis

from lab.background import BackgroundThread
from lab.checkout import CHECKOUT
from lab.clients.recorder import Access, Recorder
from lab.errors import LabError
from lab.hosts.image import USER
from lab.hosts.network import Network
from lab.runners import ctrl_c
from lab.runners.playbooks import Workspace
from lab.servers.certificates import Certificates, make_certificates
from lab.sites.ssh_site import SECRET, wait_until

COMMAND = "ansible-playbook -i inventory --vault-password-file ~/.vault-password"
DOWN_AFTER_MS = 30_000
SENTINEL_PASSWORD = f"{SECRET}sentinels"
# The team's repository takes the place of the image's, which offers an upgrade from the start.
_PREPARE = """
systemctl disable --now {flavor}-server {flavor}-sentinel
rm -f /var/lib/{flavor}/*
mkdir /srv/packages /etc/{flavor}/tls
echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list
"""
_PUBLISH = """
cd /srv/packages
mkdir -p tree/DEBIAN
printf 'Package: chore\\nVersion: {version}\\nArchitecture: all\\nMaintainer: nobody\\nDescription: a package to upgrade\\n' >tree/DEBIAN/control
[ {has_kernel} = False ] || install -D /dev/null tree/boot/vmlinuz-{version}
dpkg-deb --build tree chore.deb
{{ cat tree/DEBIAN/control; echo "Filename: ./chore.deb\\nSize: $(stat -c %s chore.deb)\\nSHA256: $(sha256sum chore.deb | cut -c-64)"; }} >Packages
[ {version} != 1 ] || dpkg --install chore.deb
"""
# systemd would start the server again at once, and Sentinel would see nothing.
_KILL_FOR_GOOD = """
mkdir -p /run/systemd/system/{unit}.service.d
printf '[Service]\\nRestart=no\\n' >/run/systemd/system/{unit}.service.d/stay-down.conf
systemctl daemon-reload
systemctl kill --signal=KILL {unit}
until systemctl --quiet is-failed {unit}; do sleep 0.1; done
rm -r /run/systemd/system/{unit}.service.d
systemctl daemon-reload
"""


class ExampleSite:
    """One deployment, and the folder from which its team works.

    A secure one runs Redis, with TLS, an aclfile and a delegate. The other one runs Valkey.
    """

    def __init__(
        self, workspace: Workspace, network: Network, nodes: Sequence[str], sentinels: Sequence[str], is_secure: bool
    ) -> None:
        self.workspace, self.folder = workspace, workspace.folder
        self.nodes, self.sentinels = tuple(nodes), tuple(sentinels)
        self._network = network
        self.hosts = {host.name: host for host in network.boot(*dict.fromkeys((*nodes, *sentinels)))}
        self.addresses = {name: host.address for name, host in self.hosts.items()}
        self.password = f"{SECRET}the-first-day"
        self.flavor = "redis" if is_secure else "valkey"
        self.conf = f"/etc/{self.flavor}/{self.flavor}.conf"
        self.tls: Certificates | None = None
        self.renewed: Certificates | None = None
        self._environment = {
            "ANSIBLE_REMOTE_TMP": "~/.ansible/tmp",
            "ANSIBLE_SSH_CONTROL_PATH_DIR": str(network.control_sockets),
        }
        shutil.copytree(CHECKOUT / "examples", self.folder, dirs_exist_ok=True)
        workspace.type("echo sesame >~/.vault-password")
        for host in self.addresses:
            self.on(host, _PREPARE.format(flavor=self.flavor))
        self.publish_package(1)
        if is_secure:
            self._give_certificates()
        self._start_servers()
        self._write_inventory()

    def _give_certificates(self) -> None:
        names = list(self.addresses.values())
        self.tls, self.renewed = (make_certificates(self.workspace.home / it, names) for it in ("old", "new"))
        self.tls.ca.write_text(self.tls.ca.read_text() + self.renewed.ca.read_text())
        files = {"ca.crt": self.tls.ca, "server.crt": self.tls.server.cert, "server.key": self.tls.server.key}
        files |= {"ansible.crt": self.tls.client.cert, "ansible.key": self.tls.client.key}
        for host in self.addresses:
            # The modules read these files without become, and Debian lets only the group redis into their folder.
            self.on(host, f"usermod --append --groups redis {USER}")
            for name, path in files.items():
                self.on(host, f"cat >/etc/redis/tls/{name}", path.read_text())

    def _start_servers(self) -> None:
        """The deployment as it was before the team had the examples."""
        first = self.addresses[self.nodes[0]]
        for host in self.nodes:
            lines = [f"dir /var/lib/{self.flavor}", f"requirepass {self.password}", f"masterauth {self.password}"]
            lines += [f"replicaof {first} 6379"] * (host != self.nodes[0])
            if self.tls:
                acl = f"user default on >{self.password} ~* &* +@all\n"
                self.on(host, "install -o redis /dev/stdin /etc/redis/users.acl", acl)
                lines.append("aclfile /etc/redis/users.acl")
            self._start(host, "server", self.flavor, 6379, [*lines, "repl-diskless-sync-delay 0"])
        for host in self.sentinels:
            lines = [f"sentinel monitor mymaster {first} 6379 2", f"sentinel auth-pass mymaster {self.password}"]
            lines += ["sentinel failover-timeout mymaster 25000", f"requirepass {SENTINEL_PASSWORD}"]
            self._start(host, "sentinel", "sentinel", 26379, lines)
        self.wait_ready()

    def _start(self, host: str, service: str, name: str, port: int, lines: list[str]) -> None:
        files = (("cert", "server.crt"), ("key", "server.key"), ("ca-cert", "ca.crt"))
        tls = ["port 0", f"tls-port {port}", "tls-replication yes"]
        tls += [f"tls-{kind}-file /etc/redis/tls/{file}" for kind, file in files]
        flavor, unit = self.flavor, f"{self.flavor}-{service}"
        daemon = ["daemonize yes", f"pidfile /run/{name}/{unit}.pid", f"logfile /var/log/{flavor}/{unit}.log"]
        text = "\n".join([*daemon, *(tls if self.tls else [f"port {port}"]), *lines, ""])
        self.hosts[host].write(f"/etc/{flavor}/{name}.conf", text, owner=flavor, mode=0o640)
        self.on(host, f"systemctl enable --now {unit}")

    def _write_inventory(self) -> None:
        groups = {
            group: {"hosts": {host: {"ansible_host": self.addresses[host]} for host in hosts}}
            for group, hosts in (("redis_nodes", self.nodes), ("redis_sentinels", self.sentinels))
        }
        login = {
            "ansible_user": USER,
            "ansible_ssh_private_key_file": str(self._network.key),
            "ansible_ssh_common_args": f"-F {self._network.ssh_config}",
        }
        (self.folder / "inventory/hosts.yml").write_text(json.dumps({"redis": {"children": groups, "vars": login}}))
        self.set_passwords(self.password)
        self.want()

    def want(self, failover_timeout_ms: int = 20_000, **settings: Any) -> None:
        """Write the team's variables."""
        own = {"repl-diskless-sync-delay": 0, "appendonly": True, "save": "", "maxmemory": "1gb", **settings}
        variables: dict[str, Any] = {
            "redis_flavor": self.flavor,
            "redis_settings": {**own, **({"aclfile": "/etc/redis/users.acl"} if self.tls else {})},
            "sentinel_settings": {"down-after-milliseconds": DOWN_AFTER_MS, "failover-timeout": failover_timeout_ms},
        }
        if self.tls:
            files = {"ca_certs": "ca.crt", "client_cert_file": "ansible.crt", "client_key_file": "ansible.key"}
            variables |= {f"redis_ha_{option}": f"/etc/redis/tls/{name}" for option, name in files.items()}
            variables |= {"redis_ha_tls": True, "redis_ha_delegate_to": "redis_sentinels"}
        (self.folder / "inventory/group_vars/all/team.yml").write_text(json.dumps(variables))

    def set_passwords(self, new: str, old: str = "") -> None:
        """Write the vault."""
        vault = self.folder / "inventory/group_vars/all/vault.yml"
        texts = {"redis_password": new, "old_redis_password": old, "sentinel_password": SENTINEL_PASSWORD}
        vault.write_text(json.dumps({f"vault_{name}": text for name, text in texts.items()}))
        self.workspace.type(f"ansible-vault encrypt --vault-password-file ~/.vault-password {vault}")

    def publish_package(self, version: int, hosts: Sequence[str] = (), has_kernel: bool = False) -> None:
        """Offer a version of a package to these hosts, or to all."""
        for host in hosts or self.addresses:
            self.on(host, _PUBLISH.format(version=version, has_kernel=has_kernel))

    def on(self, host: str, script: str, text: str = "") -> str:
        """Run a script on a host, as root, with a text on its standard input."""
        return self.hosts[host].run(script, stdin=text)

    def play(self, words: str, status: int = 0) -> str:
        """Run a play, which must end with this status and show no secret. Return its output."""
        ended, output = self.workspace.type(f"{COMMAND} {words} --diff", **self._environment)
        print(f"$ {words}\n{output}", flush=True)
        if ended != status or SECRET in output or re.search(r"template error|is undefined|DEPRECATION", output):
            raise LabError(f"{words} ended with {ended}, expected {status}, no secret and no noise:\n{output[-3000:]}")
        return output

    def interrupt(self, words: str, condition: Callable[[], object]) -> None:
        """Run a play, and press Ctrl-C as soon as a condition holds."""
        environment = self.workspace.environment(self._environment)
        with subprocess.Popen(
            ["bash", "-c", f"exec {COMMAND} {words} </dev/null"],
            env=environment,
            cwd=self.folder,
            start_new_session=True,
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.default_int_handler),
        ) as run:
            while not condition():
                with contextlib.suppress(subprocess.TimeoutExpired):
                    raise LabError(f"{words} ended with {run.wait(0.05)} before it could be interrupted")
            ctrl_c.press(run.pid)

    def client(self, host: str, port: int = 6379, password: str = "") -> redis.Redis:
        """A client of the node or the Sentinel of a host."""
        password = password or (self.password if port == 6379 else SENTINEL_PASSWORD)
        tls = self.tls.client_options() if self.tls else {}
        return redis.Redis(
            self.addresses[host], port, password=password, decode_responses=True, socket_timeout=5, retry=None, **tls
        )

    def info(self, host: str, port: int = 6379) -> dict[str, Any]:
        """The INFO of a server; empty if it does not answer."""
        with contextlib.suppress(redis.RedisError), self.client(host, port) as client:
            return dict(client.info())
        return {}

    def masters(self) -> list[str]:
        """The hosts whose node is a master."""
        return [host for host in self.nodes if self.info(host).get("role") == "master"]

    def processes(self) -> set[tuple[str, int, str]]:
        """Host, port and run id of each server. A process id may be the same after a reboot."""
        servers = [*((host, 6379) for host in self.nodes), *((host, 26379) for host in self.sentinels)]
        return {(host, port, self.info(host, port).get("run_id", "")) for host, port in servers}

    def running(self, setting: str) -> set[str]:
        """The values with which the nodes run."""
        with contextlib.ExitStack() as stack:
            return {stack.enter_context(self.client(host)).config_get(setting)[setting] for host in self.nodes}

    def wait_ready(self) -> None:
        """Wait until every Sentinel sees two replicas in sync, and the two other Sentinels."""

        def is_ready(host: str) -> bool:
            with contextlib.suppress(redis.RedisError), self.client(host, 26379) as client:
                links = [(it["flags"], it["master-link-status"]) for it in client.sentinel_slaves("mymaster")]
                return links == [("slave", "ok")] * 2 and len(client.sentinel_sentinels("mymaster")) == 2
            return False

        wait_until(lambda: all(map(is_ready, self.sentinels)), "a whole deployment")

    def kill_master(self) -> str:
        """Kill the master's process, and wait for Sentinel's failover. Return the host."""
        (old,) = self.masters()
        self._set_down_after(3000)
        self.on(old, _KILL_FOR_GOOD.format(unit=f"{self.flavor}-server"))

        def has_failed_over() -> bool:
            named = {self.info(host, 26379)["master0"]["address"] for host in self.sentinels}
            return [f"{self.addresses[host]}:6379" for host in self.masters()] == list(named)

        wait_until(has_failed_over, "Sentinel's failover")
        self._set_down_after(DOWN_AFTER_MS)
        return old

    def _set_down_after(self, down_after_ms: int) -> None:
        for host in self.sentinels:
            with self.client(host, 26379) as client:
                client.sentinel_set("mymaster", "down-after-milliseconds", down_after_ms)

    def start_as_replica(self, host: str) -> None:
        """Bring back a node that was killed."""
        line = f"replicaof {self.addresses[self.masters()[0]]} 6379"
        self.on(host, f"echo {line} >>{self.conf}; systemctl start {self.flavor}-server")
        self.wait_ready()

    @contextlib.contextmanager
    def writer(self) -> Iterator[None]:
        """Write meanwhile. At the end no write is lost, there were never two masters, and no copy of a file is left."""
        tls = self.tls and {
            "tls": True,
            "ca_certs": str(self.tls.ca),
            "client_cert_file": str(self.tls.client.cert),
            "client_key_file": str(self.tls.client.key),
        }
        access = Access(redis_password=self.password, sentinel_password=SENTINEL_PASSWORD, **(tls or {}))
        sentinels = [f"{self.addresses[host]}:26379" for host in self.sentinels]
        with (
            Recorder(sentinels, "mymaster", writers=1, pause_ms=25, max_s=3000, access=access) as recorder,
            _TwoMasters(self) as watch,
        ):
            recorder.wait_for_writes()
            yield
            recorder.wait_for_writes()
            recording = recorder.finish(f"{self.addresses[self.masters()[0]]}:6379")
        copies = [
            self.on(host, f"find /etc/{self.flavor} -name '*.redis_ha_*' ! -name '*.redis_ha_note'")
            for host in self.nodes
        ]
        print(f"{recording.writes_acknowledged} writes, {recording.writes_lost} lost; two masters: {watch.seen}")
        if recording.writes_lost or recording.timed_out or watch.seen or any(copies):
            raise LabError(f"{recording.writes_lost} writes are lost; two masters: {watch.seen}; copies: {copies}")


class _TwoMasters(BackgroundThread):
    """Looks ten times a second whether two nodes are masters."""

    def __init__(self, site: ExampleSite) -> None:
        super().__init__()
        self._clients = {host: site.client(host) for host in site.nodes}
        self.seen: list[list[str]] = []

    def _is_master(self, host: str) -> bool:
        with contextlib.suppress(redis.RedisError):
            return bool(self._clients[host].role()[0] == "master")
        return False

    def work(self) -> None:
        while not self.over.wait(0.1):
            masters = list(filter(self._is_master, self._clients))
            # A move may lie between two answers.
            if len(masters) > 1 and self._is_master(masters[0]):
                self.seen.append(masters)
        for client in self._clients.values():
            client.close()
