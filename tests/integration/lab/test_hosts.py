# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The real hosts of the lab: they keep away from this machine and from each other, and the oracle tells the truth."""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab.errors import LabError, NotAvailableError
from lab.hosts.cgroups import processes_in
from lab.hosts.commands import run, wait_until
from lab.hosts.host import Host
from lab.hosts.layouts import DEBIAN, INSTANCES, OWN_UNITS, SUPERVISOR
from lab.hosts.network import Network
from lab.hosts.site import Site

CAPABILITY_BITS = {"CAP_SYS_MODULE": 16, "CAP_SYS_BOOT": 22, "CAP_SYS_TIME": 25}
UPGRADE = "DEBIAN_FRONTEND=noninteractive apt-get --yes --option Dpkg::Options::=--force-confold upgrade"


@pytest.fixture(scope="module")
def host() -> Iterator[Host]:
    with Network() as network:
        yield network.boot("one")[0]


@contextlib.contextmanager
def hosts_up() -> Iterator[tuple[subprocess.Popen[str], str]]:
    """Run `python -m lab.hosts up 1`. Yield the process and what it has printed."""
    with subprocess.Popen([sys.executable, "-m", "lab.hosts", "up", "1"], stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout is not None
            printed = ""
            for line in process.stdout:
                printed += line
                if "Ctrl-C" in line:
                    break
            yield process, printed
        finally:
            process.terminate()


def shell_of(printed: str) -> list[str]:
    return re.findall(r"root shell: (.*)", printed)[0].split()


def test_host_boots_without_a_failed_unit_and_has_no_way_out(host):
    assert host.run("systemctl is-system-running") == "running"
    assert host.run("systemctl is-enabled supervisor", check=False) == "disabled"
    assert "default" not in host.run("ip route")
    assert set(re.findall(r"^'(\w+):", host.run("apt-get --print-uris update"), re.MULTILINE)) == {"file"}


@pytest.mark.parametrize("process", ["1", "self"])
def test_host_lacks_the_capabilities_that_reach_this_machine(host, process):
    bounding_set = int(host.run(f"grep CapBnd /proc/{process}/status").split()[1], 16)

    assert [name for name, bit in CAPABILITY_BITS.items() if bounding_set >> bit & 1] == []


def test_host_has_read_only_kernel_settings_and_no_disk_of_this_machine(host):
    for path in ("/sys", "/proc/sys"):
        assert host.run(f"findmnt --noheadings --output OPTIONS {path}").startswith("ro,")
    assert host.run("find /dev -type b") == ""


def test_reboot_changes_boot_id_and_uptime_and_keeps_only_the_disk(host):
    host.write("/etc/kept", "text\n", owner="redis", mode=0o600)
    host.write("/run/gone", "")
    earlier, began_s = host.boot_id(), time.monotonic()

    host.reboot()

    assert host.boot_id() != earlier
    # The uptime begins within its first second.
    assert float(host.read("/proc/uptime").split()[0]) < time.monotonic() - began_s + 1
    assert host.read("/etc/kept") == "text\n"
    assert host.run("stat --format '%U %a' /etc/kept") == "redis 600"
    with pytest.raises(LabError, match="No such file"):
        host.read("/run/gone")


def test_host_that_powers_itself_off_stays_off():
    with Network() as network:
        (host,) = network.boot("one")
        earlier = host.boot_id()
        host.run("poweroff", check=False)

        with pytest.raises(LabError, match="one is off"):
            host.wait_until_booted(earlier)


def test_printed_commands_log_in_beside_another_network_and_sigterm_ends_the_hosts(host):
    with hosts_up() as (process, printed):
        shell = shell_of(printed)
        ssh = re.findall(r"  (ssh .*)", printed)[0].split()
        assert run(*shell, stdin="whoami; hostname").split() == ["root", "redis-1"]
        assert run(*ssh, "whoami; sudo whoami").split() == ["deploy", "root"]
        assert host.address not in printed
        pids = processes_in(Path(shell[-1]))

    assert process.returncode == 0
    wait_until(lambda: not any(Path(f"/proc/{pid}").exists() for pid in pids), "the host's processes to vanish")
    assert host.run("hostname") == "one"


@pytest.mark.usefixtures("host")
def test_hosts_of_a_killed_process_are_removed_at_the_next_start():
    with hosts_up() as (process, printed):
        pids = processes_in(Path(shell_of(printed)[-1]))
        process.kill()

    with Network():
        assert pids
        wait_until(lambda: not any(Path(f"/proc/{pid}").exists() for pid in pids), "the leftovers to vanish")


def test_without_root_the_hosts_are_not_available(monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 1000)

    with pytest.raises(NotAvailableError, match="need root"), Network():
        pass


@pytest.mark.parametrize(
    ("layout", "units", "restarted"),
    [
        (DEBIAN, {6379: "redis-server", 26379: "redis-sentinel"}, {6379, 26379}),
        (INSTANCES, {6380: "redis-server@cache", 6381: "redis-server@queue", 26379: "redis-sentinel"}, {26379}),
        (OWN_UNITS, {6379: "store", 26379: "store-watch"}, set()),
        (SUPERVISOR, {6379: "supervisor", 26379: "redis-sentinel"}, {26379}),
    ],
    ids=["debian", "instances", "own_units", "supervisor"],
)
def test_oracle_tells_which_servers_the_packages_have_restarted(workspace, layout, units, restarted):
    with Site(workspace, layout, password="secret") as site:
        before = site.processes()
        site.b.run(UPGRADE)
        after = site.processes()

    assert {server: process.unit for server, process in after.items()} == {
        (host.name, port): f"{unit}.service" for host in site.hosts for port, unit in units.items()
    }
    for (name, port), process in after.items():
        is_upgraded = name == site.b.name
        is_new = is_upgraded and port in restarted
        assert (process.started_s > before[name, port].started_s) is is_new
        assert process.starts == (2 if is_new else 1)
        assert process.runs_deleted_program is (is_upgraded and not is_new)


def test_write_load_counts_the_writes_that_a_master_has_lost(workspace):
    with Site(workspace) as site, site.write_load() as load:
        site.command(site.a, 6379, "FLUSHALL")

    assert 0 < load.lost < load.recordings["mymaster"].writes_acknowledged
