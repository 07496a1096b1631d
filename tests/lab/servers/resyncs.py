# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks how the replicas resynced after an undisturbed move."""

from __future__ import annotations

from typing import Any


def expected_full_syncs(result: dict[str, Any]) -> int:
    """Return 1 if the old master could not be paused and the result says that it ended ahead, or else 0.

    Such a master may replicate a ping or a Sentinel's hello just as it is demoted.
    """
    announcement = "{host}:{port} may need a full resync: its offset grew".format(**result["old_master"])
    return int(result["plan"]["fence"] == "min_replicas" and any(it.startswith(announcement) for it in result["notes"]))


def assert_no_needless_full_sync(result: dict[str, Any]) -> None:
    """Assert that both replicas resynced partially, apart from an expected full sync of the old master."""
    by_port = {row["port"]: row["resync"] for row in result["replicas"]}
    old_master_first = [by_port.pop(result["old_master"]["port"]), *by_port.values()]
    if expected_full_syncs(result):
        assert any(note.startswith("1 of the replicas needed a full resync") for note in result["notes"]), str(result)
        # If the sync begins and ends between two polls, the module cannot tell whose it was.
        assert old_master_first in (["full", "partial"], ["unknown", "unknown"]), str(result)
    else:
        assert old_master_first == ["partial", "partial"], str(result)
