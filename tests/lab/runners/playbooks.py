# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs playbooks as AWX does: through ansible-runner, with the answers of a survey as extra variables."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import ansible_runner
import yaml

from lab.background import BackgroundThread
from lab.checkout import CHECKOUT, COLLECTIONS
from lab.errors import LabError
from lab.runners.modules import PYTHON

AWX = CHECKOUT / "awx"
_BYTECODE = CHECKOUT / ".cache" / "ansible" / "redis_ha_bytecode"
_YOUNG_S = 1.0


class _UnsafeDumper(yaml.SafeDumper):
    """Tags every string, also the keys."""


_UnsafeDumper.add_representer(str, lambda dumper, text: dumper.represent_scalar("!unsafe", text, style="'"))


def awx_extra_vars_yaml(variables: Mapping[str, Any]) -> str:
    """The file of a job's extra variables: `!unsafe 'name': !unsafe 'text'`. ansible-core 2.19 reads such a text as if it had no quotes."""
    return yaml.dump(json.loads(json.dumps(dict(variables))), Dumper=_UnsafeDumper, default_flow_style=False)


def fail_on_deprecations(output: str) -> None:
    """In the version matrix, fail if Ansible warns of a deprecation. Its warning about Mitogen's strategy is not ours.

    Raises:
        LabError: It does.
    """
    if os.environ.get("REDIS_HA_LAB_NO_DEPRECATIONS") and re.search(
        r"\[DEPRECATION WARNING\]: (?!Use of strategy)", output
    ):
        raise LabError(f"Ansible warns of a deprecation:\n{output}")


@dataclass(frozen=True)
class PlaybookRun:
    """The result of a run.

    Attributes:
        status: `successful`, `failed`, and so on.
        events: The events that the runner reported.
        stdout: What a person would see.
        artifacts: What `set_stats` passed on.
        seconds: How long the run took.
        folder: The folder with all files of the runner. It is removed with the `Workspace`.
    """

    status: str
    events: tuple[dict[str, Any], ...]
    stdout: str
    artifacts: dict[str, Any]
    seconds: float
    folder: Path

    @property
    def succeeded(self) -> bool:
        return self.status == "successful"

    def results(self, task: str) -> list[dict[str, Any]]:
        """The results of the tasks whose name begins with this text, without skipped tasks and includes."""
        return [
            event["event_data"]["res"]
            for event in self.events
            if event["event"] in ("runner_on_ok", "runner_on_failed")
            and event["event_data"]["task"].startswith(task)
            and "res" in event["event_data"]
            and not event["event_data"]["task_action"].endswith("include_tasks")
        ]

    def result(self, task: str) -> dict[str, Any]:
        """The result of the only task whose name begins with this text."""
        found = self.results(task)
        if len(found) != 1:
            raise LabError(f"{len(found)} results of a task {task!r}:\n{self.stdout[-3000:]}")
        return found[0]

    def tasks(self) -> list[str]:
        """The names of the tasks that ran, in their order."""
        return [
            event["event_data"]["task"]
            for event in self.events
            if event["event"] in ("runner_on_ok", "runner_on_failed")
        ]

    @property
    def failures(self) -> list[str]:
        """The messages of the tasks that failed, in their order. One that was not rescued comes last."""
        return [
            str(event["event_data"]["res"].get("msg"))
            for event in self.events
            if event["event"] == "runner_on_failed" and not event["event_data"].get("ignore_errors")
        ]

    @property
    def message(self) -> str:
        """The message with which the play failed."""
        if not self.failures:
            raise LabError(f"the playbook ended {self.status}:\n{self.stdout[-3000:]}")
        return self.failures[-1]


class Workspace:
    """A private folder for runs. They read nothing of the user's own Ansible, and leave nothing in the user's home.

    Args:
        pipelining: Ansible's setting of that name. Without it, as by default, each module is written to a file before it runs.

    Attributes:
        python: The program with which the runs start modules.
    """

    def __init__(self, *, pipelining: bool = True) -> None:
        self.python = PYTHON
        # Ansible tries to parse the path of its home as Python. After a hyphen, a random name like `3in...` causes a SyntaxWarning.
        self.folder = Path(tempfile.mkdtemp(prefix="redis-ha-runner_"))
        self.home = self.folder / "home"
        self.reports = self.folder / "reports"
        (self.home / "ansible").mkdir(parents=True)
        # Like a user's runs, all but the first find the collection's bytecode.
        _BYTECODE.mkdir(0o700, parents=True, exist_ok=True)
        (self.home / "ansible" / _BYTECODE.name).symlink_to(_BYTECODE)
        # A module that is killed leaves its unpacked files here.
        self.temporary = self.folder / "tmp"
        self.temporary.mkdir()
        # This is how often Ansible checks whether a task has ended. The default, a thousand times a second, takes processor time from the tests.
        settings = ["[defaults]", "internal_poll_interval = 0.025", f"pipelining = {pipelining}"]
        (self.home / "ansible.cfg").write_text("\n".join(settings) + "\n")
        self._count = 0

    def __enter__(self) -> Workspace:
        return self

    def __exit__(self, *_: object) -> None:
        shutil.rmtree(self.folder)

    def environment(self, more: Mapping[str, str] | None = None) -> dict[str, str]:
        """Return the environment variables of a run, in addition to the inherited ones."""
        return {
            "PATH": os.pathsep.join([str(Path(PYTHON).parent), os.environ.get("PATH", os.defpath)]),
            "HOME": str(self.home),
            "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS),
            "ANSIBLE_CONFIG": str(self.home / "ansible.cfg"),
            "ANSIBLE_HOME": str(self.home / "ansible"),
            "ANSIBLE_REMOTE_TMP": str(self.home / "tmp"),
            "ANSIBLE_NOCOLOR": "1",
            "LC_ALL": "C.UTF-8",
            # The roles look up inventory names. With this, glibc reads the hosts file and asks no name server.
            "RES_OPTIONS": "attempts:0",
            "TMPDIR": str(self.temporary),
            **(more or {}),
        }

    def run(
        self,
        playbook: str,
        variables: Mapping[str, Any],
        *,
        project: Path = AWX,
        environment: Mapping[str, str] | None = None,
        inventory: str = "localhost ansible_connection=local\n",
        check: bool = False,
        verbosity: int = 0,
        options: str = "",
        on_event: Callable[[dict[str, Any]], None] | None = None,
    ) -> PlaybookRun:
        """Run a playbook of a project to its end.

        Args:
            playbook: Its file in the project, or its name as `namespace.collection.playbook`.
            variables: Extra variables. With `awx_job_id` among them, they are written as AWX writes them.
            project: The folder of the project. By default it is the one that AWX uses.
            environment: What a credential type injects.
            inventory: Text of the inventory.
            check: Whether to run in check mode.
            verbosity: How many `-v`.
            options: Further words of the command line.
            on_event: Gets each event as it comes, in another thread.
        """
        self._count += 1
        folder = self.folder / f"run-{self._count}"
        (folder / "env").mkdir(parents=True)
        (folder / "inventory").mkdir()
        (folder / "inventory" / "hosts").write_text(inventory)
        (folder / "inventory" / "group_vars").mkdir()
        (folder / "inventory" / "group_vars" / "all.json").write_text(
            json.dumps({"report_directory": str(self.reports)})
        )
        (folder / "env" / "extravars").write_text(
            awx_extra_vars_yaml(variables) if "awx_job_id" in variables else json.dumps(dict(variables))
        )

        def keep(event: dict[str, Any]) -> bool:
            if on_event is not None:
                on_event(event)
            return True

        began_s = time.monotonic()
        with _WithoutSettingsOfTheUser():
            run = ansible_runner.run(
                private_data_dir=str(folder),
                project_dir=str(project),
                playbook=playbook,
                envvars=self.environment(environment),
                # AWX does the same: what a credential injects is in the environment of the process, and in no file.
                suppress_env_files=True,
                cmdline=f"{'--check ' if check else ''}{options}".strip() or None,
                verbosity=verbosity or None,
                quiet=True,
                event_handler=keep,
            )
        seconds = time.monotonic() - began_s
        events = tuple(run.events)
        stats = [event["event_data"] for event in events if event["event"] == "playbook_on_stats"]
        stdout = "\n".join(event["stdout"] for event in events if event.get("stdout"))
        if "template errors" in stdout:
            raise LabError(f"Ansible could not fill in a template, and went on:\n{stdout}")
        if project == AWX or playbook.startswith("redis_ha.sentinel."):
            fail_on_deprecations(stdout)
        artifacts = stats[-1].get("artifact_data", {}) if stats else {}
        return PlaybookRun(run.status, events, stdout, artifacts, seconds, folder)

    def type(self, line: str, **environment: str) -> tuple[int, str]:
        """Run a command as a person types it into a shell, in the folder of this workspace. Return its status and all that it printed."""
        done = subprocess.run(
            ["bash", "-c", line],
            env=self.environment(environment),
            cwd=self.folder,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=800,
            check=False,
        )
        return done.returncode, done.stdout

    def run_typed(
        self,
        command: str,
        *,
        inventory: str,
        folder: Path = AWX,
        environment: Mapping[str, str] | None = None,
    ) -> PlaybookRun:
        """Run a command `ansible-playbook NAME ...` from a page, with the page's own options.

        Args:
            command: The command; `replace_example_addresses` has put the addresses of a deployment into it.
            inventory: Text of the inventory, in place of the file that follows `-i`.
            folder: The folder with the files that the command names.
            environment: As for `run`.
        """
        _program, playbook, *words = shlex.split(command)
        if "-i" in words:
            del words[words.index("-i") : words.index("-i") + 2]
        return self.run(
            playbook, {}, project=folder, environment=environment, inventory=inventory, options=shlex.join(words)
        )


class _WithoutSettingsOfTheUser:
    """Removes the user's settings from the environment of this process, because the runner passes that on."""

    def __enter__(self) -> None:
        self._saved = {key: value for key, value in os.environ.items() if key.startswith(("ANSIBLE_", "REDIS_"))}
        for key in self._saved:
            del os.environ[key]

    def __exit__(self, *_: object) -> None:
        os.environ.update(self._saved)


class ProcessListScanner(BackgroundThread):
    """Searches the command lines of all processes of this machine for some texts, until the `with` block ends."""

    def __init__(self, wanted: list[str]) -> None:
        super().__init__()
        self._wanted = [text.encode() for text in wanted]
        self.found: set[str] = set()
        self.seen: set[str] = set()

    def work(self) -> None:
        """Search again and again."""
        next_look_s: dict[str, float] = {}
        born_s: dict[str, float] = {}
        while not self.over.wait(0.01):
            now_s = time.monotonic()
            there = [name for name in os.listdir("/proc") if name.isdecimal()]
            born_s = {process: born_s.get(process, now_s) for process in there}
            for process in there:
                # If a process executes another program at all, it does so soon after its start.
                if now_s - born_s[process] < _YOUNG_S or now_s >= next_look_s.get(process, 0.0):
                    next_look_s[process] = now_s + _YOUNG_S
                    self._look(process)

    def _look(self, process: str) -> None:
        try:
            words = Path(f"/proc/{process}/cmdline").read_bytes()
        except (FileNotFoundError, ProcessLookupError):
            # The process has ended since it was listed.
            return
        program = words.split(b"\0")[0].decode(errors="replace")
        self.seen.add(program)
        if any(text in words for text in self._wanted):
            self.found.add(program)


def files_containing(folder: Path, texts: list[str], but: Callable[[Path], bool] = lambda _path: False) -> list[str]:
    """List the files below a folder that contain one of the texts, except those for which `but` is true."""
    pattern = re.compile("|".join(map(re.escape, texts)).encode())
    return [
        str(path.relative_to(folder))
        for path in sorted(folder.rglob("*"))
        if path.is_file() and not but(path) and pattern.search(path.read_bytes())
    ]
