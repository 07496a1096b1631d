# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the messages of a module as a server does, and tells which of them are orders: those that change something."""

from __future__ import annotations

from collections.abc import Sequence

QUESTIONS = frozenset(
    [
        "AUTH",
        "COMMAND",
        "DBSIZE",
        "ECHO",
        "EVAL_RO",
        "EVAL_RO",
        "EXEC",
        "HELLO",
        "INFO",
        "MULTI",
        "PING",
        "PSUBSCRIBE",
        "PUBSUB",
        "PUNSUBSCRIBE",
        "ROLE",
        "SELECT",
        "SUBSCRIBE",
        "TIME",
        "UNSUBSCRIBE",
        "WAIT",
    ]
)
"""Commands that change nothing that other clients can see."""
CHANGES = {
    "ACL": frozenset(("DELUSER", "LOAD", "SAVE", "SETUSER")),
    "CLIENT": frozenset(("KILL", "PAUSE", "UNPAUSE")),
    "CONFIG": frozenset(("SET", "REWRITE", "RESETSTAT")),
    "MODULE": frozenset(("LOAD", "LOADEX", "UNLOAD")),
    "SENTINEL": frozenset(
        ("CONFIG", "DEBUG", "FAILOVER", "FLUSHCONFIG", "MONITOR", "REMOVE", "RESET", "SET", "SIMULATE-FAILURE")
    ),
}
"""Commands of which only these subcommands change something."""
_HELLO_FIELDS = 8
_NOBODY = "redis_ha.sentinel:"
"""The prefix of a master's name that does not exist. With such a name the module tests whether it is permitted to give an order."""

Command = list[str]


def parse_commands(message: bytes) -> list[Command]:
    """Return the commands of a message, as a server reads them."""
    return _split(message)[0]


def _split(message: bytes) -> tuple[list[Command], bytes]:
    """Return the complete commands of a message, and the rest. redis-py sends a long argument in a write of its own."""
    commands: list[Command] = []
    while b"\r\n" in message:
        head, _end, rest = message.partition(b"\r\n")
        words = []
        for _number in range(int(head[1:])):
            length, end, rest = rest.partition(b"\r\n")
            if not end or len(rest) < (size := int(length[1:])) + 2:
                return commands, message
            words.append(rest[:size].decode(errors="replace"))
            rest = rest[size + 2 :]
        commands.append(words)
        message = rest
    return commands, message


def offset_of_mutating_command(message: bytes, behind: bool = False) -> int:
    """Return where the first order of a message begins, or with `behind` where it ends. Without an order, that of the last command."""
    begins = ends = 0
    for command in parse_commands(message):
        begins = ends
        ends += len(f"*{len(command)}\r\n") + len(packed_words(command))
        if _changes(command):
            break
    return ends if behind else begins


def packed_words(words: Sequence[str]) -> bytes:
    """Return words of a command as they are sent."""
    return b"".join(b"$%d\r\n%b\r\n" % (len(word), word) for word in map(str.encode, words))


def mutating_commands(commands: Sequence[Command]) -> list[Command]:
    """Return the commands that change something. A transaction that is discarded has none."""
    if commands and commands[-1][0].upper() == "DISCARD":
        return []
    return [command for command in commands if _changes(command)]


def _changes(command: Command) -> bool:
    name = command[0].upper()
    if any(word.startswith(_NOBODY) for word in command[2:3]):
        return False
    if [word.upper() for word in command[:3]] == ["SENTINEL", "CONFIG", "GET"]:
        return False
    if name in CHANGES:
        return len(command) > 1 and command[1].upper() in CHANGES[name]
    if name == "PUBLISH" and len(command) > 2:
        # Sentinel ignores a hello that does not have all its fields.
        return len(command[2].split(",")) == _HELLO_FIELDS
    return name not in QUESTIONS


class TransactionTracker:
    """Tells which commands a message makes a server run. Those of a transaction run with its EXEC."""

    def __init__(self) -> None:
        self._queued: dict[object, list[Command]] = {}
        self._unfinished: dict[object, bytes] = {}

    def run_by(self, connection: object, message: bytes) -> list[Command]:
        """Return the commands that run when this message arrives."""
        running = []
        commands, self._unfinished[connection] = _split(self._unfinished.get(connection, b"") + message)
        for command in commands:
            name = command[0].upper()
            if name == "MULTI":
                self._queued[connection] = []
            elif name in ("EXEC", "DISCARD"):
                running += self._queued.pop(connection, []) * (name == "EXEC")
            else:
                self._queued.get(connection, running).append(command)
        return running
