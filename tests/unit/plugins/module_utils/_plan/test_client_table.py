# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which frameworks the plan warns of, and who counts as having reached the new master."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.profile import Clients, Profile
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import ClientRow
from ansible_collections.redis_ha.sentinel.plugins.module_utils._plan.clients import (
    client_groups,
    framework_notes,
    socket_warnings,
    with_arrivals,
)
from unit.builders import OM, master_node

WRITER = ClientRow(7, "", "10.7.0.1:5000", "app", "N", "set")


@pytest.mark.parametrize(
    ("library", "has_run", "named"),
    [
        ("", "hexists hincrby pexpire wait", "Redisson"),
        ("", "hexists hincrby pexpire", ""),
        ("redis-py", "hexists hincrby pexpire wait xreadgroup", ""),
        ("Lettuce", "xreadgroup", "Spring"),
        ("Lettuce", "xadd", ""),
    ],
)
def test_client_framework_is_detected_from_command_stats(library: str, has_run: str, named: str) -> None:
    rows = (WRITER._replace(library=library),)
    profile = Profile(clients=Clients({}, frozenset(), 0, rows=rows), commands=frozenset(has_run.split()))
    notes = list(framework_notes(master_node(profile=profile), rows))
    assert [named in note for note in notes] == [True] * bool(named)


@pytest.mark.parametrize(
    ("library", "command", "others", "warns"),
    [
        ("", "blpop", 23, True),
        ("redisson", "blpop", 0, True),
        ("", "blpop", 5, False),
        ("", "brpop", 23, False),
        ("redis-py", "blpop", 23, False),
    ],
)
def test_redisson_consumer_is_detected_by_blpop_and_pool_size_or_lib_name(
    library: str, command: str, others: int, warns: bool
) -> None:
    rows = [WRITER._replace(library=library, command=command, flags="b"), *[WRITER._replace(library=library)] * others]
    assert ["take()" in note for note in framework_notes(master_node(), rows)] == [True] * warns


@pytest.mark.parametrize(
    ("stayed", "refused", "reached"), [([], [], True), ([WRITER], [], None), ([], [WRITER], False)]
)
def test_client_group_counts_as_reconnected_only_after_leaving_old_master(
    stayed: list[ClientRow], refused: list[ClientRow], reached: bool | None
) -> None:
    both = [WRITER, WRITER._replace(user="other")]
    groups = with_arrivals(client_groups(both, None), both, stayed, refused)
    assert [group.reached_new_master for group in groups] == [reached, True]


@pytest.mark.parametrize(("by_library", "reached"), [(False, True), (True, None)])
def test_writer_is_recognized_although_only_the_new_master_shows_its_library(by_library, reached) -> None:
    (group,) = with_arrivals(client_groups([WRITER], None), [WRITER._replace(library="redis-py")], [], [], by_library)
    assert group.reached_new_master is reached


@pytest.mark.parametrize(("flags", "command", "warns"), [("U", "get", 1), ("U", "config|get", 0), ("N", "set", 0)])
def test_only_an_application_on_the_unix_socket_gets_a_warning(flags: str, command: str, warns: int) -> None:
    assert len(list(socket_warnings(OM, [WRITER._replace(flags=flags, command=command)]))) == warns
