# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which messages of a module count as orders."""

from __future__ import annotations

import pytest

from lab.faults.write_commands import mutating_commands, parse_commands


def message(*commands: str) -> bytes:
    """The commands as the bytes that a client sends."""
    packed = b""
    for command in commands:
        words = [word.encode() for word in command.split(" ")]
        packed += b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)
    return packed


def test_command_parser_handles_pipelining_and_resp_syntax_inside_values() -> None:
    assert parse_commands(message("MULTI") + message("SET key *2\r\n")) == [["MULTI"], ["SET", "key", "*2\r\n"]]


@pytest.mark.parametrize(
    "command",
    [
        "REPLICAOF 127.0.0.1 6379",
        "replicaof no one",
        "CLIENT PAUSE 1000 WRITE",
        "CLIENT KILL TYPE normal",
        "CONFIG SET replica-priority 100",
        "CONFIG REWRITE",
        "SENTINEL FAILOVER mymaster",
        "SENTINEL SET mymaster failover-timeout 1000",
        "PUBLISH __sentinel__:hello 127.0.0.1,26379,id,7,mymaster,127.0.0.1,6380,7",
        "A-COMMAND-THAT-NOBODY-KNOWS",
    ],
)
def test_state_changing_and_unknown_commands_count_as_mutating(command: str) -> None:
    assert mutating_commands(parse_commands(message(command))) == [command.split(" ")]


@pytest.mark.parametrize(
    "command",
    [
        "INFO replication",
        "CONFIG GET replica-priority",
        "CLIENT LIST",
        "CLIENT SETNAME redis_ha.sentinel:1",
        "SENTINEL MASTER mymaster",
        "SENTINEL FAILOVER redis_ha.sentinel:no-such-master",
        "PUBLISH __sentinel__:hello x",
        "MULTI",
        "EXEC",
    ],
)
def test_read_only_commands_and_no_op_probes_do_not_count_as_mutating(command: str) -> None:
    assert mutating_commands(parse_commands(message(command))) == []


def test_discarded_transaction_does_not_count_as_mutating() -> None:
    assert mutating_commands(parse_commands(message("REPLICAOF NO ONE", "DISCARD"))) == []
    assert mutating_commands(parse_commands(message("INFO replication", "REPLICAOF NO ONE", "EXEC"))) == [
        ["REPLICAOF", "NO", "ONE"]
    ]
