# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The look-up of many names ends in time, and gives one answer for a whole run."""

from __future__ import annotations

import socket
import threading

import pytest
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._common import dns


@pytest.fixture
def asked(monkeypatch, tmp_path):
    """The names that a fake resolver got. It knows `db`, and hangs on those that begin with `slow`."""
    names, is_over = [], threading.Event()

    def getaddrinfo(name, *_arguments, **_options):
        names.append(name)
        if name.startswith("slow"):
            is_over.wait()
        if name != "db":
            raise UnicodeError if ".." in name else socket.gaierror
        return [(0, 0, 0, "", ("192.0.2.1", 0))]

    monkeypatch.setattr(dns.socket, "getaddrinfo", getaddrinfo)
    monkeypatch.setattr(dns.constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    yield names
    is_over.set()


def test_each_name_is_asked_once_in_a_run_and_unknown_ones_are_left_out(asked):
    names = ["a..b", *(f"web{number}" for number in range(2000)), "db"]
    assert dns.look_up(names) == dns.look_up(names) == {"db": ["192.0.2.1"]}
    assert sorted(asked) == sorted(names)


def test_resolver_that_hangs_ends_the_look_up_with_the_answers_so_far(asked, monkeypatch):
    monkeypatch.setattr(dns, "TIME_LIMIT_S", 1.0)
    assert dns.look_up(["db", *(f"slow{number}" for number in range(2000))]) == {"db": ["192.0.2.1"]}
    assert len(asked) < 100
