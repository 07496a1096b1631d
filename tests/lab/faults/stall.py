# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stalls a module each time that it has sent a chosen command, as a busy controller would.

python -m lab.faults.stall 'SENTINEL FAILOVER mymaster' 0.25 pytest tests/integration/modules/test_prefer.py

This holds for every Python process that the command starts on this machine, so also for playbooks.
"""

from __future__ import annotations

import argparse
import json
import os
from collections.abc import Mapping
from pathlib import Path

from lab.faults.write_commands import packed_words

_VARIABLE = "LAB_STALL"
"""It does not begin with REDIS_, because the runners keep such variables from modules."""


def stall_after(words: str, seconds: float) -> dict[str, str]:
    """Return the `environment` for `run_in_subprocess` with which the module stalls after each message that has these words."""
    return {_VARIABLE: json.dumps([packed_words(words.split()).decode(), seconds])}


def with_stall_hook(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the environment, in which Python loads the hook if a stall is asked for."""
    if _VARIABLE not in environment:
        return dict(environment)
    folders = (str(Path(__file__).with_name("stall_hook")), environment.get("PYTHONPATH"))
    return {**environment, "PYTHONPATH": os.pathsep.join(filter(None, folders))}


def main() -> None:
    parser = argparse.ArgumentParser(prog="lab.faults.stall", description="Runs a command in which modules stall.")
    parser.add_argument("words", help="whole words of the Redis command after which a module stalls")
    parser.add_argument("seconds", type=float)
    parser.add_argument("program")
    parser.add_argument("arguments", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    environment = with_stall_hook({**os.environ, **stall_after(options.words, options.seconds)})
    os.execvpe(options.program, [options.program, *options.arguments], environment)


if __name__ == "__main__":
    main()
