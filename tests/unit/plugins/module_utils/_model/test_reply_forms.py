# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Replies that no Redis sends are told from those that it does."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.replies import (
    parse_event,
    parse_hello,
    parse_replication,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.reply_forms import why_garbled

NO_PORTS = ["abc", "", "-1", "65536", "9" * 5000, "\u00b2"]


@pytest.mark.parametrize(
    ("command", "reply"),
    [
        ("INFO", "# Replication\r\nmaster_port:6379\r\nmaster_last_io_seconds_ago:-1\r\n"),
        ("ROLE", ["slave", "10.0.0.1", 6379, "connect", -1]),
        ("ROLE", ["sentinel", ["mymaster"]]),
        ("ROLE", "QUEUED"),
        ("SENTINEL GET-MASTER-ADDR-BY-NAME x", None),
        ("SENTINEL REPLICAS x", [["ip", "10.0.0.2", "port", "0"]]),
        ("CONFIG GET x", []),
        ("PING", 1),
    ],
)
def test_well_formed_reply_passes_validation(command: str, reply: Any) -> None:
    assert why_garbled(command.split(), reply) == ""


@pytest.mark.parametrize(
    ("command", "reply"),
    [
        ("INFO", None),
        ("INFO", "# Stats\r\nsync_full:1x\r\n"),
        ("ROLE", []),
        ("ROLE", ["slave", "10.0.0.1", 6379]),
        ("ROLE", ["master", "many"]),
        ("CLIENT ID", "7"),
        ("MODULE LIST", [[["name"], "x"]]),
        ("SENTINEL MASTER x", ["ip"]),
        ("SENTINEL SENTINELS x", "OK"),
        ("SENTINEL GET-MASTER-ADDR-BY-NAME x", ["10.0.0.1"]),
    ],
)
def test_malformed_reply_is_reported_with_command_name(command: str, reply: Any) -> None:
    assert why_garbled(command.split(), reply).startswith(f"its reply to {command.removesuffix(' x')} has ")


@pytest.mark.parametrize("port", NO_PORTS, ids=lambda port: ascii(port[:9]))
def test_a_garbled_port_never_becomes_an_address(port: str) -> None:
    assert why_garbled(("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "x"), ["10.0.0.1", port]).endswith("for a port")
    assert why_garbled(("SENTINEL", "MASTERS"), [["port", port]]).endswith("for a port")
    assert parse_event("+switch-master", f"x 10.0.0.1 6379 10.0.0.2 {port}").instance is None
    assert parse_hello(f"10.0.0.1,{port},id,1,x,10.0.0.2,6379,1") is None
    assert parse_replication({"slave0": f"ip=10.0.0.2,port={port}"}).attached[0].address.port == 0
