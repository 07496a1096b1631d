# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A private network with real hosts, and the SSH login to them.

Each network has a number, which gives it its addresses, its cgroup and its folder. A lock on that number keeps all
other processes of this machine away. The kernel releases the lock when its owner dies, so whatever has a number
without a lock is a leftover.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import IO, Self

from lab.errors import LabError, NotAvailableError
from lab.hosts.cgroups import kill_cgroup, lab_cgroup
from lab.hosts.commands import run
from lab.hosts.host import Host
from lab.hosts.image import REDIS_ON_DEBIAN_12, USER, Image, ensure_image

_FOLDER = Path("/run/redis-ha-lab-hosts")
_PREFIX = "198.19"
_NUMBERS = range(224, 256)
"""The third parts of the addresses. This is the end of RFC 2544's range for tests; the scenarios take its beginning."""
_FIRST_HOST = 11
_PACKAGES = {"ip": "iproute2", "ssh": "openssh-client", "unshare": "util-linux"}
_SWITCH = """
echo $$ >"$0/cgroup.procs"
exec unshare --net sh -ec 'ip link add switch up type bridge; echo ready; exec sleep infinity'
"""
"""The bridge has a network namespace of its own. There, this machine's firewall does not drop what the hosts send each other."""


class Network:
    """A bridge that joins some hosts and this machine. The hosts have no route to anywhere else.

    Attributes:
        hosts: The hosts, in the order of their addresses.
        folder: Holds the files of the login. It is removed in the end.
    """

    def __init__(self, image: Image = REDIS_ON_DEBIAN_12) -> None:
        self._wanted_image = image
        self.hosts: list[Host] = []

    def __enter__(self) -> Self:
        _require_tools()
        self._cgroups = lab_cgroup()
        self._image = ensure_image(self._wanted_image)
        _FOLDER.mkdir(0o700, exist_ok=True)
        _remove_leftovers(self._cgroups)
        with contextlib.ExitStack() as undo:
            self._number, lock = _claim_number()
            undo.enter_context(lock)
            # Its last owner may have died just now.
            _remove(self._cgroups, self._number)
            undo.callback(_remove, self._cgroups, self._number)
            self.folder = _FOLDER / str(self._number)
            self.folder.mkdir()
            self._make_login()
            self._switch_pid = undo.enter_context(self._switch())
            self._undo = undo.pop_all()
        return self

    def __exit__(self, *_error: object) -> None:
        with self._undo:
            for host in self.hosts:
                host.power_off()

    @property
    def own_address(self) -> str:
        """The address of this machine in the network."""
        return self._address(1)

    @property
    def key(self) -> Path:
        """The private key of the login user."""
        return self.folder / "key"

    @property
    def ssh_config(self) -> Path:
        """A file for `ssh -F`, which knows the hosts' key. It names neither the user nor the user's key."""
        return self.folder / "ssh_config"

    @property
    def control_sockets(self) -> Path:
        """The folder for SSH's control sockets. Their connections are ended with the network."""
        return self.folder / "ssh"

    def boot(self, *names: str) -> list[Host]:
        """Boot further hosts, all at once. Return them when the user can log in."""
        new = []
        for name in names:
            place = f"host-{len(self.hosts)}"
            address = self._address(_FIRST_HOST + len(self.hosts))
            host = Host(name, address, self._cgroups / str(self._number) / place, self.folder / place)
            self.hosts.append(host)
            new.append(host)
            host.power_on(self._image, self._switch_pid)
        for host in new:
            host.wait_until_booted()
            host.write(f"/home/{USER}/.ssh/authorized_keys", self.key.with_suffix(".pub").read_text(), owner=USER)
        return new

    def _address(self, last_part: int) -> str:
        return f"{_PREFIX}.{self._number}.{last_part}"

    def _make_login(self) -> None:
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "lab", "-f", self.key)
        known_hosts = self.folder / "known_hosts"
        known_hosts.write_text("* " + (self._image / "etc/ssh/ssh_host_ed25519_key.pub").read_text())
        self.ssh_config.write_text(f"UserKnownHostsFile {known_hosts}\nIdentitiesOnly yes\n")
        self.control_sockets.mkdir()

    @contextlib.contextmanager
    def _switch(self) -> Iterator[int]:
        """Make the bridge, and plug this machine in. Yield the PID of the process that keeps the bridge."""
        cgroup = self._cgroups / str(self._number) / "switch"
        cgroup.mkdir(parents=True)
        with subprocess.Popen(
            ["sh", "-ec", _SWITCH, cgroup],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        ) as switch:
            try:
                assert switch.stdout is not None
                if (answer := switch.stdout.readline().strip()) != "ready":
                    raise NotAvailableError(f"the tests on real hosts need namespaces and a bridge: {answer}")
                link, pid = _link(self._number), str(switch.pid)
                run("ip", "link", "add", link, "type", "veth", "peer", "name", "uplink", "netns", pid)
                run("nsenter", "--target", pid, "--net", "ip", "link", "set", "uplink", "master", "switch", "up")
                run("ip", "address", "add", f"{self.own_address}/24", "dev", link)
                run("ip", "link", "set", link, "up")
                yield switch.pid
            finally:
                switch.kill()


def _require_tools() -> None:
    if os.geteuid() != 0:
        raise NotAvailableError("the tests on real hosts need root")
    if missing := [package for program, package in _PACKAGES.items() if not shutil.which(program)]:
        raise NotAvailableError(f"the tests on real hosts need more tools: sudo apt-get install {' '.join(missing)}")


def _link(number: int) -> str:
    return f"redis-ha-{number}"


def _try_lock(number: int) -> IO[str] | None:
    lock = (_FOLDER / f"{number}.lock").open("w")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        lock.close()
        return None
    return lock


def _claim_number() -> tuple[int, IO[str]]:
    for number in _NUMBERS:
        if not _is_routed(number) and (lock := _try_lock(number)):
            return number, lock
    raise LabError(f"no network from {_PREFIX}.{_NUMBERS[0]}.0 on is free: see `ip route`")


def _is_routed(number: int) -> bool:
    """Whether this machine already has a use for some of the network's addresses."""
    subnet = f"{_PREFIX}.{number}.0/24"
    routes = run("ip", "route", "show", "match", subnet) + run("ip", "route", "show", "root", subnet)
    # A VPN may cover the default route with two halves.
    return any(not route.startswith(("default", "128.0.0.0/1 ")) for route in routes.splitlines())


def _remove_leftovers(cgroups: Path) -> None:
    for number in {int(path.name) for path in (*_FOLDER.iterdir(), *cgroups.iterdir()) if path.name.isdecimal()}:
        if lock := _try_lock(number):
            with lock:
                _remove(cgroups, number)


def _remove(cgroups: Path, number: int) -> None:
    """Remove all that a network may have. The caller holds its lock. Mounts and bridge vanish with the processes."""
    folder = _FOLDER / str(number)
    for socket in filter(Path.is_socket, list(folder.glob("ssh/*"))):
        run("ssh", "-F", "none", "-S", socket, "-O", "exit", "any", check=False)
    kill_cgroup(cgroups / str(number))
    # The kernel removes it too, but only a while later.
    run("ip", "link", "delete", _link(number), check=False)
    if folder.exists():
        shutil.rmtree(folder)
