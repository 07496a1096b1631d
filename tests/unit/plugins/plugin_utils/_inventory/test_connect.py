# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The clients of plugins on the controller: their options, the environment variables for these, and their errors."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible.errors import AnsibleError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import CONNECTION
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.pool import ConnectionPool
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.redis_py import redis_py_to_install
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import LinkError, ReplyError, failure
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._inventory import connect as _access
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._inventory.connect import open_connection_pool


@pytest.fixture(autouse=True)
def _bare_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    for spec in CONNECTION.values():
        for name in spec.get("fallback", (None, ()))[1]:
            monkeypatch.delenv(name, raising=False)


def refusal(**values: Any) -> str:
    with pytest.raises(AnsibleError) as caught, open_connection_pool(values):
        pytest.fail("it opens")
    return str(caught.value)


def test_unset_connection_options_fall_back_to_environment_or_default(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("REDIS_PASSWORD", "hidden")
    with open_connection_pool({"sentinels": ["192.0.2.11"], "redis_username": "ops", "redis_password": None}) as pool:
        assert pool.options.sentinels == (Address("192.0.2.11", 26379),)
        assert pool.options.node_access == Access("ops", "hidden")
        assert pool.options.connect_timeout_s == 3.0


def test_connection_pool_is_closed_on_success_and_on_exception(monkeypatch: pytest.MonkeyPatch) -> None:
    closed: list[ConnectionPool] = []

    def close(pool: ConnectionPool) -> None:
        closed.append(pool)

    monkeypatch.setattr(ConnectionPool, "close", close)
    with open_connection_pool({}) as pool:
        assert closed == []
    with pytest.raises(ZeroDivisionError), open_connection_pool({}) as other:
        raise ZeroDivisionError
    assert closed == [pool, other]


def test_unknown_connection_option_is_refused_with_list_of_valid_options() -> None:
    said = refusal(sentinel=["192.0.2.11"])
    assert said.startswith("There is no option sentinel. The connection options are sentinels, ")
    assert "renamed_commands" in said


@pytest.mark.parametrize(
    ("values", "said"),
    [
        ({"connect_timeout": "soon"}, "connect_timeout"),
        ({"client_cert_file": "/cert.pem"}, "client_key_file"),
        ({"client_key_file": "/key.pem"}, "client_cert_file"),
        ({"connect_timeout": 1000}, "connect_timeout=1000"),
        ({"sentinels": ["a:b:c"]}, "sentinels='a:b:c': "),
        ({"sentinels": ["a:0"]}, "the port must be from 1 to 65535"),
    ],
    ids=["type", "without its key", "without its certificate", "range", "address", "port"],
)
def test_invalid_connection_option_is_named_in_error(values: dict[str, Any], said: str) -> None:
    assert said in refusal(**values)


def test_missing_ca_certs_file_is_named_in_error(tmp_path: Path) -> None:
    assert str(tmp_path / "ca.pem") in refusal(tls=True, ca_certs=str(tmp_path / "ca.pem"))


@pytest.mark.parametrize(
    ("error", "said"),
    [
        (
            LinkError("192.0.2.11:26379", "the reply timed out"),
            "192.0.2.11:26379: the reply timed out. Check",
        ),
        (ReplyError("192.0.2.11:26379", "NOPERM", "no permission"), "NOPERM no permission. Check this server"),
        (failure("sentinels_missing", "no Sentinel answers"), "no Sentinel answers"),
    ],
    ids=["connection", "answer", "deployment"],
)
def test_connection_and_server_errors_become_ansible_error_without_chained_cause(error: Exception, said: str) -> None:
    with pytest.raises(AnsibleError) as caught, open_connection_pool({}):
        raise error
    assert said in str(caught.value)
    assert caught.value.__cause__ is None, "Ansible would print the cause, which is not masked"


def test_missing_redis_py_fails_with_install_advice_for_controller(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_access, "REDIS_IMPORT_ERROR", "Traceback: No module named 'redis'")
    assert (
        refusal()
        == f"redis-py cannot be imported. Install redis-py {redis_py_to_install()} or later for the Python that runs Ansible."
    )


def test_outdated_redis_py_fails_with_installed_and_required_version(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_access, "redis_py_version", lambda: (3, 4, 1))
    assert refusal().startswith(f"redis-py 3.4.1 is too old. Install redis-py {redis_py_to_install()} or later")
