# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""One real host, as the lab sees it from outside. `host.sh` makes it."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

from lab.errors import LabError
from lab.hosts.cgroups import kill_cgroup
from lab.hosts.commands import TIMEOUT_S, run, wait_until

_SCRIPT = Path(__file__).with_name("host.sh")


class Host:
    """A Debian host with systemd. `Network.boot` makes it. The lab's commands bypass SSH, so a test may break the login.

    Attributes:
        name: Its host name.
        address: Its IPv4 address.
        cgroup: The cgroup that the host sees as its root. Each boot makes it anew.
    """

    def __init__(self, name: str, address: str, cgroup: Path, folder: Path) -> None:
        self.name = name
        self.address = address
        self.cgroup = cgroup / "system"
        self._whole_cgroup = cgroup
        self._folder = folder
        self._power: subprocess.Popen[bytes] | None = None

    def __repr__(self) -> str:
        return f"Host({self.name}, {self.address})"

    def power_on(self, image: Path, switch_pid: int) -> None:
        """Begin to boot."""
        self._folder.mkdir()
        words = (self._whole_cgroup, self._folder, image, self.name, self.address, str(switch_pid))
        with (self._folder / "log").open("w") as log:
            self._power = subprocess.Popen(
                [_SCRIPT, "power-on", *words], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
            )

    def wait_until_booted(self, earlier_boot_id: str = "") -> None:
        """Wait until systemd has started all that is enabled, in another boot than the given one.

        Raises:
            LabError: The host is off, or the time is up.
        """

        def has_booted() -> bool:
            if self._power is None or self._power.poll() is not None:
                raise LabError(f"{self.name} is off: {(self._folder / 'log').read_text()}")
            answer = self.run("cat /proc/sys/kernel/random/boot_id; systemctl is-system-running --wait", check=False)
            return answer.endswith(("running", "degraded")) and answer.split()[0] != earlier_boot_id

        wait_until(has_booted, f"{self.name} to boot")

    def run(self, script: str, *, stdin: str = "", check: bool = True, timeout_s: float = TIMEOUT_S) -> str:
        """Run a shell script as root. Return its standard output, without the white space around it.

        Raises:
            LabError: It did not end in time, or it failed and `check` is set.
        """
        return run(*self._enter, "sh", "-ec", script, stdin=stdin, check=check, timeout_s=timeout_s).strip()

    def read(self, path: str) -> str:
        """Return the text of a file."""
        return run(*self._enter, "cat", path)

    def write(self, path: str, text: str, *, owner: str | None = None, mode: int | None = None) -> None:
        """Write a file, and make its folder. A file that exists keeps its owner and mode, unless they are given."""
        quoted = shlex.quote(path)
        steps = [f"mkdir -p {shlex.quote(str(Path(path).parent))}", f"cat >{quoted}"]
        if owner is not None:
            steps.append(f"chown {owner}: {quoted}")
        if mode is not None:
            steps.append(f"chmod {mode:o} {quoted}")
        self.run("; ".join(steps), stdin=text)

    def upload(self, file: Path, path: str) -> None:
        """Copy a file of this machine to the host. It need not be text."""
        with file.open("rb") as source:
            subprocess.run([*self._enter, "install", "-Dm644", "/dev/stdin", path], stdin=source, check=True)

    def boot_id(self) -> str:
        """Return the identifier of this boot."""
        return self.run("cat /proc/sys/kernel/random/boot_id")

    def reboot(self) -> None:
        """Let the host reboot itself, and wait until it is back."""
        earlier = self.boot_id()
        # The shutdown may end the command before it has returned.
        self.run("reboot", check=False)
        self.wait_until_booted(earlier)

    def power_off(self) -> None:
        """End all processes at once, as a power cut does. The host's files are gone, so it cannot boot again."""
        if self._power is not None:
            # It may not have joined its cgroup yet.
            self._power.kill()
            self._power.wait()
        kill_cgroup(self._whole_cgroup)

    @property
    def shell_command(self) -> str:
        """The command with which root on this machine gets a root shell on the host."""
        return shlex.join(self._enter)

    @property
    def _enter(self) -> tuple[str, ...]:
        return (str(_SCRIPT), "enter", str(self._whole_cgroup))
