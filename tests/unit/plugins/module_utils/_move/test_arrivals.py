# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which connections of the new master show that a writer has arrived there."""

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import ClientRow
from ansible_collections.redis_ha.sentinel.plugins.module_utils._move import arrivals


@pytest.mark.parametrize(
    ("command", "has_arrived"),
    [("set", True), ("get", True), ("ping", False), ("client|list", False), ("client", False), ("config|get", False)],
)
def test_other_connection_of_the_run_does_not_pass_for_a_writer_on_the_same_host(command, has_arrived, monkeypatch):
    def row(last):
        return ClientRow(1, "", "192.0.2.5:50000", "default", "N", last, idle_s=0)

    monkeypatch.setattr(arrivals, "other_connections", lambda *_: (2, [row(command)]))
    watch = arrivals.Arrivals(Address("192.0.2.2", 6379), [row("set")])
    watch.look(None)
    assert watch.unseen == ([] if has_arrived else [row("set")])
