# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stored format of a hold."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.hold import Hold, hold_of, is_held
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView


def node_with(masteruser: str) -> NodeView:
    return NodeView(Address("192.0.2.1", 6379), config={"masteruser": masteruser})


@pytest.mark.parametrize(
    ("stored", "hold"),
    [
        ("redis_ha.sentinel:hold:1::", Hold()),
        ("redis_ha.sentinel:hold:1:0:", Hold("", 0)),
        ("redis_ha.sentinel:hold:1:100u:", Hold("", 100, is_undecided=True)),
        ("redis_ha.sentinel:hold:1:100:a:b%", Hold("a:b%", 100)),
    ],
)
def test_hold_marker_round_trips_through_masteruser_setting(stored: str, hold: Hold) -> None:
    assert (hold.marker, hold_of(node_with(stored)), is_held(node_with(stored))) == (stored, hold, True)


def test_hold_marker_of_newer_format_is_detected_but_not_parsed() -> None:
    later = node_with("redis_ha.sentinel:hold:2::")
    assert (is_held(later), hold_of(later)) == (True, None)


def test_ordinary_masteruser_is_not_mistaken_for_hold_marker() -> None:
    assert (is_held(node_with("replication")), hold_of(node_with("")), is_held(None)) == (False, None, False)
