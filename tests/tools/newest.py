# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run pytest with the newest Python and ansible-core of the matrix: `newest.py WORD ...`. The words go to pytest.

So every run of all tests tries the newest versions. Coverage costs hardly anything there, because it counts branches by sys.monitoring from Python
3.14 on. With an older Python, the tests take twice as long.

The environment is one of the matrix, kept below .cache/matrix. If it cannot be had, the tests run with the Python in use, and the last lines say
so.
"""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

from tools.matrix import CACHE, ENDS, ROOT, environment_of_tests, variables

from lab.errors import NotAvailableError, may_skip

NEWEST = ENDS[1]


def main(words: list[str]) -> int:
    """Run pytest, and return its exit code."""
    try:
        folder = environment_of_tests(NEWEST, CACHE / "logs" / "newest.log")
    except NotAvailableError as missing:
        skipped = NotAvailableError(f"Python {NEWEST.python} with ansible-core {NEWEST.core}: {missing}")
        print(skipped, flush=True)
        if not may_skip(skipped):
            return 1
        folder = Path(sys.prefix)
    python = folder / "bin" / "python"
    return subprocess.run(
        [python, "-m", "pytest", *words], cwd=ROOT, env={**os.environ, **variables(folder, folder)}, check=False
    ).returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
