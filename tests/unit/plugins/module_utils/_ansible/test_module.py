# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The frame of every module: it reads the options, returns one result whatever happens, and lets no signal interrupt a run."""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from ansible.module_utils import basic
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible import module as _module
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.module import run_module, stop_on_signals
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.redis_py import redis_py_to_install
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import (
    AuthError,
    LinkError,
    ReplyError,
    failure,
)

SERVER = "192.0.2.11:26379"
Run = Callable[..., dict[str, Any]]
Call = Callable[..., tuple[int, dict[str, Any]]]


@pytest.fixture(autouse=True)
def _bare_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    for spec in CONNECTION.values():
        for name in spec.get("fallback", (None, ()))[1]:
            monkeypatch.delenv(name, raising=False)


@pytest.fixture
def call(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Call:
    """Return a function that runs a module with these options, and returns its exit code and its result."""

    def run(run: Run, options: dict[str, Any] | None = None, **more: Any) -> tuple[int, dict[str, Any]]:
        args = json.dumps({"ANSIBLE_MODULE_ARGS": options or {}}).encode()
        monkeypatch.setattr(basic, "_ANSIBLE_ARGS", args)
        monkeypatch.setattr(basic, "_ANSIBLE_PROFILE", "legacy", raising=False)
        with pytest.raises(SystemExit) as end:
            run_module({"master_name": {"type": "str", "default": "orders"}}, run, **more)
        result: dict[str, Any] = json.loads(capsys.readouterr().out)
        return int(str(end.value.code)), result

    return run


@pytest.fixture
def closed(monkeypatch: pytest.MonkeyPatch) -> list[ConnectionPool]:
    """The fleets that were closed."""
    fleets: list[ConnectionPool] = []

    def close(pool: ConnectionPool) -> None:
        fleets.append(pool)

    monkeypatch.setattr(ConnectionPool, "close", close)
    return fleets


def never(_module: Any, _fleet: ConnectionPool) -> dict[str, Any]:
    pytest.fail("it runs")


def test_run_module_passes_options_returns_result_and_closes_connections(
    call: Call, closed: list[ConnectionPool]
) -> None:
    def run(module: Any, pool: ConnectionPool) -> dict[str, Any]:
        assert pool.options.sentinels == (Address("192.0.2.11", 26379),)
        assert closed == []
        return {"changed": True, "name": module.params["master_name"]}

    code, result = call(run, {"sentinels": [SERVER]})
    assert (code, result["changed"], result["name"]) == (0, True, "orders")
    assert len(closed) == 1


def test_failed_result_fails_task_and_keeps_result_fields(call: Call) -> None:
    code, result = call(lambda *_: {"failed": True, "changed": True, "msg": "left to do", "outcome": "incomplete"})
    assert (code, result["failed"], result["changed"], result["outcome"]) == (1, True, True, "incomplete")


@pytest.mark.parametrize(
    ("error", "code", "words"),
    [
        (failure("sentinels_missing", "no Sentinel answers"), "sentinels_missing", "no Sentinel answers"),
        (
            LinkError(SERVER, "the reply timed out"),
            "sentinel_unreachable",
            f"{SERVER}: the reply timed out",
        ),
        (AuthError(SERVER, "it refuses the login"), "sentinel_auth", "it refuses the login"),
        (ReplyError(SERVER, "NOPERM", "no permission"), "sentinel_not_permitted", "NOPERM no permission"),
    ],
    ids=["deployment", "connection", "login", "permission"],
)
def test_known_exception_becomes_failed_result_with_code_message_and_remedy(
    call: Call, closed: list[ConnectionPool], error: Exception, code: str, words: str
) -> None:
    def run(*_: Any) -> dict[str, Any]:
        raise error

    exit_code, result = call(run, result_on_error={"outcome": None})
    assert (exit_code, result["failed"], result["changed"], result["error"]) == (1, True, False, code)
    assert words in result["msg"]
    assert result["remedy"]
    assert result["outcome"] is None
    assert len(closed) == 1


def test_unexpected_exception_still_closes_connections(call: Call, closed: list[ConnectionPool]) -> None:
    def run(*_: Any) -> dict[str, Any]:
        raise ZeroDivisionError

    with pytest.raises(ZeroDivisionError):
        call(run)
    assert len(closed) == 1


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"connect_timeout": 1000}, "connect_timeout=1000"),
        ({"sentinels": []}, "sentinels is empty"),
        ({"tls": True, "ca_certs": "/no/such/ca.pem"}, "/no/such/ca.pem"),
    ],
    ids=["range", "nobody to ask", "certificate"],
)
def test_invalid_option_is_refused_before_contacting_servers(call: Call, options: dict[str, Any], words: str) -> None:
    code, result = call(never, options, result_on_error={"checks": []})
    assert (code, result["error"], result["checks"]) == (1, "option_invalid", [])
    assert words in result["msg"]


def test_client_certificate_without_key_fails_module(call: Call) -> None:
    code, result = call(never, {"client_cert_file": "/cert.pem"})
    assert code == 1
    assert "client_key_file" in result["msg"]


def test_missing_redis_py_fails_with_install_advice(call: Call, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_module, "REDIS_IMPORT_ERROR", "Traceback: No module named 'redis'")
    code, result = call(never, result_on_error={"outcome": None})
    assert (code, result["error"], result["outcome"], result["changed"]) == (1, "library_missing", None, False)
    assert result["remedy"] == f"Install redis-py {redis_py_to_install()} or later for the Python that runs the module."
    assert "redis (redis-py)" in result["msg"]


def test_advised_redis_py_version_depends_on_python_version() -> None:
    assert [redis_py_to_install(python) for python in ((3, 9), (3, 11))] == ["3.5", "3.5"]
    assert [redis_py_to_install(python) for python in ((3, 12), (3, 14))] == ["4.3.4", "4.3.4"]


def test_outdated_redis_py_fails_with_installed_and_required_version(
    call: Call, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_module, "redis_py_version", lambda: (3, 4, 1))
    code, result = call(never)
    assert (code, result["error"]) == (1, "library_too_old")
    assert result["msg"] == f"redis-py 3.4.1 is too old, {redis_py_to_install()} or later is required."


# ---- signals ---------------------------------------------------------------------------------------------------------


@pytest.fixture
def _handlers() -> Iterator[None]:
    before = {number: signal.getsignal(number) for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP)}
    yield
    for number, handler in before.items():
        signal.signal(number, handler)


@pytest.mark.usefixtures("_handlers")
@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT, signal.SIGHUP])
def test_termination_signal_sets_stop_flag_instead_of_killing_module(number: int) -> None:
    signal.signal(number, lambda _number, _frame: pytest.fail("the module does not catch it"))
    stopped = stop_on_signals()
    assert not stopped()
    os.kill(os.getpid(), number)
    assert stopped()


@pytest.mark.usefixtures("_handlers")
def test_sighup_stays_ignored_under_nohup() -> None:
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    stopped = stop_on_signals()
    os.kill(os.getpid(), signal.SIGHUP)
    assert not stopped()
