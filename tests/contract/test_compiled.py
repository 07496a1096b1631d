# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Code that `lab.compiled` has kept does what freshly compiled code does."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from lab import compiled

PATTERNS = r"""
import re
for pattern, flags, text in [(r"(a)(?P<port>\d+)", 0, "A1 a2"), (r"(a)(?P<port>\d+)", re.I, "A1 a2"), (rb"(?i)\w(.)", 0, b"\xe4a\xe4")]:
    found = re.compile(pattern, flags).search(text)
    print(found.re, found.re.flags, found.groups(), found.groupdict(), found.lastgroup)
"""
THREADS = """
import sitecustomize
from concurrent.futures import ThreadPoolExecutor
with ThreadPoolExecutor(8) as pool:
    list(pool.map(lambda _number: sitecustomize.keep(sitecustomize.path_of("one"), 1), range(400)))
print(sitecustomize.kept(sitecustomize.path_of("one")))
"""


def output_of(program: str, environment: dict[str, str]) -> str:
    return subprocess.check_output([sys.executable, "-c", program], env=environment, text=True)


def test_a_kept_regular_expression_finds_what_a_fresh_one_finds(tmp_path: Path) -> None:
    fresh = output_of(PATTERNS, {})
    assert output_of(PATTERNS, compiled.environment(tmp_path)) == fresh
    assert len(list(tmp_path.iterdir())) >= 3, "the expressions were not kept"
    assert output_of(PATTERNS, compiled.environment(tmp_path)) == fresh


def test_threads_may_keep_the_same_at_once(tmp_path: Path) -> None:
    """A module asks its servers in threads, and each of them may compile the same expression."""
    assert output_of(THREADS, compiled.environment(tmp_path)) == "1\n"
