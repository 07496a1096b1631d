# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the seeded campaigns share: their options, and trials in parallel."""

from __future__ import annotations

import argparse
import multiprocessing
import re
import signal
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import TypeVar

_STAGGER_S = 0.7
_Trial = TypeVar("_Trial")
_Verdict = TypeVar("_Verdict")


def add_options(parser: argparse.ArgumentParser, *, seeds: str, servers: Sequence[str], jobs: int, out: Path) -> None:
    """Add the options of every campaign, with these defaults."""
    parser.add_argument("--seeds", type=_seeds, default=seeds, help="(%(default)s)")
    parser.add_argument("--servers", type=lambda text: text.split(","), default=",".join(servers), help="(%(default)s)")
    parser.add_argument(
        "--jobs", type=int, choices=range(1, 65), metavar="1..64", default=jobs, help="trials in parallel (%(default)s)"
    )
    parser.add_argument("--out", type=Path, default=out, help="for verdicts and evidence (%(default)s)")


def _seeds(text: str) -> list[int]:
    rows = [re.fullmatch(r"(\d+)(?:-(\d+))?", part) for part in text.split(",")]
    seeds = [seed for row in rows if row for seed in range(int(row[1]), int(row[2] or row[1]) + 1)]
    if not all(rows) or not seeds:
        raise argparse.ArgumentTypeError("give numbers and rising ranges, such as 7,20-40")
    return list(dict.fromkeys(seeds))


def in_parallel(make: Callable[[_Trial], _Verdict], trials: Sequence[_Trial], jobs: int) -> Iterator[_Verdict]:
    """Make the trials in several processes, and yield each verdict as it comes. SIGTERM ends them as Ctrl-C does."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with (
        tempfile.TemporaryDirectory(prefix="redis-ha-chaos-", ignore_cleanup_errors=True) as temporary,
        multiprocessing.get_context("fork").Pool(min(jobs, len(trials)), _begin, (temporary,)) as pool,
    ):
        yield from pool.imap_unordered(make, _staggered(trials, jobs))


def _staggered(trials: Sequence[_Trial], jobs: int) -> Iterator[_Trial]:
    """Let the first trials begin one after the other. Together they would be so slow that Sentinel acts in all of them."""
    for number, trial in enumerate(trials):
        time.sleep(_STAGGER_S * (0 < number < jobs))
        yield trial


def _begin(temporary: str) -> None:
    """Set a worker up. When it is ended, its servers die with it, and the parent removes their files."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    tempfile.tempdir = temporary
