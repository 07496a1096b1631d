# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs on a host, beside a copy of the package `_host`. Asks the questions in its input, and prints all that was read."""

import json
import os
import re
import subprocess
import sys

METHODS = ("run", "read", "link", "real_path", "find", "may", "written_s", "now_s", "zone_s", "user")
"""The methods of `Machine` that have I/O."""


def key_of(method, arguments):
    """Name a call. A recording stays of use if systemd is asked for a further property."""
    return re.sub(r" -p Id,\S+", "", " ".join([method, *map(str, arguments)]))


def run_command(words, environ_update=None, data=None, **_options):
    """Stands in for that method of `AnsibleModule`."""
    environment = {**os.environ, **(environ_update or {})}
    done = subprocess.run(words, capture_output=True, input=data or b"", env=environment, check=False)
    return done.returncode, done.stdout, done.stderr


def main():
    from _host.look import look
    from _host.machine import Machine
    from _host.why import why

    machine, calls, questions = Machine(run_command), {}, json.load(sys.stdin)

    def recorded(method, ask):
        return lambda *words, **options: calls.setdefault(key_of(method, words), ask(*words, **options))

    for method in METHODS:
        setattr(machine, method, recorded(method, getattr(machine, method)))
    for question in questions.values():
        (why if "age_s" in question else look)(machine, **question)
    json.dump({"questions": questions, "calls": calls}, sys.stdout, indent=0, sort_keys=True)


if __name__ == "__main__":
    main()
