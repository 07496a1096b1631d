# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab keeps its promises: a deployment that is ready works, a test can stop one process alone, and nothing is left behind."""

from __future__ import annotations

import json
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from lab import Deployment, LabError, NotReadyError, Process, find_server
from lab.servers.certificates import make_certificates
from lab.servers.ports import PortReservation, free_port_range


def runs(pid: int) -> bool:
    """Whether a process still runs. A zombie, which nobody has reaped yet, does not run."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except FileNotFoundError:
        return False


def none_runs(pids: list[int]) -> Callable[[], bool]:
    return lambda: not any(map(runs, pids))


def pids_of(deployment: Deployment) -> list[int]:
    return [process.pid for process in deployment.processes]


@pytest.fixture(scope="module")
def shared() -> Iterator[Deployment]:
    """A deployment for tests that stop no server and move no master."""
    with Deployment() as deployment:
        yield deployment


def test_new_deployment_has_nonzero_replication_offset_and_no_keys() -> None:
    with Deployment() as deployment, deployment.master().client() as client:
        assert client.info("replication")["master_repl_offset"] > 0
        assert client.dbsize() == 0


def test_describe_lists_every_node_and_sentinel(shared: Deployment) -> None:
    description = json.loads(json.dumps(shared.describe()))
    assert [node["address"] for node in description["masters"]["mymaster"]] == [node.address for node in shared.nodes()]
    assert sorted(node["role"] for node in description["masters"]["mymaster"]) == ["master", "slave", "slave"]
    assert [sentinel["address"] for sentinel in description["sentinels"]] == shared.sentinel_addresses
    assert shared.process(shared.sentinel_addresses[0]) is shared.sentinels[0]


def test_killing_pausing_or_restarting_one_process_leaves_others_running() -> None:
    with Deployment() as deployment:
        master, replica, sentinel = deployment.master(), deployment.replicas()[0], deployment.sentinels[0]
        others = [process for process in deployment.processes if process not in (replica, sentinel)]
        before = {process: process.pid for process in deployment.processes}

        sentinel.kill()
        assert not runs(before[sentinel])

        replica.pause()
        assert replica.paused
        assert replica.alive
        with pytest.raises(redis.TimeoutError):
            replica.command("PING", timeout_s=0.2)
        assert deployment.replicas() == [node for node in deployment.nodes() if node not in (master, replica)]
        replica.resume()
        assert replica.command("PING")

        replica.restart()
        sentinel.restart()
        assert replica.pid != before[replica]
        assert sentinel.pid != before[sentinel]
        assert all(process.alive and process.pid == before[process] for process in others)
        deployment.wait_ready()
        assert deployment.master() is master


def test_master_lookup_error_distinguishes_no_master_from_split_brain() -> None:
    with Deployment(sentinels=0) as deployment:
        deployment.replicas()[0].command("REPLICAOF", "NO", "ONE")
        with pytest.raises(NotReadyError, match="2 nodes of mymaster are master"):
            deployment.master()
        for node in deployment.nodes():
            node.command("REPLICAOF", "127.0.0.1", "1")
        with pytest.raises(NotReadyError, match="0 nodes of mymaster are master"):
            deployment.master()


def test_base_port_assigns_consecutive_ports_and_refuses_busy_ones() -> None:
    with free_port_range() as base_port, Deployment(base_port=base_port) as deployment:
        assert [process.port for process in deployment.processes] == list(range(base_port, base_port + 6))
        with pytest.raises(LabError, match=f"port {base_port} is in use"):
            Deployment(base_port=base_port).start()


def test_reserved_port_ranges_lie_below_ephemeral_ports() -> None:
    """The two ports of a node in a cluster are 10,000 apart."""
    lowest = int(Path("/proc/sys/net/ipv4/ip_local_port_range").read_text().split()[0])
    with PortReservation() as ports:
        assert all(ports.take_row(2, 10_000) + 10_000 < lowest for _turn in range(50))


def test_port_stays_reserved_after_range_reservation_collides_with_it(monkeypatch: pytest.MonkeyPatch) -> None:
    with PortReservation() as ports, PortReservation() as others:
        reserved = ports.take()
        monkeypatch.setattr("random.randrange", lambda _count: reserved - 10_000)
        ports.take_row(2)
        with pytest.raises(LabError, match="is in use"):
            others.take(reserved)


def test_a_reserved_port_is_refused_to_another_process() -> None:
    with PortReservation() as ports:
        port = ports.take()
        question = f"from lab.servers.ports import PortReservation; PortReservation().take({port})"
        refused = subprocess.run([sys.executable, "-c", question], capture_output=True, text=True, check=False)
        assert f"port {port} is in use" in refused.stderr
    subprocess.run([sys.executable, "-c", question], check=True)


def test_port_with_listener_cannot_be_reserved() -> None:
    with (
        socket.create_server(("127.0.0.1", 0)) as listener,
        PortReservation() as ports,
        pytest.raises(LabError, match="is in use"),
    ):
        ports.take(listener.getsockname()[1])


# Nothing is left behind


def test_stop_ends_all_processes_removes_folder_and_is_idempotent() -> None:
    deployment = Deployment()
    deployment.start()
    pids, folder = pids_of(deployment), deployment.folder
    deployment.sentinels[0].pause()
    assert all(map(runs, pids))
    deployment.stop()
    assert not any(map(runs, pids))
    assert not folder.exists()
    deployment.stop()


def test_caller_supplied_folder_is_kept_after_stop(tmp_path: Path) -> None:
    with Deployment(folder=tmp_path / "lab", replicas=0, sentinels=0) as deployment:
        log = deployment.master().log_path
    assert log.parent == tmp_path / "lab"
    assert log.exists()


def test_exception_in_with_block_stops_all_servers() -> None:
    deployment = Deployment()

    def use() -> None:
        with deployment:
            raise ZeroDivisionError

    with pytest.raises(ZeroDivisionError):
        use()
    assert len(pids_of(deployment)) == 6
    assert not any(map(runs, pids_of(deployment)))


def test_a_server_that_does_not_start_is_reported_with_its_log() -> None:
    deployment = Deployment(node_config=["no-such-directive yes"])
    with pytest.warns(RuntimeWarning, match="failed to start"), pytest.raises(LabError, match="no-such-directive"):
        deployment.start()
    assert not any(process.alive for process in deployment.processes)
    assert not deployment.folder.exists()


def test_failed_start_is_repeated_once_with_a_warning() -> None:
    bad_lines = iter([["no-such-directive yes"]])
    with (
        pytest.warns(RuntimeWarning, match="(?s)the lab failed to start.*no-such-directive"),
        Deployment(node_config=lambda _slot: next(bad_lines, [])) as deployment,
    ):
        assert [process.alive for process in deployment.processes] == [True] * 6


def test_wait_timeout_error_names_unmet_condition() -> None:
    with Deployment() as deployment:
        replica, sentinel = deployment.replicas()[0], deployment.sentinels[0]
        replica.stop()
        with pytest.raises(LabError) as failure:
            deployment.wait_ready(0.1)
        assert f"{replica.name} does not run" in str(failure.value)
        assert "ready to exit" in str(failure.value)
        replica.start()
        deployment.wait_ready()
        sentinel.command("SENTINEL", "REMOVE", "mymaster")
        with pytest.raises(LabError, match=f"{sentinel.name}: .*No such master"):
            deployment.wait_ready(0.1)
        with pytest.raises(LabError, match=r"waited 0\.1 s in vain for rain; seen last: False"):
            deployment.wait_for(lambda: False, 0.1, "rain")


def test_servers_outlive_the_thread_that_started_them() -> None:
    deployment = Deployment()
    thread = threading.Thread(target=deployment.start)
    thread.start()
    thread.join()
    try:
        deployment.wait_ready(5)
        pids = pids_of(deployment)
    finally:
        deployment.stop()
    assert not any(map(runs, pids))


def _heed_ctrl_c() -> None:
    """Let SIGINT end this process. A shell starts background jobs with SIGINT ignored, and their children inherit that."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)


@contextmanager
def command_line(*arguments: str) -> Iterator[tuple[subprocess.Popen[str], dict[str, Any]]]:
    """Run `python -m lab up`. Yields the process, and the description that it prints when the deployment is ready."""
    command = [sys.executable, "-m", "lab", "up", "--json", *arguments]
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, preexec_fn=_heed_ctrl_c
    ) as process:
        try:
            assert process.stdout
            assert process.stderr
            line = process.stdout.readline()
            assert line, process.stderr.read()
            description = json.loads(line)
            yield process, description
            # A lab that was killed has not removed its folder.
            shutil.rmtree(description["folder"], ignore_errors=True)
        finally:
            process.kill()


def described_pids(description: dict[str, Any]) -> list[int]:
    nodes = [node for nodes in description["masters"].values() for node in nodes]
    return [process["pid"] for process in nodes + description["sentinels"]]


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_lab_up_runs_until_signalled_then_cleans_up(number: signal.Signals) -> None:
    with command_line("--masters", "2", "--replicas", "1") as (process, description):
        pids = described_pids(description)
        assert len(pids) == 7
        assert all(map(runs, pids))
        process.send_signal(number)
        assert process.wait(60) == 0
        assert not any(map(runs, pids))
        assert not Path(description["folder"]).exists()


def test_killing_lab_process_stops_only_its_own_servers(tmp_path: Path) -> None:
    with Deployment(replicas=0, sentinels=0, folder=tmp_path) as unharmed:
        with command_line() as (process, description):
            pids = described_pids(description)
            assert all(map(runs, pids))
            process.kill()
            process.wait(60)
            unharmed.wait_for(none_runs(pids), 10, "the end of the servers")
        assert unharmed.master().command("PING")


def test_lab_up_reports_unknown_server_version() -> None:
    command = [sys.executable, "-m", "lab", "up", "--server", "redis-1.0"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert done.stderr.startswith("lab: no server 'redis-1.0' is known; known are redis-6.0")


# Passwords and TLS


def test_a_wrong_password_of_the_lab_is_reported() -> None:
    with pytest.raises(LabError, match="cannot log in to mymaster-0"):
        Deployment(node_config=["requirepass right"], node_auth=(None, "wrong")).start()


def test_tls_deployment_rejects_plaintext_and_clients_without_certificate(tmp_path: Path) -> None:
    certificates = make_certificates(tmp_path)
    with Deployment("redis-7.0", tls=certificates) as deployment:
        for process in deployment.processes:
            with client_of(process) as plain, pytest.raises(redis.ConnectionError):
                plain.ping()
            without_certificate = certificates.client_options() | {"ssl_certfile": None, "ssl_keyfile": None}
            # The server refuses a client without a certificate only after the client has finished its part of the handshake.
            with client_of(process, without_certificate) as anonymous, pytest.raises((redis.ConnectionError, OSError)):
                anonymous.ping()


def client_of(process: Process, tls: dict[str, Any] | None = None) -> redis.Redis:
    """A client that does not log in, and sends no command twice."""
    return redis.Redis(host=process.host, port=process.port, protocol=2, retry=Retry(NoBackoff(), 0), **(tls or {}))


@pytest.mark.parametrize(
    ("shown", "reason"),
    [("server", None), ("expired", "certificate has expired"), ("wrong_name", "IP address mismatch")],
)
def test_generated_certificates_pass_or_fail_verification_as_intended(
    tmp_path: Path, shown: str, reason: str | None
) -> None:
    certificates = make_certificates(tmp_path)
    pair = getattr(certificates, shown)
    server_side = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    server_side.load_cert_chain(pair.cert, pair.key)
    assert _handshake(ssl.create_default_context(cafile=certificates.ca), server_side) == reason
    assert _handshake(ssl.create_default_context(cafile=certificates.other_ca), server_side) is not None


def _handshake(client_side: ssl.SSLContext, server_side: ssl.SSLContext) -> str | None:
    """Do a TLS handshake in memory. Returns why the client refuses the server, or None if it accepts it."""
    to_client, to_server = ssl.MemoryBIO(), ssl.MemoryBIO()
    client = client_side.wrap_bio(to_client, to_server, server_hostname="127.0.0.1")
    server = server_side.wrap_bio(to_server, to_client, server_side=True)
    for _look in range(3):
        for end in (client, server):
            try:
                end.do_handshake()
            except ssl.SSLWantReadError:
                continue
            except ssl.SSLCertVerificationError as error:
                return next(
                    (word for word in ("certificate has expired", "IP address mismatch") if word in str(error)),
                    str(error),
                )
    assert client.version()
    return None


# Servers


def test_a_server_is_found_by_name_and_by_path() -> None:
    installed = find_server("redis-6.2")
    assert (installed.name, installed.family, installed.version) == ("redis-6.2.5", "redis", (6, 2, 5))
    by_path = find_server(installed.argv[-1])
    assert by_path == installed
    assert find_server("redis-6") == find_server("redis-6.0")


@pytest.mark.parametrize(
    ("spec", "reason"),
    [
        ("redis-4.0", "no server 'redis-4.0' is known"),
        ("/bin/true", "no Redis or Valkey server"),
        ("/no/such", "not a file"),
    ],
)
def test_find_server_rejects_unknown_version_or_invalid_binary(spec: str, reason: str) -> None:
    with pytest.raises(LabError, match=reason):
        find_server(spec)


def test_two_processes_may_install_the_same_server_at_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("REDIS_HA_LAB_CACHE", str(tmp_path))
    command = [sys.executable, "-m", "lab", "servers", "redis-6.2"]
    with (
        subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as first,
        subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as second,
    ):
        answers = [process.communicate(timeout=100)[0] for process in (first, second)]
    assert [first.returncode, second.returncode] == [0, 0]
    assert answers[0] == answers[1]
    assert answers[0].split() == ["redis-6.2.5", str(tmp_path / "redis-6.2/bin/redis-server")]
    assert sorted(path.name for path in tmp_path.iterdir()) == [".redis-6.2.lock", "redis-6.2"]
