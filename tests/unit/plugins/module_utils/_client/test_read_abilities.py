# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a rolling maintenance notes about the servers of a host before and after its turn."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.abilities import read_abilities
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ReplyError
from unit.builders import L0, L1, L2, NAME, OM, R, S, snapshot
from unit.scripted import ScriptedFleet

HASH, OTHER_HASH = "a" * 64, "b" * 64
REFUSED = ReplyError("server", "NOPERM", "this user has no permissions")


def server(password_hash=HASH, calls="ping", refuses=()):
    """A node or Sentinel that has run the command `calls`, has one client of the user app, and does not know LMOVE."""
    answers = {
        "INFO commandstats": f"cmdstat_{calls}:calls=5,usec=1\n",
        "CLIENT ID": 1,
        "CLIENT LIST": "id=1 addr=192.0.2.9:1 flags=N user=ours\nid=2 addr=192.0.2.9:2 flags=N cmd=get user=app\n",
        "ACL LIST": [f"user app on #{password_hash} ~* +@all", "user gone off nopass ~* +@all"],
        "ACL USERS": ["app", "gone"],
        "ACL DRYRUN": "OK",
        "CONFIG GET": ["unixsocket", ""],
    }

    def answer(words):
        name = " ".join(words[:2])
        if name in refuses:
            return REFUSED
        return [None if it == "lmove" else [it] for it in words[2:]] if name == "COMMAND INFO" else answers[name]

    return answer


def read(address, changed):
    pool = ScriptedFleet([], {**dict.fromkeys((OM, R, S, L0, L1, L2), server()), **changed})
    found = read_abilities(pool, {NAME: snapshot()}, [str(address)])
    pool.close()
    assert list(found["abilities"]) == [str(address)]
    assert HASH not in str(found), "the answer goes into the state file"
    return found["abilities"][str(address)], found["calls"]


def test_node_is_asked_for_the_commands_that_clients_call_on_the_other_nodes():
    own, calls = read(R, {OM: server(calls="lmove"), S: server(calls="get"), R: server(calls="hget")})
    assert calls == {NAME: {"lmove": 5, "get": 5}}
    assert {"get", "lmove", "hget"} & set(own["commands"]) == {"get"}
    assert (own["users"], own["connected_users"]) == (["app"], ["app"])


def test_refused_question_leaves_its_kind_out_instead_of_showing_a_loss():
    own, _calls = read(R, {R: server(refuses=("ACL LIST", "COMMAND INFO"))})
    assert {"users", "commands", "priority"} & set(own) == {"priority"}


@pytest.mark.parametrize(
    ("sentinel", "passwords", "rights"),
    [
        pytest.param(server(), ["app"], ["app"], id="like its peers"),
        pytest.param(server(OTHER_HASH), [], ["app"], id="another password"),
        pytest.param(server(refuses=("ACL DRYRUN",)), ["app"], None, id="no dry run"),
    ],
)
def test_users_of_a_sentinel_are_compared_with_those_of_its_peers(sentinel, passwords, rights):
    own, _calls = read(L0, {L0: sentinel})
    assert (own["sentinel_passwords"], own.get("sentinel_rights")) == (passwords, rights)
    assert (own["sentinel_users"], own["quorum"]) == (["app"], [NAME])
