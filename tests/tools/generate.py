# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make generate`: run each `generate_*.py` of this folder. Each writes files that are made from the code."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path


def main() -> int:
    """Run all generators. Return 0 if none has failed."""
    generators = sorted(Path(__file__).parent.glob("generate_*.py"))
    codes = [subprocess.run([sys.executable, generator], check=False).returncode for generator in generators]
    return int(any(codes))


if __name__ == "__main__":
    sys.exit(main())
