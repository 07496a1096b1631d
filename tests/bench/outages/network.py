# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A network of one trial's own, with a firewall and host names. It needs user namespaces and iptables, but no root."""

from __future__ import annotations

import os
import pickle
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import TypeVar

from lab.errors import LabError, NotAvailableError
from lab.servers.deployment import TEMPORARY_VARIABLES

ADDRESSES = ("127.0.0.11", "127.0.0.12", "127.0.0.13")
"""Those of the three hosts. The operator and the application connect from 127.0.0.1."""
REAL_ADDRESSES = ("198.51.100.11", "198.51.100.12", "198.51.100.13")
"""The same for outages in which it matters whether an address is loopback."""
SECOND_ADDRESSES = ("198.51.100.21", "198.51.100.22", "198.51.100.23")
NAMES = ("host0.test", "host1.test", "host2.test")
_UNSHARE = ("unshare", "--map-root-user", "--net", "--mount")
_Result = TypeVar("_Result")
_own_folder: Path | None = None
"""Set only inside the namespaces, so that nothing here can change the firewall or the names of the machine."""


def require_namespaces() -> None:
    try:
        _run(*_UNSHARE, "sh", "-c", "ip link set lo up && iptables -A INPUT -j REJECT", XTABLES_LOCKFILE=os.devnull)
    except (LabError, OSError) as error:
        raise NotAvailableError(
            f"outages of the network need iproute2, iptables and user namespaces: {error}"
        ) from error


def in_own_network(call: Callable[[], _Result]) -> _Result:
    """Make a call in a new process, whose network has only loopback. That process ends with this one."""
    with tempfile.TemporaryDirectory(prefix="redis-ha-network-") as folder:
        exchange = Path(folder) / "exchange"
        exchange.write_bytes(pickle.dumps(call))
        program = f"import sys; from {__name__} import _serve; _serve(sys.argv[1])"
        words = ("setpriv", "--pdeathsig", "KILL", "--", *_UNSHARE, sys.executable, "-c", program, str(exchange))
        temporary = dict.fromkeys(TEMPORARY_VARIABLES, folder)
        _run(*words, PYTHONPATH=os.pathsep.join(sys.path), XTABLES_LOCKFILE=f"{folder}/lock", **temporary)
        result: _Result = pickle.loads(exchange.read_bytes())
    return result


def _serve(path: str) -> None:
    global _own_folder
    exchange = Path(path)
    _own_folder = exchange.parent
    _run("ip", "link", "set", "lo", "up")
    for address in (*REAL_ADDRESSES, *SECOND_ADDRESSES):
        _run("ip", "address", "add", f"{address}/32", "dev", "lo")
    resolve(NAMES)
    _run("mount", "--bind", str(_own_folder / "hosts"), "/etc/hosts")
    exchange.write_bytes(pickle.dumps(pickle.loads(exchange.read_bytes())()))


def _folder() -> Path:
    if _own_folder is None:
        raise LabError("this step needs in_own_network")
    return _own_folder


def resolve(names: Iterable[str], *more_lines: str) -> None:
    """Let only these of `NAMES` resolve. `more_lines` are added to /etc/hosts."""
    lines = ["127.0.0.1 localhost", *(f"{ADDRESSES[NAMES.index(name)]} {name}" for name in names), *more_lines]
    # The file keeps its length and is never empty, because the servers read it at any moment.
    with os.fdopen(os.open(_folder() / "hosts", os.O_WRONLY | os.O_CREAT, 0o644), "w") as file:
        file.write("\n".join(lines).ljust(200) + "\n")


def set_firewall(*rules: str) -> None:
    """Replace the rules for arriving packets."""
    _folder()
    for rule in ("-F INPUT", *(f"-A INPUT {rule}" for rule in rules)):
        _run("iptables", *rule.split())


def _run(*words: str, **variables: str) -> None:
    path = f"{os.environ.get('PATH', os.defpath)}:/usr/sbin:/sbin"
    done = subprocess.run(words, env={**os.environ, "PATH": path, **variables}, capture_output=True, check=False)
    if done.returncode:
        raise LabError(f"{words[0]} failed: {done.stderr.decode()[-2000:].strip()}")
