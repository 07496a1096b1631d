# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module that reads a server's log shows its errors since the restart, and none of the secrets that it has repeated."""

from __future__ import annotations

import random
import signal
import string
import subprocess
import time

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host import logs
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.machine import Machine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.why import why

from lab.hosts.commands import wait_until
from lab.hosts.recorder import run_command
from lab.servers.binaries import find_server, server_environment, specs_to_test

SECRET, HASH = "repl-s3cret", "ab12" * 16


def said(folder, journal=""):
    """Return what is shown of these lines of a journal, or else of the log file of redis.conf in a folder."""
    server = {"port": "1", "unit": "", "container": "", "file": str(folder / "redis.conf")}
    if journal:
        return logs.to_show(logs.of_output(journal.splitlines()))
    return why(Machine(run_command), 60, [server])[0]["said"]


@pytest.mark.parametrize("spec", specs_to_test("redis-7.0"))
@pytest.mark.parametrize(
    ("line", "users", "cause"),
    [
        (f"requirepass {SECRET} too-many", "", "that line sets requirepass"),
        (SECRET, "", "at line 4"),
        (f'masterauth "{SECRET}', "", "Unbalanced quotes"),
        (f"tls-key-file-pass it's {SECRET}", "", "at line 4"),
        (f"user app on #{HASH[1:]} >{SECRET}", "", "Error in user declaration"),
        (f"user app on {SECRET}", "", "Error in user declaration"),
        (f"user app on >{SECRET} +{SECRET}", "", "ACL"),
        ("aclfile users.acl", f"user app on #{HASH} +{SECRET}", "users.acl:1"),
        ("maxmemory-policy lru", "", "that line sets maxmemory-policy"),
        ("dir /missing/folder", "", "No such file or directory"),
    ],
)
def test_real_server_that_rejects_its_configuration_shows_no_secret(tmp_path, spec, line, users, cause):
    (tmp_path / "users.acl").write_text(users)
    (tmp_path / "redis.conf").write_text(f"port 0\nunixsocket {tmp_path}/s\ndir {tmp_path}\n{line}\n")
    words = [*find_server(spec).argv, tmp_path / "redis.conf"]
    failed = subprocess.run(words, capture_output=True, text=True, check=False, timeout=20, env=server_environment())
    lines = "\n".join(said(tmp_path, failed.stdout + failed.stderr))
    assert (cause in lines, SECRET in lines, HASH[1:] in lines) == (True, False, False), lines


def test_log_file_counts_only_since_the_restart_and_says_a_repeated_error_once(tmp_path):
    def logged(age_s, text):
        return time.strftime(f"7:S %d %b %Y %H:%M:%S.000 {text}\n", time.localtime(time.time() - age_s))

    (tmp_path / "redis.conf").write_text(f'dir {tmp_path}\nlogfile "my.log"\n')
    lines = [
        logged(86_400 * 40, "# Last month"),
        logged(90, "# Before"),
        logged(9, "* Ready"),
        logged(9, "# Server initialized"),
        logged(9, "# CONFIG REWRITE executed with success."),
        logged(9, "* The 'default' user is disabled (there is no 'on' modifier in the user description). No error?"),
    ]
    lines += [logged(5, "# Unable to AUTH to MASTER: -WRONGPASS")] * 9
    lines += [
        "=== REDIS BUG REPORT START\n",
        logged(1, "# Redis crashed by signal: 11"),
        logged(1, f"# argv[1]: {SECRET}"),
    ]
    (tmp_path / "my.log").write_text("".join(lines))
    assert said(tmp_path) == ["Unable to AUTH to MASTER: -WRONGPASS", "Redis crashed by signal: 11"]


def test_wrapper_that_echoes_its_command_shows_no_secret(tmp_path):
    (tmp_path / "redis.conf").touch()
    journal = f"exec redis-server --requirepass {SECRET}\nREDIS_PASSWORD={SECRET}\nno redis://u:{SECRET}@host\nStarted store.service\n"
    assert said(tmp_path, journal) == [
        "exec redis-server --requirepass (hidden)",
        "REDIS_PASSWORD (hidden)",
        "no redis://(hidden)@host",
    ]


def test_complaint_about_a_line_of_a_unit_keeps_only_its_place_and_a_known_phrase(tmp_path):
    (tmp_path / "redis.conf").touch()
    place = "/etc/systemd/system/store.service.d/own.conf:3:"
    journal = f"{place} Failed to resolve unit specifiers in Ab1%zCd2: Invalid slot\n{place} New words on Ab1%zCd2\n"
    journal += "store.service: Referenced but unset environment variable evaluates to an empty string: zCd2\n"
    assert said(tmp_path, journal) == [
        f"{place} Failed to resolve unit specifiers (hidden)",
        f"{place} (hidden)",
        "Referenced but unset environment variable evaluates to an empty string",
    ]


@pytest.mark.parametrize("spec", specs_to_test("redis-7.0"))
def test_real_server_shows_no_four_consecutive_characters_of_a_random_password(tmp_path, spec):
    chance = random.Random(1)
    forms = ["requirepass {} more", "{}", 'masterauth "{}', "user app on {}", "user app +{}", "aclfile users.acl"]
    for form in forms * 10:
        password = "k" + "".join(chance.choices(string.ascii_letters + string.digits + string.punctuation, k=30))
        (tmp_path / "users.acl").write_text(f"user app on +{password}\nuser more {password}\n{password}\n")
        (tmp_path / "redis.conf").write_text(
            f"port 0\nunixsocket {tmp_path}/s\ndir {tmp_path}\n{form.format(password)}\n"
        )
        words = [*find_server(spec).argv, tmp_path / "redis.conf"]
        failed = subprocess.run(
            words, capture_output=True, text=True, check=False, timeout=20, env=server_environment()
        )
        lines = "\n".join(said(tmp_path, failed.stdout + failed.stderr))
        assert lines
        assert not any(password[at : at + 4] in lines for at in range(len(password) - 3)), (password, lines)


@pytest.mark.parametrize(
    ("spec", "lines"),
    [
        ("redis-7.0", ""),
        ("valkey-9.1", "log-format json"),
        ("valkey-9.1", "log-format logfmt\nlog-timestamp-format iso8601"),
        ("valkey-9.1", "log-timestamp-format milliseconds"),
    ],
)
def test_real_crash_in_another_time_zone_shows_its_headline(tmp_path, spec, lines):
    (tmp_path / "last.conf").write_text("logfile my.log\n")
    own = f"port 0\nunixsocket {tmp_path}/s\ndir {tmp_path}\nlogfile first.log\ninclude last.conf\n{lines}\n"
    (tmp_path / "redis.conf").write_text(own)
    words, log = [*find_server(spec).argv, tmp_path / "redis.conf"], tmp_path / "my.log"
    with subprocess.Popen(words, env={**server_environment(), "TZ": "WEST+11"}) as server:
        try:
            wait_until(lambda: log.exists() and "eady to accept" in log.read_text(), "the start")
        finally:
            server.send_signal(signal.SIGSEGV)
    assert "crashed by signal: 11" in said(tmp_path)[-1]


def test_huge_line_and_a_byte_that_is_no_utf_8_hide_no_cause(tmp_path):
    (tmp_path / "redis.conf").write_text(f"logfile {tmp_path}/my.log\n")
    stamp = time.strftime("7:S %d %b %Y %H:%M:%S.000").encode()
    (tmp_path / "my.log").write_bytes(stamp + b" # Cannot open caf\xe9\n" + stamp + b" * " + b"x" * 40_000_000 + b"\n")
    assert said(tmp_path) == ["Cannot open caf\N{REPLACEMENT CHARACTER}"]
