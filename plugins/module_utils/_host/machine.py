# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files and commands of the host on which the module ask_host runs. Only dumps.py has I/O of its own.

The package must run on Python 3.6, which RHEL 8 has. This module is private to the collection redis_ha.sentinel.
"""

import contextlib
import glob
import os
import pwd
import shutil
import time
from pathlib import Path
from typing import Any, Callable, Iterator, List, NamedTuple, TextIO, Tuple

from .secrets import without_secrets

ENGINE_TIMEOUT_S = 20
LOG_LINES = 20_000
"""A crash report comes after its headline, and has several hundred lines and one for each client."""
_TIMED_OUT, _NOT_INSTALLED = 124, 127


class Answer(NamedTuple):
    """The exit status of a command, and what it has printed."""

    status: int
    out: str
    error: str


@contextlib.contextmanager
def _replacing(path: str, temporary: str) -> Iterator[TextIO]:
    """Yield a new file that replaces ``path`` once it is written. It follows no link, and a failure leaves nothing."""
    with contextlib.suppress(OSError):
        os.unlink(temporary)
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with contextlib.ExitStack() as on_failure:
        on_failure.callback(os.unlink, temporary)
        with open(descriptor, "w", encoding="latin-1", newline="") as file:
            yield file
        os.replace(temporary, path)
        on_failure.pop_all()


class Machine:
    """Reads files and runs commands. A file that cannot be read is empty, because processes end at any moment.

    Attributes:
        unanswered: The commands that have failed, each with its cause. A failure is not a "no".
    """

    def __init__(self, run_command: Callable[..., Tuple[int, bytes, bytes]]) -> None:
        self._run_command = run_command
        self.unanswered: List[str] = []

    def run(self, *words: str, timeout_s: int = 0, data: bytes = b"") -> Answer:
        """Run a command whose exit status is an answer. ``data`` is its input."""
        if not shutil.which(words[0]):
            return Answer(_NOT_INSTALLED, "", "")
        limit = ["timeout", str(timeout_s)] if timeout_s else []
        options: Any = {"environ_update": {"LC_ALL": "C"}, "expand_user_and_vars": False, "encoding": None}
        status, out, error = self._run_command([*limit, *words], data=data or None, **options)
        return Answer(status, out.decode("utf-8", "replace"), error.decode("utf-8", "replace"))

    def ask(self, *words: str, timeout_s: int = 0) -> str:
        """Return the output of a command that should succeed, if it is installed."""
        answer = self.run(*words, timeout_s=timeout_s)
        if answer.status:
            self.note_failure(" ".join(words[:2]), answer)
        return answer.out

    def note_failure(self, command: str, answer: Answer) -> None:
        cause = "no answer in time" if answer.status == _TIMED_OUT else answer.error.strip().partition("\n")[0]
        if answer.status != _NOT_INSTALLED:
            self.unanswered.append(f"{command} has failed ({without_secrets(cause) or answer.status})")

    def last_lines(self, *words: str) -> List[str]:
        """Return the end of a log that a command prints. A pipeline cuts the log, which may not fit into memory."""
        pipeline = f'"$@" 2>&1 | tail -n {LOG_LINES} | cut -b -1000'
        out = self.run("sh", "-c", pipeline, "sh", *words, timeout_s=ENGINE_TIMEOUT_S).out
        # An engine hands out a file as a tar archive, whose header ends in zeros.
        return [line.rstrip("\0\r").rpartition("\0")[2] for line in out.split("\n")]

    def read(self, path: str) -> str:
        try:
            with open(path, "rb") as file:
                return file.read().decode("utf-8", "replace")
        except OSError:
            return ""

    def link(self, path: str) -> str:
        try:
            return os.fsencode(os.readlink(path)).decode("utf-8", "replace")
        except OSError:
            return ""

    def real_path(self, path: str) -> str:
        return os.path.realpath(path)

    def find(self, pattern: str) -> List[str]:
        return sorted(glob.glob(pattern))

    def may(self, path: str, mode: int = os.F_OK) -> bool:
        return os.access(path, mode)

    def written_s(self, path: str) -> float:
        """Return when a regular file was last written; 0 for anything else, such as /dev/stdout."""
        return os.path.getmtime(path) if os.path.isfile(path) and not path.startswith(("/dev/std", "/proc/")) else 0.0

    def changed_s(self, path: str) -> float:
        """Return the latest ctime of a file, and of the links that lead to it. Nobody can set a ctime, unlike an mtime."""
        links = (part for part in (Path(path), *Path(path).parents) if part.is_symlink() and part.parts[1] != "proc")
        return max([os.stat(path).st_ctime, *(link.lstat().st_ctime for link in links)])

    def started_s(self, pid: str) -> float:
        """Return when a process started. The boot time has only whole seconds, and the uptime may be a container's."""
        booted_s = float(self.read("/proc/stat").partition("btime ")[2].split()[0]) + 1
        booted_s = min(booted_s, time.time() - float(self.read("/proc/uptime").split()[0]))
        # Field 22 of proc_pid_stat(5) is the start, in clock ticks since the boot.
        return booted_s + int(self._of_process(pid, "stat").rpartition(")")[2].split()[19]) / os.sysconf("SC_CLK_TCK")

    def _of_process(self, pid: str, name: str) -> str:
        """Read a file of a process. Raise ``ProcessLookupError`` if the process has ended."""
        text = self.read(f"/proc/{pid}/{name}")
        if not text:
            raise ProcessLookupError(pid)
        return text

    def try_to_write(self, path: str, text: str, temporary: str) -> None:
        """Replace a file by one that only its owner can read."""
        with contextlib.suppress(OSError), _replacing(path, temporary) as file:
            file.write(text)

    def edit(self, path: str, change: Callable[[str], str], temporary: str) -> None:
        """Replace a file by a changed one with the same owner and mode. In Latin-1, every other byte stays as it is."""
        with open(path, encoding="latin-1", newline="") as old:
            text, owner = change(old.read()), os.fstat(old.fileno())
        with _replacing(path, temporary) as new:
            new.write(text)
            new.flush()
            os.fchown(new.fileno(), owner.st_uid, owner.st_gid)
            shutil.copystat(path, f"/proc/self/fd/{new.fileno()}")
            os.fsync(new.fileno())

    def as_user_of(self, pid: str) -> List[str]:
        """Return the words before a command that runs as the user of a process, also in the groups that it has joined since."""
        status = dict(line.partition(":")[::2] for line in self._of_process(pid, "status").splitlines())
        user, group = status["Uid"].split()[1], status["Gid"].split()[1]
        if int(user) == os.geteuid():
            return []
        groups = {group, *status["Groups"].split()}
        with contextlib.suppress(KeyError):
            groups.update(map(str, os.getgrouplist(pwd.getpwuid(int(user)).pw_name, int(group))))
        return ["setpriv", "--reuid", user, "--regid", group, "--groups", ",".join(sorted(groups))]

    def now_s(self) -> float:
        return time.time()

    def zone_s(self) -> int:
        """Return how far the host's time is ahead of UTC."""
        return time.localtime().tm_gmtoff

    def user(self) -> str:
        """Return the name of the user; empty for root."""
        try:
            return pwd.getpwuid(os.geteuid()).pw_name if os.geteuid() else ""
        except KeyError:
            return str(os.geteuid())
