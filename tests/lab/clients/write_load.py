# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write load that another program, such as a playbook, starts and ends. The options are JSON on standard input.

    python -m lab.clients.write_load begin                returns as soon as writes are acknowledged, and prints a folder
    python -m lab.clients.write_load end FOLDER MASTER NAME
                                            ends the writing, reads every acknowledged write back from the node MASTER (host:port), and prints what
                                            became of them. Also stores that under NAME in the folder LAB_RESULTS, for the closing lines of a run
    python -m lab.clients.write_load serve                for each line of standard input, `{"folder": ..., "options": ...}`: writes until `FOLDER/stop` has the
                                            address of a node, or until `max_s` have passed

What became of the writes is one line of JSON. Its `slowdown_factor` is the factor by which things may have taken longer than on an idle machine.
The file `FOLDER/writing` exists as soon as writes are acknowledged.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import shutil
import signal
import sys
import tempfile
import time
import traceback
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NoReturn

from lab.clients.recorder import Access, Recorder
from lab.errors import LabError
from lab.machine_load import slowdown_factor

_PREFIX = "redis-ha-load-"
_POLL_S = 0.02
_END_S = 120


def write_until_stopped(folder: Path, options: Mapping[str, Any]) -> str:
    """Write until the file `stop` exists, and return the recording.

    Raises:
        LabError: The recording failed.
    """
    recorder = Recorder(
        options["sentinels"],
        options["master_name"],
        nodes=options["nodes"],
        client=options.get("client", "redis-py"),
        writers=options.get("writers", 4),
        pause_ms=options.get("pause_ms", 5.0),
        backoff_ms=options.get("backoff_ms", 10.0),
        max_s=options["max_s"],
        access=Access(**options.get("access", {})),
        address_map=options.get("address_map"),
    )
    with recorder:
        recorder.wait_until_all_write()
        (folder / "writing").touch()
        deadline = time.monotonic() + options["max_s"]
        while not (folder / "stop").exists():
            if time.monotonic() > deadline:
                raise LabError(f"nobody ended the load within {options['max_s']} s")
            time.sleep(_POLL_S)
        recorder.wait_until_all_write()
        master = (folder / "stop").read_text().strip()
        recording = recorder.finish(master)
        recorder.cleanup(master)
    return json.dumps({**dataclasses.asdict(recording), "slowdown_factor": slowdown_factor()})


def start_writers(options: str) -> str:
    """Start a process that writes. Return the folder through which it is controlled.

    Raises:
        LabError: The process ended before a write was acknowledged.
    """
    folder = Path(tempfile.mkdtemp(prefix=_PREFIX))
    (folder / "recording").touch()
    # A fork has loaded redis-py already.
    pid = os.fork()
    if not pid:
        _record(folder, options)
    (folder / "pid").write_text(str(pid))
    while not (folder / "writing").exists():
        if not _is_running(pid):
            raise LabError(_given_up(folder))
        time.sleep(_POLL_S)
    return str(folder)


def _record(folder: Path, options: str) -> NoReturn:
    """In the fork: write, and leave the recording or the errors in the folder. Whoever reads the output of `begin` must not wait for this process."""
    try:
        os.setsid()
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(os.open(folder / "errors", os.O_WRONLY | os.O_CREAT), 1)
        os.dup2(1, 2)
        (folder / "recording").write_text(write_until_stopped(folder, json.loads(options)))
    except Exception:
        traceback.print_exc()
        raise
    finally:
        os._exit(0)


def stop_writers(folder: Path, master: str, name: str) -> str:
    """End the process that `start_writers` has started. Return its recording, and store it under a name, too.

    Raises:
        LabError: There is no recording.
    """
    (folder / "stop.new").write_text(master)
    (folder / "stop.new").rename(folder / "stop")
    deadline = time.monotonic() + _END_S
    while _is_running(int((folder / "pid").read_text())):
        if time.monotonic() > deadline:
            raise LabError(f"the load has not ended within {_END_S} s: {_given_up(folder)}")
        time.sleep(_POLL_S)
    recording = (folder / "recording").read_text().strip()
    if not recording:
        raise LabError(_given_up(folder))
    kept = Path(os.environ["LAB_RESULTS"]) / f"{name}-{folder.name}.json"
    kept.write_text(json.dumps({**json.loads(recording), "name": name}))
    shutil.rmtree(folder)
    return recording


def _is_running(pid: int) -> bool:
    """Whether a process still runs. A zombie has ended: its parent has just not waited for it yet."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


def _given_up(folder: Path) -> str:
    """Kill the process if it still writes, and remove the folder. Return what went wrong."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(int((folder / "pid").read_text()), signal.SIGKILL)
    errors = (folder / "errors").read_text().strip()
    shutil.rmtree(folder)
    return errors or "the load ended without an error message"


def main(words: list[str]) -> int:
    """Run one of the three commands. Return 1 if there is no recording."""
    os.umask(0o077)
    try:
        if words[0] == "begin":
            print(start_writers(sys.stdin.read()))
        elif words[0] == "end":
            print(stop_writers(Path(words[1]), *words[2:]))
        else:
            for line in sys.stdin:
                request = json.loads(line)
                print(write_until_stopped(Path(request["folder"]), request["options"]), flush=True)
    except LabError as error:
        print(f"lab.clients.write_load: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
