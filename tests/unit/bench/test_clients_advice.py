# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The code that the page on client libraries offers to users of redis-py does what the page says."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
import redis
from redis.sentinel import MasterNotFoundError, Sentinel

PAGE = Path(__file__).resolve().parents[3] / "docs/reference/clients.md"


def advised() -> dict[str, Any]:
    section = PAGE.read_text().partition("## redis-py and valkey-py\n")[2]
    block = re.search(r"```python\n(.*?)```", section, re.DOTALL)
    assert block
    names: dict[str, Any] = {}
    exec(block[1], names)
    return names


class Write:
    """A write that is refused with each of these errors, and then succeeds."""

    def __init__(self, refused: list[Exception]) -> None:
        self.refused = refused

    def __call__(self) -> str:
        if self.refused:
            raise self.refused.pop()
        return "done"


@pytest.mark.parametrize(
    "refusal",
    [
        redis.ReadOnlyError("You can't write against a read only replica."),
        redis.ConnectionError("The previous master is now a slave"),
        redis.ResponseError("NOREPLICAS Not enough good replicas to write."),
        MasterNotFoundError("No master found for 'mymaster'"),
    ],
)
def test_documented_retry_helper_resends_rejected_write(refusal: Exception) -> None:
    assert advised()["retry"](Write([refusal, refusal]), pause_s=0) == "done"


@pytest.mark.parametrize("lost", [redis.ConnectionError("Connection closed by server."), redis.TimeoutError("Timeout")])
def test_documented_retry_helper_does_not_resend_write_after_lost_reply(lost: Exception) -> None:
    write = Write([lost])
    with pytest.raises(type(lost)):
        advised()["retry"](write, pause_s=0)
    assert not write.refused


def test_documented_retry_helper_raises_after_last_attempt() -> None:
    write = Write([redis.ReadOnlyError("READONLY") for _attempt in range(5)])
    with pytest.raises(redis.ReadOnlyError):
        advised()["retry"](write, attempts=3, pause_s=0)
    assert len(write.refused) == 2


def test_documented_retry_helper_raises_unrelated_error_immediately() -> None:
    write = Write([redis.ResponseError("WRONGTYPE"), redis.ResponseError("WRONGTYPE")])
    with pytest.raises(redis.ResponseError):
        advised()["retry"](write, pause_s=0)
    assert len(write.refused) == 1


def test_redis_py_sentinel_client_does_not_retry_by_default() -> None:
    master = Sentinel([("127.0.0.1", 1)]).master_for("mymaster")
    assert master.connection_pool.make_connection().retry.get_retries() == 0


def test_documented_java_snippets_match_benchmark_code() -> None:
    applications = PAGE.parents[2] / "tests" / "lab" / "clients"
    measured = " ".join(word for path in applications.glob("*/Application.java") for word in path.read_text().split())
    snippets = re.findall(r"(?<=```java\n).*?(?=```)|cancelOnError\(.*?\)", PAGE.read_text(), re.DOTALL)
    assert [" ".join(snippet.split()) in measured for snippet in snippets] == [True, True]
