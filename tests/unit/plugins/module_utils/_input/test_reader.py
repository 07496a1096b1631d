# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The reader of input: any spelling of a list gives the clean list's result, and any text gives a value or our error."""

from __future__ import annotations

import json
from contextlib import suppress
from datetime import UTC, datetime

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._input import addresses, lists, times
from ansible_collections.redis_ha.sentinel.plugins.module_utils._input.lists import InputError
from ansible_collections.redis_ha.sentinel.plugins.module_utils._input.secrets import MASK, Mask, printable, shown
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

SEEDED = settings(
    derandomize=True, database=None, deadline=None, max_examples=150, suppress_health_check=list(HealthCheck)
)
HOSTS = st.one_of(st.ip_addresses().map(str), st.from_regex(r"[a-z][a-z0-9-]{0,8}(\.[a-z]{2,5}){0,2}", fullmatch=True))
SERVERS = st.lists(st.builds(Address, HOSTS, st.integers(1, 65535)), min_size=1, max_size=4, unique=True)
SEPARATORS = st.sampled_from([",", ", ", " ,", " ", "  ", ";", "; ", "\n", "\r\n", ",\n", "\t", "\u00a0"])
EDGES = st.sampled_from(["", " ", "\n", "\r", ",", "\ufeff"])
FORMS = st.sampled_from(
    [
        "{0}",
        "'{0}'",
        '"{0}"',
        "redis://{0}",
        "sentinel://{0}",
        "redis+sentinel://{0}/mymaster",
        "REDIS://{0}/0",
        "{1} {2}",
    ]
)
A, B = Address("10.0.0.1", 26379), Address("b.example", 26380)


def arrivals(text):
    """A text as a role gets it, and as a module does: Ansible cuts it at its commas."""
    return text, text.split(",")


@SEEDED
@given(SERVERS, SEPARATORS, EDGES, EDGES, FORMS)
def test_server_list_parses_identically_with_any_separator_quoting_or_url_form(servers, separator, before, after, form):
    text = before + separator.join(form.format(it, it.host, it.port) for it in servers) + after
    for value in arrivals(text):
        assert addresses.sentinels(value, master_name="mymaster") == tuple(servers)
        assert addresses.servers(value) == tuple(servers)
        assert addresses.hosts(value) == tuple(dict.fromkeys(it.host for it in servers))


@SEEDED
@given(SERVERS)
def test_sentinel_list_accepts_strings_pairs_and_mappings_even_when_serialized(servers):
    texts, pairs = [str(it) for it in servers], [(it.host, it.port) for it in servers]
    mappings = [it.as_result() for it in servers]
    for value in (texts, pairs, mappings):
        for arrived in (value, *arrivals(json.dumps(value)), *arrivals(repr(value)), [str(part) for part in value]):
            assert addresses.sentinels(arrived) == tuple(servers), arrived


@SEEDED
@given(st.lists(HOSTS, min_size=1, max_size=4, unique=True), SEPARATORS, EDGES, EDGES)
def test_host_list_parses_identically_from_delimited_text_yaml_and_json(hosts, separator, before, after):
    for text in (before + separator.join(hosts) + after, "".join(f"- {host}\n" for host in hosts), json.dumps(hosts)):
        assert lists.words(text) == tuple(hosts)
        for value in arrivals(text):
            assert addresses.hosts(value) == tuple(hosts)


TEXTS = st.one_of(st.text(), st.text("ab1290:.,;[]{}()'\"/#@- \n%TZ+hm"))
VALUES = st.recursive(
    st.one_of(TEXTS, st.integers(), st.floats(), st.none(), st.booleans()),
    lambda inner: st.one_of(
        st.lists(inner, max_size=3), st.dictionaries(st.sampled_from(["host", "port", "x"]), inner)
    ),
    max_leaves=4,
)


@settings(SEEDED, max_examples=600)
@given(VALUES)
def test_arbitrary_input_raises_input_error_or_parses_idempotently(value):
    for reader in (addresses.sentinels, addresses.servers, addresses.hosts):
        try:
            found = reader(value)
        except InputError:
            continue
        assert reader([str(part) for part in found]) == found
    for other in (addresses.one, addresses.server, lists.words, lists.names, lambda it: times.deadline_s(it, 0.0)):
        with suppress(InputError):
            other(value)


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("10.0.0.1", (A,)),
        (["10.0.0.1", "26379"], (A,)),
        (["10.0.0.1", 26379, "b.example", 26380], (A, B)),
        ("redis+sentinel://10.0.0.1,b.example:26380/mymaster/0", (A, B)),
        ("redis-sentinel://10.0.0.1:26379,b.example:26380/0#mymaster", (A, B)),
        ("[::1]", (Address("::1", 26379),)),
        ([{"ip": "::1", "port": "7"}], (Address("::1", 7),)),
        ("auth:26379", (Address("auth", 26379),)),
        ("", ()),
    ],
)
def test_sentinel_list_accepts_urls_ipv6_and_default_port(value, expected):
    assert addresses.sentinels(value, master_name="mymaster") == expected


@pytest.mark.parametrize(
    ("value", "cause"),
    [
        ("a,b,26380", "not clear which hosts have the port 26380"),
        ("a:1,26380", "belongs to no host"),
        ("26379", "belongs to no host"),
        ("a 70000", "from 1 to 65535"),
        ("::1:6379", "may be a port"),
        ("redis://a", "has no port"),
        ("rediss://a:1", "asks for TLS"),
        ("https://a:1", "is not a URL scheme"),
        ("redis+sentinel://a:1/other", "names the master 'other'"),
        ("10.0.0.0/24", "is not a URL"),
        ("a*", "is not the name"),
        ([{"host": "a", "db": 1}], "only the keys host and port"),
        (",", "separators but no entry"),
        (["", ""], "separators but no entry"),
    ],
)
def test_ambiguous_or_invalid_sentinel_address_is_rejected_with_reason(value, cause):
    with pytest.raises(InputError, match=cause):
        addresses.sentinels(value, master_name="mymaster")


@pytest.mark.parametrize(
    "value",
    [
        "redis://:hunter2@a:1",
        ["sentinel://me:hun", "ter2@a:1"],
        "a:1,password=hunter2",
        "redis://a:1?password=hunter2",
        [{"host": "a", "password": "hunter2"}],
    ],
)
def test_password_in_sentinel_address_is_rejected_without_being_echoed(value):
    with pytest.raises(InputError, match="sentinel_password") as refused:
        addresses.sentinels(value)
    assert "ter2" not in str(refused.value)
    assert shown(value) == MASK


def test_single_server_option_accepts_at_most_one_address():
    assert addresses.server(" 10.0.0.1 26379\r") == A
    assert addresses.server("") is addresses.one(None) is None
    assert addresses.one("b.example") == addresses.Entry("b.example")
    with pytest.raises(InputError, match="names 2 servers"):
        addresses.one("a:1,b:1")


def test_names_split_on_spaces_in_string_but_not_in_list_items():
    assert lists.names(["a b ", "", "c"]) == ("a b", "c")
    assert lists.names("a b,c") == ("a", "b", "c")


TWO_O_CLOCK_S = 1_769_824_800.0


@pytest.mark.parametrize(
    ("value", "expected_s"),
    [
        *(("0", 100), (600, 700), (" 86400\r", 86_500), ("1.5", 101.5), ("90s", 190), ("10m", 700), ("2H", 7300)),
        *(("1h 30 min", 5500), ("2d", 172_900), ("", None), (None, None)),
        *(
            (text, TWO_O_CLOCK_S)
            for text in ("2026-01-31t02:00z", "2026-01-31 02:00:00 UTC", "2026-01-31T03:00:00+0100")
        ),
        (datetime(2026, 1, 31, 2, tzinfo=UTC), TWO_O_CLOCK_S),
    ],
)
def test_deadline_accepts_seconds_durations_and_timestamps(value, expected_s):
    assert times.deadline_s(value, 100.0) == expected_s


@pytest.mark.parametrize(
    ("value", "cause"),
    [
        *(
            (1_769_824_800, "Unix time"),
            ("20261225", "may be a date"),
            ("86401", "above 86400"),
            ("0300", "leading zero"),
        ),
        *(("15:30", "neither"), ("-5", "neither"), ("10 months", "neither"), ("9" * 400 + "h", "neither")),
        ("2026-12-25", "no time zone"),
    ],
)
def test_ambiguous_deadline_is_rejected_with_valid_example(value, cause):
    with pytest.raises(InputError, match=f"{cause}.*2026-01-31T02:00:00Z"):
        times.deadline_s(value, 100.0)


def test_output_masks_nested_secrets_and_replaces_control_characters_in_messages():
    mask = Mask(["pw", "pw2", ""], ["Hidden"])
    result = {"msg": "pw2 \x1b[2J", "rows": [{"name": "a\x1b", "detail": "no 'hidden|set'\r"}], "count": 2}
    assert mask(result) == {
        "msg": f"{MASK} ?[2J",
        "rows": [{"name": "a\x1b", "detail": f"no '{MASK}|set'?"}],
        "count": 2,
    }
    assert printable("one\n\ttwo \u00e4\u202e") == "one\n\ttwo \u00e4?"


@pytest.mark.parametrize("read", [addresses.sentinels, addresses.hosts, addresses.one])
@pytest.mark.parametrize(
    "value", ["a:1,b:2  # production", "a:1\t#old", "a:1,#b:2", ["a:1", "b:2 # quorum=2", " ask ann@example.org"]]
)
def test_error_for_a_list_with_a_comment_names_the_comment(read, value):
    with pytest.raises(InputError, match="it has a comment"):
        read(value)


def test_comment_after_a_python_list_is_ignored():
    assert addresses.hosts('["a", "b"]  # production') == ("a", "b")
