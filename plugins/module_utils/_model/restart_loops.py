# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Notices a node that is started again and again before it is ready. Each new load would look like progress.

Pure: no sockets, no clock. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping

ENDED_STARTS = 3
"""After this many starts that did not last, it is no use to wait for a server."""
RUN_IDS = "_run_ids"
"""The key under which a poll gives the wait the run id of each node that is not ready. The result lacks this key."""
IS_LOOPING = "_is_looping"
"""The key by which a failed wait tells the role rolling that a longer one would not help."""


class RestartLoops:
    """Counts the processes of each node that a wait has seen since the node was last ready."""

    def __init__(self) -> None:
        self._run_ids: dict[str, set[str]] = {}

    def note(self, run_ids: Mapping[str, str]) -> None:
        """Record one poll. The run id of a node that does not answer is empty."""
        self._run_ids = {node: {*self._run_ids.get(node, ()), run_id} - {""} for node, run_id in run_ids.items()}

    @property
    def advice(self) -> list[str]:
        return [
            f"{node} has started {len(seen) - 1} times, and has ended each time before it was ready. If a health check or a"
            " time limit restarts it, give it longer to load its data. Otherwise read its log."
            for node, seen in self._run_ids.items()
            if len(seen) > ENDED_STARTS
        ]
