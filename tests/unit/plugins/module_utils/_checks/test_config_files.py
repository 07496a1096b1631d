# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether Sentinels and nodes can save their configuration."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.config_files import role_changers
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.context import AFTER, BEFORE
from unit.builders import L0, L1, L2, OM, R, S, master_entry, master_node, replica_node
from unit.situations import (
    Case,
    after,
    before,
    follower,
    new_master,
    nodes,
    nodes_after,
    views,
)

FILE = {"loading": "0", "config_file": "/etc/redis.conf"}


OF_THE_IMAGE = ("/usr/local/lib/redis/modules//rejson.so",)
NO_ARGUMENTS = ("no node with a configuration file is known to get modules on its command line",)
SPOILS = (
    "a CONFIG REWRITE, as in a switchover or failover, spoils {}, because Valkey 8.1.0 and 8.1.1 do not escape"
    " backslashes and double quotes. After a restart, such a node does not start or cannot log in to its master"
)


DOWN = views(master=master_entry(flags=frozenset({"master", "s_down", "o_down"})))

CASES = [
    Case(
        "the official image in an outage",
        "module_arguments",
        before(DOWN, nodes=nodes(replica_node(R, info=FILE, module_paths=OF_THE_IMAGE))),
        "warning",
        (
            "modules are loaded with --loadmodule on 10.0.0.2:6379. If a node can write its configuration file,"
            " every switchover, failover or CONFIG REWRITE adds them to it, and then the node cannot start again",
        ),
    ),
    Case(
        "a user is included in an outage",
        "included_users",
        before(DOWN, nodes=nodes(replica_node(R, info=FILE, included={"user": ("/users.conf",)}))),
        "warning",
        (
            "10.0.0.2:6379 has user lines in the included file /users.conf: a CONFIG REWRITE, as in a switchover or"
            " failover, repeats them in /etc/redis.conf, and then the node cannot start",
        ),
    ),
    Case(
        "the official image",
        "module_arguments",
        before(nodes=nodes(master_node(info=FILE, module_paths=OF_THE_IMAGE))),
        "critical",
        (
            "modules are loaded with --loadmodule on 10.0.0.1:6379. If a node can write its configuration file,"
            " every switchover, failover or CONFIG REWRITE adds them to it, and then the node cannot start again",
        ),
    ),
    Case(
        "the official image without a file",
        "module_arguments",
        before(nodes=nodes(master_node(info={"config_file": ""}, module_paths=OF_THE_IMAGE))),
        "ok",
        NO_ARGUMENTS,
    ),
    Case(
        "the modules of a package",
        "module_arguments",
        before(nodes=nodes(master_node(info=FILE, module_paths=("/usr/lib/redis/modules/rejson.so",)))),
        "ok",
        NO_ARGUMENTS,
    ),
    Case(
        "a rewrite spoils a password",
        "included_users",
        before(nodes=nodes(master_node(info=FILE, spoiled_by_rewrite=("masterauth", "requirepass")))),
        "critical",
        (SPOILS.format("masterauth, requirepass on 10.0.0.1:6379"),),
    ),
    Case(
        "a rewrite spoils a password in an outage",
        "included_users",
        before(DOWN, nodes=nodes(replica_node(R, info=FILE, spoiled_by_rewrite=("masterauth",)))),
        "warning",
        (SPOILS.format("masterauth on 10.0.0.2:6379"),),
    ),
    Case(
        "no user is included",
        "included_users",
        before(),
        "ok",
        ("no included file that can be read from here has a user or loadmodule line that prevents a restart",),
    ),
    Case(
        "a user is included",
        "included_users",
        before(nodes=nodes(master_node(info={"config_file": "/redis.conf"}, included={"user": ("/users.conf",)}))),
        "critical",
        (
            "10.0.0.1:6379 has user lines in the included file /users.conf: a CONFIG REWRITE, as in a switchover or"
            " failover, repeats them in /redis.conf, and then the node"
            " cannot start",
        ),
    ),
    Case(
        "saved",
        "sentinel_config_writable",
        before(config_saves={L0: "", L1: "", L2: ""}),
        "ok",
        ("every reachable Sentinel saved its configuration",),
        "",
    ),
    Case(
        "one cannot save",
        "sentinel_config_writable",
        before(config_saves={L0: "", L1: "ERR Failed to save config file. Check server logs.", L2: ""}),
        "critical",
        (
            "Sentinel 10.0.0.2:26379 did not confirm that it can save its configuration: ERR Failed to save config file. Check server logs.",
        ),
        "Check that its disk is not full, and that it may write its configuration file and directory. Then send it SENTINEL FLUSHCONFIG. "
        "Until it can save, a restart gives it the master address in that file, which may be outdated.",
    ),
    Case(
        "too old to say",
        "sentinel_config_writable",
        before(views(version=(6, 2, 5)), config_saves={L0: "", L1: "", L2: ""}),
        "ok",
        (
            "not known: before Redis 7.0 a Sentinel answers OK even if it could not save (10.0.0.1:26379, 10.0.0.2:26379, 10.0.0.3:26379)",
        ),
    ),
    Case("nobody asked", "sentinel_config_writable", before(), "", ()),
    Case(
        "all can save",
        "node_config_writable",
        before(role_saves={OM: "", R: "", S: ""}),
        "ok",
        ("CONFIG REWRITE succeeded on 3 nodes",),
    ),
    Case(
        "a replica cannot save",
        "node_config_writable",
        before(role_saves={OM: "", R: "ERR Rewriting config file: Permission denied", S: ""}),
        "critical",
        (
            "10.0.0.2:6379 did not confirm that it can save its configuration: ERR Rewriting config file: Permission denied",
        ),
    ),
    Case(
        "files",
        "config_file",
        before(nodes=nodes(master_node(info={"config_file": "redis.conf"}))),
        "ok",
        ("every reachable node was started with a configuration file",),
        "",
    ),
    Case(
        "no file",
        "config_file",
        before(nodes=nodes(master_node(info={"config_file": ""}))),
        "warning",
        ("10.0.0.1:6379 has no configuration file, so its role cannot be saved",),
        "Start each node from a file that it can write to. Otherwise it returns to its original role at each restart, and Sentinel needs about 20 s to correct "
        "that.",
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_checks_report_config_files_that_cannot_be_rewritten_safely(case: Case) -> None:
    case.verify()


def test_config_rewrite_check_selects_only_nodes_that_change_role_and_have_file() -> None:
    steered = {"replica-priority": "1000000100", "min-replicas-to-write": "0", "min-replicas-max-lag": "10"}
    ours = nodes(master_node(info=FILE), replica_node(R, info=FILE), replica_node(S, info=FILE, config=steered))
    assert role_changers(before(nodes=ours), BEFORE) == [OM, R]
    of_image = nodes(master_node(info=FILE, module_paths=OF_THE_IMAGE), replica_node(R, info=FILE))
    assert role_changers(before(nodes=of_image), BEFORE) == [R]
    assert role_changers(before(nodes=nodes(master_node(info={"config_file": ""}))), BEFORE) == []
    moved = after(nodes=nodes_after(follower(OM, info=FILE), follower(S, info=FILE), new_master(info=FILE)))
    assert role_changers(moved, AFTER) == [OM, R]
    assert role_changers(after(nodes=nodes_after(master_node(info=FILE))), AFTER) == []
