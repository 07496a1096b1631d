# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which commands read a node's users. The integration test test_many_users.py compares the lines with real servers."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.users import USERS_AT_ONCE, read_users
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ReplyError
from unit.builders import OM, master_node
from unit.scripted import ScriptedFleet

REFUSED = ReplyError("server", "NOPERM", "this user has no permissions")
SELECTOR = ["commands", "-@all +get", "keys", "%R~a", "channels", ""]
USER = [
    "flags",
    ["on"],
    "passwords",
    ["ab"],
    "commands",
    "+@all",
    "keys",
    "~*",
    "channels",
    "&*",
    "selectors",
    [SELECTOR],
]
MANY = USERS_AT_ONCE + 1


def read(version, count, **changed):
    answers = {"USERS": [f"u{it}" for it in range(count)], "GETUSER": USER, "LIST": ["listed"], **changed}
    pool = ScriptedFleet([], {OM: lambda words: answers[words[1]]})
    found = read_users(pool.node(OM), replace(master_node(), compatible_version=version))
    pool.close()
    return found


def test_many_users_of_an_old_server_are_read_one_by_one():
    expected = [f"user u{it} on #ab ~* &* +@all (%R~a resetchannels -@all +get)" for it in range(MANY)]
    assert read((7, 0, 15), MANY) == expected


@pytest.mark.parametrize(
    ("version", "count", "changed"),
    [
        pytest.param((7, 2, 4), MANY, {}, id="quick server"),
        pytest.param((7, 0, 15), USERS_AT_ONCE, {}, id="few users"),
        pytest.param((7, 0, 15), MANY, {"USERS": REFUSED}, id="no names"),
        pytest.param((7, 0, 15), MANY, {"GETUSER": REFUSED}, id="no single user"),
        pytest.param((7, 0, 15), MANY, {"GETUSER": None}, id="deleted meanwhile"),
    ],
)
def test_all_users_are_listed_at_once_if_that_is_quick_or_the_only_way(version, count, changed):
    assert read(version, count, **changed) == ["listed"]
    assert read(version, count, **changed, LIST=REFUSED) is None
