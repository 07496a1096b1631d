# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a sentinel.conf counts as overwritten, and which of its lines count as erased."""

from __future__ import annotations

import os

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.directives import parse
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.launch import Launch
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.machine import Machine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.sentinel_file import (
    changed_directives,
    compare_sentinel,
    digests_of,
    is_overwritten,
)

SAVED = "sentinel monitor shop 192.0.2.1 6379 2\nsentinel myid abc\nsentinel config-epoch shop 3\n"
RUNNING = {"myid": "abc", "shop address": "192.0.2.1 6379", "shop config-epoch": "3", "shop quorum": "2"}


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        pytest.param("6379 2", "6379 1", False, id="an edit"),
        pytest.param("sentinel myid abc", "", True, id="no id"),
        pytest.param("abc", "def", True, id="another id"),
        pytest.param("192.0.2.1", "192.0.2.2", True, id="another host"),
        pytest.param("6379", "6380", True, id="another port"),
        pytest.param("shop 3", "shop 2", True, id="an older epoch"),
        pytest.param("sentinel config-epoch shop 3", "", True, id="no epoch"),
        pytest.param(
            "sentinel myid", "sentinel monitor cart 192.0.2.9 6379 2\nSENTINEL MYID", False, id="a new master"
        ),
    ],
)
def test_file_is_overwritten_if_it_has_lost_the_state(old, new, expected):
    assert is_overwritten(parse(SAVED.replace(old, new)), RUNNING, is_touched=True) is expected


def test_failover_since_the_sentinel_was_asked_is_no_overwrite():
    assert not is_overwritten(parse(SAVED.replace(".1 ", ".2 ").replace("shop 3", "shop 4")), RUNNING, is_touched=True)


@pytest.mark.parametrize("is_touched", [False, True])
def test_name_from_which_the_sentinel_has_started_stands_for_its_address(is_touched):
    assert is_overwritten(parse(SAVED.replace("192.0.2.1", "db1")), RUNNING, is_touched) is is_touched


def test_sentinel_that_tells_no_id_needs_any():
    running = {name: value for name, value in RUNNING.items() if name != "myid"}
    assert [is_overwritten(parse(text), running, True) for text in (SAVED, SAVED.replace("myid", "x"))] == [False, True]


@pytest.mark.parametrize(
    ("edited", "rewritten", "names"),
    [
        ("loglevel verbose", "loglevel notice", ["loglevel"]),
        ("user app on >one >two", "user app on >one", ["user"]),
        ("user app on +get", "user app on", ["user"]),
        ("", "user old on nopass", ["user"]),
        ("sentinel auth-pass shop new", "sentinel auth-pass shop old", ["sentinel auth-pass"]),
        ("", "sentinel notification-script shop /a", ["sentinel notification-script"]),
        ("sentinel monitor cart 192.0.2.1 6380 2", "", ["sentinel monitor"]),
        ("hunter2", "# ??? hunter2", ["another directive"]),
        ("sentinel hunter2", "", ["another directive"]),
        ("sentinel monitor shop 192.0.2.1 6379 1", "sentinel monitor shop 192.0.2.2 6379 2", []),
        ("sentinel parallel-syncs shop 2", "sentinel known-replica shop 192.0.2.1 6379", []),
        ("sentinel master-reboot-down-after-period shop 0", "SENTINEL resolve-hostnames no", []),
        ("logfile /a\nsentinel resolve-hostnames YES", 'SENTINEL resolve-hostnames yes\nlogfile "/a"', []),
        ('requirepass ""\nbind * -::*', "port 26379\nprotected-mode no", []),
        ('requirepass ""', "requirepass old", ["requirepass"]),
        ("", "port 26380\nprotected-mode yes", ["port", "protected-mode"]),
        ("", "dir /\nuser default on nopass ~* +@all", []),
    ],
)
def test_only_the_name_of_a_changed_directive_is_told(edited, rewritten, names):
    before, now = (digests_of(parse(text), "salt") for text in (edited, rewritten))
    assert changed_directives(before, now, "salt") == names


@pytest.mark.parametrize(
    ("began_at", "started_s", "erased"),
    [
        pytest.param("today", 0, ["requirepass"], id="an edit"),
        pytest.param("last week", 0, [], id="the note of another maintenance"),
        pytest.param("", 0, [], id="a dry run"),
        pytest.param("today", float("inf"), [], id="the Sentinel has started from the file"),
    ],
)
def test_note_shows_what_is_gone_since_the_last_look(tmp_path, monkeypatch, began_at, started_s, erased):
    monkeypatch.setattr(Machine, "started_s", lambda _machine, _pid: started_s)
    file, note = tmp_path / "sentinel.conf", tmp_path / "sentinel.conf.redis_ha_note"

    def look(text, began_at):
        file.write_text(SAVED + text)
        asked = {"file": str(file), "running": RUNNING, "began_at": began_at}
        return compare_sentinel(Machine(None), Launch(str(os.getpid())), asked)

    look("requirepass hunter2", began_at)
    assert note.exists() == bool(began_at)
    assert look("requirepass hunter3", "today")["erased"] == erased
    assert ("hunter" in note.read_text(), note.stat().st_mode & 0o777) == (False, 0o600)


@pytest.mark.parametrize(
    ("edited", "rewritten", "options", "erased"),
    [
        ("daemonize yes", "daemonize no", "--daemonize no", []),
        ("daemonize yes", "daemonize no", "", ["daemonize"]),
        ("sentinel auth-pass shop new", "sentinel auth-pass shop old", "--sentinel", ["sentinel auth-pass"]),
        ("dir /usr/lib/", 'dir "/usr/lib"', "", []),
        ("dir /usr/bin", 'dir "/usr/lib"', "", ["dir"]),
    ],
)
def test_edit_without_effect_is_not_lost(tmp_path, monkeypatch, edited, rewritten, options, erased):
    monkeypatch.setattr(Machine, "started_s", lambda _machine, _pid: 0)
    file, launch = tmp_path / "sentinel.conf", Launch(str(os.getpid()), command=f"redis-server sentinel.conf {options}")
    for text in (edited, rewritten):
        file.write_text(SAVED + text)
        found = compare_sentinel(Machine(None), launch, {"file": str(file), "running": RUNNING, "began_at": "today"})
    assert found["erased"] == erased
