# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options: their ranges, environment variables and constraints, and the values that are made of them."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.module_utils.common.arg_spec import ModuleArgumentSpecValidator
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.argspec import FAILOVER
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.connection_options import (
    CONNECTION,
    CONNECTION_CONSTRAINTS,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.ranges import RANGES, check_ranges
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.read_connection import connection_options
from ansible_collections.redis_ha.sentinel.plugins.module_utils._ansible.read_move import failover_request
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.tls import Tls
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import RefusedError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.request import Request

ENVIRONMENT = {
    "REDIS_SENTINELS": ("sentinels", "10.0.0.1:26379,10.0.0.2:26379", ["10.0.0.1:26379", "10.0.0.2:26379"]),
    "REDIS_SENTINEL_USERNAME": ("sentinel_username", "ops", "ops"),
    "REDIS_SENTINEL_PASSWORD": ("sentinel_password", "hidden", "hidden"),
    "REDIS_USERNAME": ("redis_username", "ops", "ops"),
    "REDIS_PASSWORD": ("redis_password", "hidden", "hidden"),
    "REDIS_TLS": ("tls", "yes", True),
    "REDIS_SENTINEL_TLS": ("sentinel_tls", "no", False),
    "REDIS_TLS_CHECK_HOSTNAME": ("tls_check_hostname", "false", False),
    "REDIS_VALIDATE_CERTS": ("validate_certs", "false", False),
    "REDIS_CA_CERTS": ("ca_certs", "/ca.pem", "/ca.pem"),
    "REDIS_CLIENT_CERT_FILE": ("client_cert_file", "/cert.pem", "/cert.pem"),
    "REDIS_CLIENT_KEY_FILE": ("client_key_file", "/key.pem", "/key.pem"),
}


@pytest.fixture(autouse=True)
def _bare_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ENVIRONMENT:
        monkeypatch.delenv(name, raising=False)


def validated(**given: Any) -> dict[str, Any]:
    """Options as Ansible hands them to a module."""
    validator = ModuleArgumentSpecValidator({**CONNECTION, **FAILOVER}, **CONNECTION_CONSTRAINTS)
    result = validator.validate({"master_name": "mymaster", **given})
    if result.error_messages:
        raise ValueError("; ".join(result.error_messages))
    parameters: dict[str, Any] = result.validated_parameters
    return parameters


def refusal(**given: Any) -> str:
    params = validated(**given)
    with pytest.raises(RefusedError) as caught:
        _read(params)
    assert (caught.value.code, caught.value.phase) == ("option_invalid", "options")
    assert caught.value.remedy
    return caught.value.message


def _read(params: dict[str, Any]) -> None:
    connection_options(params)
    failover_request(params)


def test_default_options_use_local_sentinel_without_auth_or_tls() -> None:
    params = validated()
    options = connection_options(params)
    assert options.sentinels == (Address("127.0.0.1", 26379),)
    assert options.sentinel_access == options.node_access == Access()
    assert (options.connect_timeout_s, dict(options.address_map)) == (3.0, {})
    assert failover_request(params) == Request("mymaster")


def test_an_ipv6_host_of_the_address_map_is_written_in_brackets() -> None:
    pairs = {
        "[2001:db8::1]": "[2001:db8:f::1]",
        "[2001:db8::2]:6379": "[2001:db8:f::2]:6380",
        "10.0.0.3:6379": "[2001:db8:f::3]",
        "10.0.0.4": "192.0.2.4:6380",
    }
    options = connection_options(validated(address_map=pairs))
    assert options.reachable(Address("2001:db8::1", 6379)) == Address("2001:db8:f::1", 6379)
    assert options.reachable(Address("2001:db8::2", 6379)) == Address("2001:db8:f::2", 6380)
    assert options.reachable(Address("10.0.0.3", 6379)) == Address("2001:db8:f::3", 6379)
    assert options.reachable(Address("10.0.0.4", 6379)) == Address("192.0.2.4", 6380)
    hosts = ["2001:db8::1", "10.0.0.4", "10.0.0.5"]
    assert [options.reachable_host(host) for host in hosts] == ["2001:db8:f::1", "192.0.2.4", "10.0.0.5"]


@pytest.mark.parametrize("variable", ENVIRONMENT)
def test_unset_option_falls_back_to_environment_variable(variable: str, monkeypatch: pytest.MonkeyPatch) -> None:
    option, text, expected = ENVIRONMENT[variable]
    monkeypatch.setenv(variable, text)
    other = {"client_cert_file": {"client_key_file": "/k"}, "client_key_file": {"client_cert_file": "/c"}}
    assert validated(**other.get(option, {}))[option] == expected


@pytest.mark.parametrize("variable", ["REDIS_USERNAME", "REDIS_SENTINELS"])
def test_explicit_option_overrides_environment_variable(variable: str, monkeypatch: pytest.MonkeyPatch) -> None:
    option, text, expected = ENVIRONMENT[variable]
    monkeypatch.setenv(variable, text)
    given = ["other:1"] if isinstance(expected, list) else "other"
    assert validated(**{option: given})[option] == given


def test_an_empty_password_keeps_that_of_the_environment_out(monkeypatch: pytest.MonkeyPatch) -> None:
    """The variable may be meant for an application, while the servers have no password."""
    monkeypatch.setenv("REDIS_PASSWORD", "hidden")
    assert connection_options(validated(redis_password="")).node_access == Access()


def test_all_but_three_connection_options_have_environment_fallback() -> None:
    without = {name for name, spec in CONNECTION.items() if "fallback" not in spec}
    assert without == {"connect_timeout", "address_map", "renamed_commands"}
    assert {option for option, _text, _value in ENVIRONMENT.values()} == set(CONNECTION) - without


def test_renamed_commands_keys_are_uppercased() -> None:
    options = connection_options(validated(renamed_commands={"config": "adminConfig", "KEYS": "x"}))
    assert options.renamed_commands == {"CONFIG": "adminConfig", "KEYS": "x"}


@pytest.mark.parametrize(("name", "least", "most"), [(name, *bounds) for name, bounds in RANGES.items()])
def test_numeric_option_outside_range_is_refused(name: str, least: float, most: float) -> None:
    check_ranges({name: least})
    check_ranges({name: most})
    check_ranges({name: None})
    check_ranges({})
    for value in (least - 0.01, most + 1, float("nan")):
        with pytest.raises(RefusedError, match=f"{name}=.*must be from"):
            check_ranges({name: value})


@pytest.mark.parametrize(
    ("given", "text"),
    [
        ({"sentinels": []}, "sentinels is empty"),
        ({"sentinels": ["a:b"]}, "sentinels='a:b': 'a:b' is not host:port"),
        ({"sentinels": ["h:0"]}, "from 1 to 65535"),
        ({"sentinels": ["::1"]}, "[address]:port"),
        ({"target": "host"}, "target='host': 'host' has no port"),
        ({"target": "redis..example:1"}, "'redis..example:1': this is not a valid host name"),
        ({"expected_master": "h:x"}, "expected_master"),
        ({"address_map": {"a:b:c": "d"}}, "address_map"),
        ({"address_map": {"a": "b c"}}, "address_map"),
        ({"renamed_commands": {"CONFIG SET": "ADMIN"}}, "renamed_commands: 'CONFIG SET': a command"),
        ({"renamed_commands": {"CONFIG": ""}}, "one word each"),
        ({"master_name": "  "}, "master_name is empty"),
        ({"avoid": ","}, "avoid=',': it has separators but no entry"),
        ({"waivers": "clock"}, "'clock' is not the name of a check"),
        ({"address_map": {"a": ""}}, "blank side"),
        ({"timeout": 4}, "timeout=4.0"),
        ({"connect_timeout": 0}, "connect_timeout"),
    ],
)
def test_invalid_option_value_is_refused_with_specific_message(given: dict[str, Any], text: str) -> None:
    assert text in refusal(**given)


@pytest.mark.parametrize("given", [{"client_cert_file": "/c"}, {"client_key_file": "/k"}])
def test_client_certificate_and_key_are_required_together(given: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match="required together"):
        validated(**given)


@pytest.mark.parametrize(
    "given", [{"strategy": "best"}, {"tls": "maybe"}, {"min_sentinels": "two"}, {"address_map": "a"}]
)
def test_option_with_wrong_type_or_choice_is_rejected(given: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match=r"value of strategy|unable to convert|cannot be converted|dictionary"):
        validated(**given)


@pytest.mark.parametrize(
    ("tls", "sentinel_tls", "to_nodes", "to_sentinels"),
    [
        (False, None, False, False),
        (True, None, True, True),
        (True, False, True, False),
        (False, True, False, True),
    ],
)
def test_sentinel_tls_defaults_to_tls_and_can_be_set_separately(
    tls: bool, sentinel_tls: bool | None, to_nodes: bool, to_sentinels: bool
) -> None:
    options = connection_options(validated(tls=tls, sentinel_tls=sentinel_tls, ca_certs="/ca.pem"))
    assert (options.node_access.tls is not None) is to_nodes
    assert (options.sentinel_access.tls is not None) is to_sentinels
    for access in (options.node_access, options.sentinel_access):
        assert access.tls in (None, Tls(True, "/ca.pem", None, None))


def test_duplicate_sentinel_addresses_are_merged() -> None:
    options = connection_options(validated(sentinels=["h", "h:26379", "h:1"]))
    assert options.sentinels == (Address("h", 26379), Address("h", 1))


def test_empty_string_options_count_as_unset() -> None:
    params = validated(target="", expected_master="", avoid=["", "h"], redis_password="", redis_username="")
    request = failover_request(params)
    assert (request.target, request.expected_master, request.avoid) == (None, None, ("h",))
    assert connection_options(params).node_access == Access()


def test_connection_options_repr_hides_passwords() -> None:
    options = connection_options(validated(redis_password="hidden", sentinel_password="hidden"))
    assert "hidden" not in repr(options)


def test_module_options_are_converted_to_failover_request() -> None:
    request = failover_request(
        validated(
            target="[::1]:6379",
            expected_master="h:1",
            strategy="plain",
            promotion="sentinel",
            accept_loss=True,
            timeout=7,
            min_sentinels=2,
        )
    )
    assert request == Request(
        "mymaster",
        target=Address("::1", 6379),
        expected_master=Address("h", 1),
        strategy="plain",
        promotion="sentinel",
        accept_loss=True,
        timeout_s=7.0,
        min_sentinels=2,
    )


@pytest.mark.parametrize(
    ("text", "moment_s"),
    [
        ("600", 1_000_600.0),
        ("2026-01-31T02:00:00Z", 1_769_824_800.0),
        ("2026-01-31T03:00:00+01:00", 1_769_824_800.0),
        (None, None),
    ],
)
def test_not_after_accepts_relative_seconds_or_iso_timestamp(text: str | None, moment_s: float | None) -> None:
    request = failover_request(validated(not_after=text), now_s=1_000_000.0)
    assert (request.not_after_s, request.is_late) == (moment_s, False)
    assert request.not_after == {1_000_600.0: "1970-01-12T13:56:40Z", None: ""}.get(moment_s, "2026-01-31T02:00:00Z")


@pytest.mark.parametrize(("text", "said"), [("02:00", "neither a time"), ("2026-01-31T02:00:00", "no time zone")])
def test_not_after_without_date_or_time_zone_is_refused(text: str, said: str) -> None:
    with pytest.raises(RefusedError, match=said):
        failover_request(validated(not_after=text))
