# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A real deployment on loopback: one or several masters with replicas, and Sentinels that watch them."""

from __future__ import annotations

import atexit
import contextlib
import os
import re
import secrets
import shutil
import tempfile
import time
import warnings
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType
from typing import TYPE_CHECKING, Any, Self, TypeVar

import redis

from lab.errors import LabError, NotAvailableError
from lab.machine_load import slowdown_factor
from lab.servers.binaries import Server, find_server
from lab.servers.ports import PortReservation
from lab.servers.process import Process, ServerLogin

FOLDER_VARIABLE = "REDIS_HA_LAB_FOLDER"
"""The environment variable that says where deployments keep their files. By default that is the folder for temporary files."""
TEMPORARY_VARIABLES = ("TMPDIR", FOLDER_VARIABLE)
"""Set all of these to keep every file of a program in one folder."""
if TYPE_CHECKING:
    from lab.servers.certificates import Certificates

_Result = TypeVar("_Result")
_POLL_S, _LATER_POLL_S = 0.05, 0.1
"""The shortest and the longest pause between two checks. The pause grows, because checks use more of the processor than waiting."""
_READY_POLL_S = 0.2
"""The pause between two checks of a whole deployment. Servers connect on timers of one second, and each check asks several of them."""
_HELLO_AGE_MS = 8000
"""The last hello of a healthy Sentinel is younger than this. It sends one every two seconds, but right after a restart it has not sent any."""
_ASK_TIMEOUT_S = 1.0


class NotReadyError(LabError):
    """The deployment is not in the wanted state yet. `Deployment.wait_for` waits as long as this is raised."""


@dataclass(frozen=True)
class ServerPlacement:
    """The process that a configuration is for. `index` counts from 0; node 0 is the master at the start."""

    master_name: str | None
    index: int
    host: str
    port: int


Lines = Sequence[str] | Callable[[ServerPlacement], Sequence[str]]
Credentials = tuple[str | None, str]


class Deployment:
    """Masters with replicas, and Sentinels. This context manager starts and ends all of them.

    `node_config` and `sentinel_config` are lines to add to the configuration of each process, or a function that returns
    them for a `ServerPlacement`. `sentinel_master_config` is added once for each master, whose name replaces `{name}`. Such lines set
    up passwords and users. The lab itself then logs in with `node_auth` and `sentinel_auth` (user or None, password).
    `host` may be `::1`, or several loopback addresses: node i of each master, and Sentinel i, is on the one at position i
    (modulo their number). In a `mixed` deployment, the nodes of the next master begin one address further on, so that
    masters and replicas share the addresses.
    """

    def __init__(
        self,
        server: Server | str | None = None,
        *,
        sentinel_server: Server | str | None = None,
        masters: Sequence[str] = ("mymaster",),
        replicas: int = 2,
        sentinels: int = 3,
        quorum: int | None = None,
        down_after_ms: int = 5000,
        failover_timeout_ms: int = 60000,
        parallel_syncs: int = 1,
        node_config: Lines = (),
        sentinel_config: Lines = (),
        sentinel_master_config: Sequence[str] = (),
        base_port: int | None = None,
        folder: Path | str | None = None,
        host: str | Sequence[str] = "127.0.0.1",
        mixed: bool = False,
        node_auth: Credentials | None = None,
        sentinel_auth: Credentials | None = None,
        tls: Certificates | None = None,
    ) -> None:
        self.server = _server(server)
        self.sentinel_server = _server(sentinel_server) if sentinel_server is not None else self.server
        self.master_names = tuple(masters)
        self.replicas_per_master = replicas
        self.quorum = sentinels // 2 + 1 if quorum is None else quorum
        self.down_after_ms = down_after_ms
        self.failover_timeout_ms = failover_timeout_ms
        self.parallel_syncs = parallel_syncs
        self.tls = tls
        self.sentinels: list[Process] = []
        self._sentinel_count = sentinels
        self._nodes: dict[str, list[Process]] = {}
        self._node_config = node_config
        self._sentinel_config = sentinel_config
        self._sentinel_master_config = tuple(sentinel_master_config)
        self._base_port = base_port
        self._hosts = (host,) if isinstance(host, str) else tuple(host)
        self._mixed = mixed
        self._node_access = _access(node_auth, tls)
        self._sentinel_access = _access(sentinel_auth, tls)
        self._own_folder = folder is None
        self._folder = None if folder is None else Path(folder).resolve()
        self._ports = PortReservation(self._hosts)
        if not self.master_names or replicas < 0 or sentinels < 0:
            raise LabError("a deployment has at least one master, and no negative number of anything")

    # Starting and ending

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.stop()

    def start(self, timeout_s: float = 30.0) -> None:
        """Start everything and wait until it is ready.

        A failed start says nothing about the collection, so it is repeated once, with a warning. That needs a fresh
        folder and fresh ports, so it is not done if the caller has chosen either.
        """
        if self._nodes:
            raise LabError("the deployment was started already")
        try:
            self._start_or_stop(timeout_s)
        except LabError as error:
            if isinstance(error, NotAvailableError) or not self._own_folder or self._base_port is not None:
                raise
            warnings.warn(f"the lab failed to start, and is started once more: {error}", RuntimeWarning, stacklevel=1)
            self._nodes, self.sentinels, self._folder = {}, [], None
            self._start_or_stop(timeout_s)

    def _start_or_stop(self, timeout_s: float) -> None:
        atexit.register(self.stop)
        try:
            self._start(timeout_s)
        except BaseException:
            self.stop()
            raise

    def stop(self) -> None:
        """End every process and remove the private folder. A second call does nothing."""
        atexit.unregister(self.stop)
        for process in self.processes:
            process.kill()
        self._ports.release()
        if self._own_folder and self._folder is not None:
            shutil.rmtree(self._folder, ignore_errors=True)

    def _start(self, timeout_s: float) -> None:
        began_s = time.monotonic()
        if self._folder is None:
            self._folder = Path(tempfile.mkdtemp(prefix="redis-ha-lab-", dir=os.environ.get(FOLDER_VARIABLE)))
        self._folder.mkdir(parents=True, exist_ok=True)
        for name in self.master_names:
            self._nodes[name] = []
            for index in range(self.replicas_per_master + 1):
                self._nodes[name].append(self._new_node(name, index))
        self._start_all([node for nodes in self._nodes.values() for node in nodes])
        # The nodes come first: a Sentinel that finds a replica out of sync looks at it again only a second later.
        self._wait_until(self._nodes_missing, began_s, timeout_s)
        self._begin_replication_streams()
        self.sentinels = self._new_sentinels()
        self._start_all(self.sentinels)
        self._wait_until(self._missing, began_s, timeout_s)
        self._tolerate_standstills()

    def _begin_replication_streams(self) -> None:
        """Move every offset away from 0, without a key. Only a deployment's first hello would do that, up to two seconds later.

        At offset 0 a node that was promoted twice looks like one that came back empty, so a test's result would depend on that hello.
        """
        for name in self.master_names:
            self.master(name).command("PUBLISH", "lab", "started")

    @staticmethod
    def _start_all(processes: Sequence[Process]) -> None:
        for process in processes:
            process.launch()
        for process in processes:
            process.wait_up()

    # Processes and their roles

    @property
    def folder(self) -> Path:
        """The folder with the configuration files and the logs."""
        if self._folder is None:
            raise LabError("the deployment was not started")
        return self._folder

    @property
    def processes(self) -> list[Process]:
        """Every node and every Sentinel."""
        return [*(node for nodes in self._nodes.values() for node in nodes), *self.sentinels]

    @property
    def addresses(self) -> list[str]:
        """`host:port` of every node and every Sentinel."""
        return [process.address for process in self.processes]

    @property
    def sentinel_addresses(self) -> list[str]:
        """`host:port` of every Sentinel."""
        return [sentinel.address for sentinel in self.sentinels]

    def nodes(self, name: str | None = None) -> list[Process]:
        """The nodes of a master, whatever their roles are now. Without a name, those of the first master."""
        return list(self._nodes[self.master_names[0] if name is None else name])

    def process(self, address: str) -> Process:
        """The process at `host:port`."""
        for process in self.processes:
            if process.address == address:
                return process
        raise LabError(f"nothing of this deployment is at {address}")

    def master(self, name: str | None = None) -> Process:
        """The node that is the master now, as the nodes themselves say. Raises NotReadyError if there is none, or more than one."""
        masters = [node for node, role in self.roles(name).items() if role == "master"]
        if len(masters) != 1:
            raise NotReadyError(f"{len(masters)} nodes of {name or self.master_names[0]} are master: {masters}")
        return masters[0]

    def replicas(self, name: str | None = None) -> list[Process]:
        """The nodes that are replicas now, as they say themselves."""
        return [node for node, role in self.roles(name).items() if role == "slave"]

    def roles(self, name: str | None = None) -> dict[Process, str | None]:
        """The role that each node reports: master, slave, or None if it does not answer."""
        return {node: answer[0] if answer else None for node, answer in self._role_answers(name).items()}

    def describe(self) -> dict[str, Any]:
        """Everything that a program needs to use the deployment, ready for JSON."""
        return {
            "server": self.server.name,
            "sentinel_server": self.sentinel_server.name,
            "folder": str(self.folder),
            "quorum": self.quorum,
            "down_after_ms": self.down_after_ms,
            "failover_timeout_ms": self.failover_timeout_ms,
            "tls": self.tls is not None,
            "masters": {
                name: [_describe(node) | {"role": role} for node, role in self.roles(name).items()]
                for name in self.master_names
            },
            "sentinels": [_describe(sentinel) for sentinel in self.sentinels],
        }

    def ask_every_second(self) -> None:
        """Make every Sentinel ask the nodes each second instead of every ten, so that it sees changes sooner. Redis before 7.0 cannot do that."""
        for sentinel in self.sentinels:
            with contextlib.suppress(redis.ResponseError):
                sentinel.command("SENTINEL", "DEBUG", "info-period", "1000")

    def _tolerate_standstills(self) -> None:
        """Let no Sentinel go into TILT before it has stood still for as long as makes a server count as down. Redis before 7.0 cannot do that.

        By default two seconds are enough. On a busy machine all of them stand still at once, and for 30 s no master can be moved.
        """
        for sentinel in self.sentinels:
            with contextlib.suppress(redis.ResponseError):
                sentinel.command("SENTINEL", "DEBUG", "tilt-trigger", str(max(2000, self.down_after_ms)))

    # Waiting

    def wait_ready(self, timeout_s: float = 30.0) -> None:
        """Wait until everything runs and replicates, every Sentinel sees all of it, and there is a quorum for a failover."""
        self._wait_until(self._missing, time.monotonic(), timeout_s)

    def wait_for(self, condition: Callable[[], _Result], timeout_s: float, what: str) -> _Result:
        """Poll a condition until it is true, and return its result. On a busy machine the time-out is longer.

        NotReadyError means not yet. So does a closed connection: whoever changes the role of a node disconnects its clients.
        """
        began_s = time.monotonic()
        while True:
            try:
                result = condition()
                seen = repr(result)
                if result:
                    return result
            except (NotReadyError, redis.ConnectionError) as error:
                seen = str(error)
            waited_s = time.monotonic() - began_s
            if waited_s > timeout_s * slowdown_factor():
                raise LabError(f"waited {timeout_s} s in vain for {what}; seen last: {seen}")
            time.sleep(_pause_s(waited_s))

    def _wait_until(self, find_missing: Callable[[], Iterator[str]], began_s: float, timeout_s: float) -> None:
        # A check ends at the first thing that is missing. Only the error needs all of them.
        while first := next(missing := find_missing(), ""):
            if time.monotonic() - began_s > timeout_s * slowdown_factor():
                logs = [
                    f"{process.name} does not run; its log ends:\n{process.log_text(15)}"
                    for process in self.processes
                    if not process.alive
                ]
                raise LabError(f"not ready after {timeout_s} s:\n" + "\n".join([first, *missing, *logs]))
            time.sleep(_READY_POLL_S)

    def _missing(self) -> Iterator[str]:
        yield from list(self._nodes_missing()) or self._sentinels_missing()

    def _nodes_missing(self) -> Iterator[str]:
        yield from (f"{process.name} does not run" for process in self.processes if not process.alive)
        for name in self.master_names:
            answers = self._role_answers(name)
            masters = [node for node, answer in answers.items() if answer and answer[0] == "master"]
            if len(masters) != 1:
                yield f"{name} has {len(masters)} masters"
                continue
            (master,) = masters
            online = len(answers[master][2])
            if online != self.replicas_per_master:
                yield f"{master.name} has {online} replicas online"
            replicas = {node: answer for node, answer in answers.items() if node is not master}
            yield from filter(None, (_replica_missing(node, answer, master) for node, answer in replicas.items()))

    def _sentinels_missing(self) -> Iterator[str]:
        for name in self.master_names:
            shown: Counter[str] = Counter()
            for sentinel in self.sentinels:
                try:
                    with sentinel.client(_ASK_TIMEOUT_S) as client:
                        address = client.sentinel_get_master_addr_by_name(name)
                        shown[_at(*address) if address else "nothing"] += 1
                        missing = self._view_missing(client, name)
                except (redis.ConnectionError, redis.TimeoutError, redis.ResponseError) as error:
                    missing = [str(error)]
                yield from (f"{sentinel.name}: {what}" for what in missing)
            if len(shown) > 1:
                yield f"the Sentinels report different masters of {name}: {dict(shown)}"
            stale = [node for node in self.nodes(name) if node.address in shown and node is not self._master_of(name)]
            yield from (f"the Sentinels report {node.address}, which is not the master of {name}" for node in stale)

    def _view_missing(self, client: redis.Redis, name: str) -> list[str]:
        master = _fields(_ask(client, "SENTINEL", "MASTER", name))
        replicas = [_fields(reply) for reply in _ask(client, "SENTINEL", "SLAVES", name)]
        others = [_fields(reply) for reply in _ask(client, "SENTINEL", "SENTINELS", name)]
        missing = []
        if master["flags"] != "master" or master["role-reported"] != "master" or not master["runid"]:
            missing.append(f"{name} is {master['flags']}, reported as {master['role-reported']}")
        if len(replicas) != self.replicas_per_master:
            missing.append(f"{name} has {len(replicas)} replicas")
        missing += [
            f"replica {replica['name']} is {replica['flags']}, its link is {replica['master-link-status']}"
            for replica in replicas
            if (replica["flags"], replica["master-link-status"]) != ("slave", "ok") or not replica["runid"]
        ]
        if len(others) != self._sentinel_count - 1:
            missing.append(f"{name} has {len(others)} other Sentinels")
        missing += [what for other in others for what in _sentinel_missing(other)]
        if not missing:
            # Without a quorum Sentinel refuses this command, and says why.
            _ask(client, "SENTINEL", "CKQUORUM", name)
        return missing

    def _master_of(self, name: str) -> Process | None:
        try:
            return self.master(name)
        except NotReadyError:
            return None

    def _role_answers(self, name: str | None) -> dict[Process, Any]:
        answers: dict[Process, Any] = {}
        for node in self.nodes(name):
            answers[node] = None
            if node.alive and not node.paused:
                with contextlib.suppress(redis.ConnectionError, redis.TimeoutError):
                    answers[node] = node.command("ROLE", timeout_s=_ASK_TIMEOUT_S)
        return answers

    # Configuration

    def _new_place(self, name: str | None, index: int, offset: int) -> ServerPlacement:
        shift = self.master_names.index(name) if self._mixed and name is not None else 0
        host = self._hosts[(index + shift) % len(self._hosts)]
        return ServerPlacement(
            name, index, host, self._ports.take(None if self._base_port is None else self._base_port + offset)
        )

    def _new_node(self, name: str, index: int) -> Process:
        position = self.master_names.index(name) * (self.replicas_per_master + 1) + index
        place = self._new_place(name, index, position)
        label = f"{_file_name(name)}-{index}"
        lines = [
            *self._common_config(place, label, self.server),
            'save ""',
            "appendonly no",
            "repl-diskless-sync no",
            "repl-diskless-sync-delay 0",
            "repl-backlog-size 64mb",
        ]
        if index > 0:
            first = self._nodes[name][0]
            lines.append(f"replicaof {first.host} {first.port}")
        if _is_modern(self.server):
            lines.append("enable-debug-command local")
        lines += _lines(self._node_config, place)
        return Process(self.server, "node", label, place.host, place.port, self.folder, _text(lines), self._node_access)

    def _new_sentinels(self) -> list[Process]:
        # Each Sentinel is told of the others, as its own configuration file tells it after a restart. So nobody waits for hellos.
        first_offset = len(self.master_names) * (self.replicas_per_master + 1)
        places = [self._new_place(None, index, first_offset + index) for index in range(self._sentinel_count)]
        identities = {place: secrets.token_hex(20) for place in places}
        sentinels = []
        for place, identity in identities.items():
            label = f"sentinel-{place.index}"
            lines = [*self._common_config(place, label, self.sentinel_server), f"sentinel myid {identity}"]
            lines += _lines(self._sentinel_config, place)
            for name in self.master_names:
                master = self._nodes[name][0]
                lines += [
                    f"sentinel monitor {name} {master.host} {master.port} {self.quorum}",
                    f"sentinel down-after-milliseconds {name} {self.down_after_ms}",
                    f"sentinel failover-timeout {name} {self.failover_timeout_ms}",
                    f"sentinel parallel-syncs {name} {self.parallel_syncs}",
                    *(line.replace("{name}", name) for line in self._sentinel_master_config),
                    *(
                        f"sentinel known-sentinel {name} {other.host} {other.port} {their_identity}"
                        for other, their_identity in identities.items()
                        if other != place
                    ),
                ]
            sentinels.append(
                Process(
                    self.sentinel_server,
                    "sentinel",
                    label,
                    place.host,
                    place.port,
                    self.folder,
                    _text(lines),
                    self._sentinel_access,
                )
            )
        return sentinels

    def _common_config(self, place: ServerPlacement, label: str, server: Server) -> list[str]:
        data = self.folder / f"{label}.data"
        data.mkdir(exist_ok=True)
        listen = self.tls.server_config(place.port) if self.tls else [f"port {place.port}"]
        # Masters and Sentinels take the source address of a connection for the address of the server.
        source = [f"bind-source-addr {place.host}"] if _is_modern(server) else []
        return [f"bind {place.host}", *source, *listen, "protected-mode no", f"dir {data}", "daemonize no"]


def _replica_missing(node: Process, answer: Any, master: Process) -> str:
    """Return what is wrong with a replica, or an empty text if it follows the master."""
    if not answer:
        return f"{node.name} does not answer"
    if answer[3] != "connected":
        return f"the link of {node.name} to its master is {answer[3]}"
    return "" if int(answer[2]) == master.port else f"{node.name} follows {answer[1]}:{answer[2]}, not {master.address}"


def _sentinel_missing(other: Mapping[str, str]) -> list[str]:
    """List what is wrong with another Sentinel, from the point of view of one Sentinel."""
    missing = []
    # After a failover Valkey 9.1 still shows that the other Sentinels once took the old master for down.
    if set(other["flags"].split(",")) - {"sentinel", "master_down"}:
        missing.append(f"Sentinel {other['name']} is {other['flags']}")
    if int(other["last-hello-message"]) > _HELLO_AGE_MS:
        missing.append(f"Sentinel {other['name']} has sent no hello for {other['last-hello-message']} ms")
    return missing


def _pause_s(waited_s: float) -> float:
    return min(_LATER_POLL_S, max(_POLL_S, waited_s / 10))


def _at(host: str, port: int) -> str:
    """Return an address in the form of `Process.address`."""
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def _server(server: Server | str | None) -> Server:
    return server if isinstance(server, Server) else find_server(server)


def _is_modern(server: Server) -> bool:
    return server.family == "valkey" or server.version >= (7, 0, 0)


def _access(credentials: Credentials | None, tls: Certificates | None) -> ServerLogin:
    user, password = credentials or (None, None)
    return ServerLogin(user, password, tls)


def _ask(client: Any, *command: str) -> Any:
    return client.execute_command(*command)


def _lines(lines: Lines, place: ServerPlacement) -> Sequence[str]:
    return lines(place) if callable(lines) else lines


def _text(lines: Sequence[str]) -> str:
    return "\n".join(lines) + "\n"


def _file_name(name: str) -> str:
    return re.sub(r"[^\w.-]", "_", name)


def _fields(reply: Any) -> dict[str, str]:
    """Return Sentinel's flat list of names and values as a dictionary. Some versions of redis-py have made one already."""
    if isinstance(reply, dict):
        return {str(key): str(value) for key, value in reply.items()}
    return dict(zip(reply[::2], reply[1::2], strict=True))


def _describe(process: Process) -> dict[str, Any]:
    return {"name": process.name, "address": process.address, "pid": process.pid, "log": str(process.log_path)}
