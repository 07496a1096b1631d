# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""List the files that have no licence.

reuse looks at a copy of what git tracks. In the checkout it would walk through caches that other linters change meanwhile.
"""

from __future__ import annotations

import subprocess
import sys
import tempfile
from pathlib import Path

from lab.checkout import copy_tracked


def main() -> int:
    """Run reuse, and return its exit code."""
    with tempfile.TemporaryDirectory(prefix="redis-ha-licences-") as folder:
        copy_tracked(Path(folder))
        return subprocess.run(["reuse", "lint", "--lines"], cwd=folder, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
