# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The client libraries, and the settings under which they are measured."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from lab.clients.haproxy import AS_ADVISED, AS_IN_CHARTS
from lab.errors import LabError

OF_A_CLIENT = ("single", "pool", "pipeline", "transaction", "blocking")
OF_A_QUEUE = ("idle", "light", "busy")
"""While the master moves, the worker gets no job, five jobs a second, or more than it can do."""
USUAL_WORKS = (*OF_A_CLIENT, *OF_A_QUEUE, "stream", "lock")
WORKS = (*USUAL_WORKS, "unawaited")
"""The last one keeps a processor busy, so it is done only when it is asked for."""
_OF_AN_EVENT_LOOP = (*OF_A_CLIENT, "unawaited")


@dataclass(frozen=True)
class Library:
    """A library in one version, with one set of settings.

    Attributes:
        name: What the command line and the tables call it. A slash is followed by the name of settings that are not the defaults.
        runtime: One of `runtimes.RUNTIMES`.
        driver: What the program of that runtime calls it.
        package: The package whose version is that of the library.
        pooled: Whether one client object has a pool of connections.
        job_ms: The time between two jobs of a busy queue.
        settings: What differs from the defaults, in the form that the program understands.
    """

    name: str
    runtime: str
    driver: str
    package: str
    works: tuple[str, ...] = OF_A_CLIENT
    pooled: bool = False
    job_ms: int = 10
    settings: Mapping[str, Any] = field(default_factory=dict, hash=False)


AT_THEIR_DEFAULTS = (
    Library("redis-py", "python", "redis", "redis", pooled=True),
    Library("redis-py-5", "python-older", "redis", "redis", pooled=True),
    Library("redis-py-asyncio", "python", "redis.asyncio", "redis", pooled=True),
    Library("valkey-py", "python", "valkey", "valkey", pooled=True),
    Library("valkey-py-asyncio", "python", "valkey.asyncio", "valkey", pooled=True),
    Library("coredis", "python", "coredis", "coredis", pooled=True),
    Library("ioredis", "node", "ioredis", "ioredis", _OF_AN_EVENT_LOOP),
    Library("ioredis-5.7", "node", "ioredis-5.7", "ioredis-5.7", _OF_AN_EVENT_LOOP),
    Library("iovalkey", "node", "iovalkey", "iovalkey", _OF_AN_EVENT_LOOP),
    Library("node-redis", "node", "redis", "redis", _OF_AN_EVENT_LOOP),
    Library("lettuce", "java", "lettuce", "lettuce-core", _OF_AN_EVENT_LOOP),
    Library("lettuce-master-replica", "java", "lettuce-master-replica", "lettuce-core", ("single",)),
    Library("spring-data-redis", "java", "spring", "spring-data-redis"),
    Library("spring-boot", "spring", "spring-boot", "spring-boot", ("single", "stream")),
    Library(
        "spring-boot-replicas",
        "spring",
        "spring-boot",
        "spring-boot",
        ("single",),
        settings={"spring.data.redis.lettuce.read-from": "replica-preferred"},
    ),
    Library("jedis", "java", "jedis", "jedis", pooled=True),
    Library("redisson", "java", "redisson", "redisson", (*OF_A_CLIENT, "lock"), pooled=True),
    Library("go-redis", "go", "go-redis", "github.com/redis/go-redis/v9", pooled=True),
    Library("rueidis", "go", "rueidis", "github.com/redis/rueidis", pooled=True),
    Library("valkey-go", "go", "valkey-go", "github.com/valkey-io/valkey-go", ("single", "transaction"), pooled=True),
    Library("vertx", "java", "vertx", "vertx-redis-client", ("single",), pooled=True),
    Library("redis-rb", "ruby", "redis", "ruby-redis"),
    Library("redis-rb-4", "ruby-older", "redis", "ruby-redis"),
    # With Sentinel this version of predis has no transactions.
    Library("predis", "php", "predis", "php-predis", ("single", "pool", "pipeline", "blocking")),
    Library("phpredis", "php", "phpredis", "php-redis"),
    Library("redis.pm", "perl", "redis", "libredis-perl"),
    Library("redis-py-haproxy", "python", "proxied", "redis", pooled=True, settings={"proxy": AS_IN_CHARTS}),
    Library("celery", "python", "celery", "celery", OF_A_QUEUE),
    Library("celery-5.5", "python-older", "celery", "celery", OF_A_QUEUE),
    # RQ starts a process for each job.
    Library("rq", "python", "rq", "rq", OF_A_QUEUE, job_ms=50),
    Library("rq-2.6", "python-older", "rq", "rq", OF_A_QUEUE, job_ms=50),
    Library("arq", "arq", "arq", "arq", OF_A_QUEUE, job_ms=100),
    Library("bullmq", "node", "bullmq", "bullmq", OF_A_QUEUE),
    Library("sidekiq", "ruby", "sidekiq", "ruby-sidekiq", OF_A_QUEUE),
)


def _with(name: str, label: str, **settings: Any) -> Library:
    (library,) = (it for it in AT_THEIR_DEFAULTS if it.name == name)
    return replace(library, name=f"{name}/{label}", settings=settings)


AS_THE_MANUAL_ADVISES = (
    _with("redis-py", "retry", retry_refused=True),
    _with("valkey-py", "retry", retry_refused=True),
    _with("celery-5.5", "channel-retry", broker_channel_error_retry=True),
    _with("ioredis", "reconnectOnError", reconnect_on_readonly=True),
    _with("ioredis", "retryStrategy", retry_sooner=True),
    _with("iovalkey", "reconnectOnError", reconnect_on_readonly=True),
    _with("spring-boot", "cancelOnError", keep_listening=True),
    _with("redisson", "release", release_all=True),
    _with("redis.pm", "new-client", new_client=True),
    _with("redis-py-haproxy", "shutdown-sessions", proxy=AS_ADVISED),
)
LIBRARIES = (*AT_THEIR_DEFAULTS, *AS_THE_MANUAL_ADVISES)

CLUSTER_CLIENTS = {
    it.name: replace(it, name=f"{it.name}-cluster", driver=f"{it.driver}-cluster", works=("single",))
    for it in AT_THEIR_DEFAULTS
    if it.name in ("ioredis", "lettuce")
}
"""The cluster client of a library, at its defaults, by the name of that library."""


def find_library(name: str) -> Library:
    """Return the library of this name.

    Raises:
        LabError: There is none.
    """
    for library in LIBRARIES:
        if library.name == name:
            return library
    raise LabError(f"no library {name!r}; there are {', '.join(library.name for library in LIBRARIES)}")
