# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns the output of a run into a transcript, which depends on neither the machine's load nor Ansible's version."""

from __future__ import annotations

import json
import re

from syrupy.extensions.single_file import SingleFileSnapshotExtension, WriteMode

_OF_ANSIBLE = (
    # From 2.19 on, Ansible prints each failure twice. The transcript has the copy that all versions print.
    r"\[ERROR\]: Task failed(.*\n)+?(?=fatal: |failed: |\S+ \| FAILED)",
    r"\[WARNING\]: (No inventory was parsed|provided hosts list is empty).*\n",
    r"(PLAY RECAP|NO MORE HOSTS) .*\n",
    r"\S+ +: ok=\d+ .*\n",
    r" *\n",
)
_OF_TASKS = (r"(PLAY|TASK) .*\n", r"(ok|changed|skipping|included): .*\n")
_UNSHOWN_KEYS = ("changed", "msg")
_PROGRESS = r" +\d+\.\d+ s  .*\n"
"""Live progress. Which of these lines appear depends on how long a step takes."""
_IF_BUSY = (
    r"(\[WARNING\]:|note) .*a Sentinel took an extra .*\n",
    r"note +see \d warnings? above\n",
    r"note .*(latency is too high|may exceed its forecast).*\n",
)
"""What any switchover may add on a busy machine."""
_WRAPPED = r"^( +ansible.*\n)|\n {9,}(?![ ]|What to do|Related|The same|ansible)"
"""A command to paste, or a line break inside a finding. Where a line breaks depends on the length of its numbers."""
_VARYING = (
    (r"\d{4}-?\d\d-?\d\dT[\d:.]+Z", "<date>"),
    (r"\d[\d,.]* m?s\b", "<time>"),
    (r"(?<=offset )\d+|\d[\d,]*(?= bytes)", "<n>"),
    (r"([\d?] of \d +|not checked +|  up +)[\d,]+  +", r"\1<n>        "),
    (r"(?<=redis )\d\.\d+\.\d+ +[\d,]+", "<x.y.z> <n>"),
    (r"(?<=cannot be resolved: )[\w ]+", "<reason>"),
    (r'"port": \d+', '"port": 6379'),
    (r"/\S+/redis-ha-lab-\w+", "/etc/redis"),
    # Sentinel drops this flag for a moment each time that it tries to connect.
    ("disconnected,", ""),
)


class TextFile(SingleFileSnapshotExtension):
    """Keeps each transcript in a file of its own."""

    _write_mode = WriteMode.TEXT
    file_extension = "txt"


def _failure(line: re.Match[str]) -> str:
    """Show the JSON of a failed task with real line breaks."""
    result = json.loads(line[1])
    more = [f"  {key}: {value}" for key, value in result.items() if key not in _UNSHOWN_KEYS]
    return "\n".join([f"fatal: {result['msg']}", *more])


def last_error(output: str) -> str:
    """The message of the last task that has failed."""
    result, _end = json.JSONDecoder().raw_decode(output.rpartition("FAILED! => ")[2])
    return str(result["msg"])


def _steady_tasks(output: str) -> str:
    """Shorten the banners and paths, and sort the hosts that run a task at the same time."""
    output = re.sub(r"^(PLAY|TASK) \[(?:redis_ha\S+ : )?(.*)\] \*+$", r"\1 \2", output, flags=re.MULTILINE)
    # Some versions of Ansible add the address to the delegate of a loop's item.
    output = re.sub(r"( -> [\w-]+)\([\d.]+\)(?=\] => )", r"\1", output)
    output = re.sub(r"^included: \S+/", "included: ", output, flags=re.MULTILINE)
    return re.sub(
        r"(^ok: \[\S+\]\n)+", lambda lines: "".join(sorted(lines[0].splitlines(True))), output, flags=re.MULTILINE
    )


def transcript(command: str, status: int, output: str, with_tasks: bool = False) -> str:
    """The command, all that the collection has printed, and the exit status. `with_tasks` adds each task and how it ended."""
    for pattern in (*_OF_ANSIBLE, *(() if with_tasks else _OF_TASKS), _PROGRESS, *_IF_BUSY):
        output = re.sub(f"^{pattern}", "", output, flags=re.MULTILINE)
    output = _steady_tasks(output)
    output = re.sub(r"^fatal: \[.*?\]: FAILED! => (.*)", _failure, output, flags=re.MULTILINE)
    output = re.sub(_WRAPPED, lambda found: found[1] or " ", output, flags=re.MULTILINE)
    for pattern, replacement in _VARYING:
        output = re.sub(pattern, replacement, output)
    return f"$ {command}\n{output}exit status {status}\n"
