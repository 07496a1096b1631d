# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run `ansible-test units` with the Python in use, on a copy of what git tracks. Further words go to ansible-test."""

from __future__ import annotations

import os
import subprocess
import sys
import sysconfig
import tempfile
from collections.abc import Sequence
from pathlib import Path

from lab.checkout import copy_tracked


def main(words: Sequence[str]) -> int:
    """Make the copy in such a folder as ansible-test demands, and return the exit code of the tests."""
    with tempfile.TemporaryDirectory(prefix="units-") as folder:
        target = Path(folder) / "ansible_collections" / "redis_ha" / "sentinel"
        copy_tracked(target)
        # make has set these three for the checkout.
        of_copy = {"ANSIBLE_HOME": f"{folder}/home", "ANSIBLE_COLLECTIONS_PATH": folder, "PYTHONPATH": ""}
        command = ["ansible-test", "units", "--local", "--python", sysconfig.get_python_version(), "--color", "no"]
        return subprocess.run([*command, *words], cwd=target, env={**os.environ, **of_copy}, check=False).returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
