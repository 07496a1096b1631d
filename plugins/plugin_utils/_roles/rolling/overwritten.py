# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds each sentinel.conf that something has overwritten, and lets its Sentinel save it again.

A Sentinel that starts from such a file has a new id, or follows a master of the past.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ....module_utils._model.abridged import abridged, grouped
from ..._common.results import Result
from ..._records.parser import parse
from ..._records.task import TaskResult
from ..file_answers import Answer, Hosts, NodeFile

_WHAT_IT_LACKS = "which lacks the Sentinel's id, or its current master or epoch"


def overwritten_files(files: Iterable[NodeFile], answers: Iterable[Answer]) -> list[NodeFile]:
    """Return those of the Sentinels' ``files`` that their hosts have found overwritten."""
    addresses = {address for answer in answers for address, seen in answer.comparisons.items() if seen.is_overwritten}
    return [file for file in files if file.address in addresses]


def save_again(
    files: Sequence[NodeFile], run_module: Callable[[str, Mapping[str, Any]], Result], hosts: Hosts, running: Result
) -> dict[NodeFile, str]:
    """Send ``SENTINEL FLUSHCONFIG``. Return the files that are not known to be right afterwards, each with the cause."""
    if not files:
        return {}
    sent = run_module("wait_for_servers", {"_sentinel_save": [file.address for file in files]})
    failure = parse(TaskResult, sent).failure(final_key="settled")
    # Before Redis 7.0, a Sentinel answers OK even if it could not save.
    comparisons = hosts.compare(files, running, writes_note=False)
    causes = {}
    for file in files:
        seen = comparisons[file.address]
        if seen.is_overwritten or seen.fault:
            cause = sent.get("faults", {}).get(file.address) or failure or seen.fault or "the file has not changed"
            causes[file] = cause.rstrip(".")
    return causes


def to_save(files: Iterable[NodeFile]) -> list[str]:
    """Tell of the files in a dry run."""
    return _said(
        files,
        f", {_WHAT_IT_LACKS}. A real run lets the Sentinel save that file again, which drops any edits in it.",
    )


def left_overwritten(files: Iterable[NodeFile]) -> list[str]:
    """Tell of the files in a run that ends before it has mended them."""
    return _said(files, f", {_WHAT_IT_LACKS}. Send that Sentinel SENTINEL FLUSHCONFIG before it restarts.")


def saved_again(files: Iterable[NodeFile]) -> list[str]:
    return _said(
        files,
        ". The Sentinel has saved that file again, so any edits in it are dropped. Do not let a role write that file.",
    )


def not_saved(causes: Mapping[NodeFile, str]) -> list[str]:
    sentences = []
    for cause in dict.fromkeys(causes.values()):
        sentences += _said(
            (file for file in causes if causes[file] == cause),
            f", {_WHAT_IT_LACKS}. SENTINEL FLUSHCONFIG has not mended it: {cause}. The run restarts no such "
            "Sentinel. Let it write to that file and its folder, and run again.",
        )
    return sentences


def _said(files: Iterable[NodeFile], rest: str) -> list[str]:
    hosts_by_path = grouped((file.host, file.path) for file in files)
    return [f"On {abridged(hosts)}, something has overwritten {path}{rest}" for path, hosts in hosts_by_path.items()]
