# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which lines of a log are shown, in each of its formats and time zones, and that no password is among them."""

from __future__ import annotations

import json
import random
import string
import time

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host import logs
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.config import last_value, read_files, source_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.machine import Machine

NOW_S, HOUR_S = 1_799_181_650, 3600
STAMPS = {
    "legacy": lambda at_s, zone_s: time.strftime("%d %b %Y %H:%M:%S.761", time.gmtime(at_s + zone_s)),
    "iso8601": lambda at_s, zone_s: (
        time.strftime("%Y-%m-%dT%H:%M:%S.761", time.gmtime(at_s + zone_s))
        + time.strftime(f"{'-' if zone_s < 0 else '+'}%H:%M", time.gmtime(abs(zone_s)))
    ),
    "milliseconds": lambda at_s, _zone_s: f"{at_s}761",
}
FORMATS = {
    "legacy": lambda stamp, level, text: f"7:S {stamp} {'#' if level == 'warning' else '*'} {text}",
    "logfmt": lambda stamp, level, text: f'pid=7 role=replica timestamp="{stamp}" level={level} message="{text}"',
    "json": lambda stamp, level, text: json.dumps(
        {"pid": 7, "role": "replica", "timestamp": stamp, "level": level, "message": text}, separators=(",", ":")
    ),
}


def warning(text, age_s=0, form="legacy"):
    return FORMATS[form](STAMPS["legacy"](NOW_S - age_s, 0), "warning", text)


def shown(*lines):
    return logs.to_show(logs.of_output(lines))


@pytest.mark.parametrize("zone_s", [0, -8 * HOUR_S, 5 * HOUR_S + 1800])
@pytest.mark.parametrize("stamp", STAMPS)
@pytest.mark.parametrize("form", FORMATS)
def test_file_counts_only_since_the_restart_whatever_zone_the_host_has(form, stamp, zone_s):
    rows = [(2 * HOUR_S, "warning", "Old"), (70, "warning", "Before"), (9, "warning", "Cause"), (8, "notice", "Ready")]
    lines = [FORMATS[form](STAMPS[stamp](NOW_S - age_s, zone_s), level, text) for age_s, level, text in rows]
    assert list(logs.of_file([*lines, "7:S 31 Feb 2027 1:1:1 # Torn", lines[-1]], NOW_S - 60, NOW_S - 8, HOUR_S)) == [
        "Cause"
    ]


@pytest.mark.parametrize(("age_s", "said"), [(7 * 60, []), (30 * HOUR_S, []), (-HOUR_S + 200, ["Cause"])])
def test_file_whose_time_fits_no_zone_has_the_zone_of_the_host(age_s, said):
    assert list(logs.of_file([warning("Cause", age_s)], NOW_S - 300, NOW_S, HOUR_S)) == said


@pytest.mark.parametrize("form", FORMATS)
def test_crash_report_leaves_only_its_headline(form):
    body, end = [warning("argv[1]: secret", form=form)] * 500, "=== REDIS BUG REPORT END. Make sure to include ==="
    report = ["=== REDIS BUG REPORT START: Cut ===", warning("Redis crashed by signal: 11", form=form), *body]
    assert shown(*report, end, "a.service: Killed") == ["Redis crashed by signal: 11", "Killed"]
    assert shown(*body, end, "a.service: Killed") == ["Killed"], "the beginning is cut off"
    assert shown(*report, warning("oO0Oo"), warning("Next"))[1:] == ["Next"], "the end is missing"


@pytest.mark.parametrize(
    "line",
    [
        "sh: 1: redis-server: not found",
        "/start.sh: line 3: /usr/bin/wait-for: Permission denied",
        "Could not create server TCP listening socket *:6379: bind: Address already in use",
        "Can't open the log file: Permission denied",
        "docker: Error response from daemon: No such image: registry.example:5000/team/redis:9.",
        "Error: localhost/valkey:3: image not known",
    ],
)
def test_cause_without_a_secret_stays_whole(line):
    assert shown(line) == [line]


def test_refused_certificate_is_not_displaced_by_the_noise_of_redis_8_12():
    cause = "-tls-identity-mismatch master mymaster 192.0.2.1 6379 #IP address mismatch"
    handshake = "Error accepting a client connection: sslv3 alert bad certificate"
    noise = [
        line
        for number in range(9)
        for line in (
            f"Event loop cycle off-CPU (starvation): took 15{number}us, 13us off-CPU, 0 commands",
            f"{handshake} (addr=192.0.2.2:3000{number} laddr=192.0.2.1:26379)",
        )
    ]
    assert shown(*map(warning, [cause, "-sdown master mymaster", *noise])) == [cause, handshake]


def test_path_in_quotes_is_shown():
    assert shown("Can't chdir to '/var/lib/redis': No such file") == ["Can't chdir to /var/lib/redis: No such file"]


UNIT = "/etc/systemd/system/store.service.d/own.conf:4:"
OF_A_SERVER = [
    "Error in user declaration '{}': Syntax error",
    "Aborting Redis startup because of ACL errors: /etc/users.acl:1: Error in applying operation '+{}': Unknown command",
    "Unable to AUTH to MASTER: -ERR unknown command 'AUTH', with args beginning with: '{}' ",
    "Unable to AUTH to MASTER: -ERR unknown command `AUTH`, with args beginning with: `{}`, ",
]
OF_OTHERS = [
    ">>> 'requirepass {} too-many'",
    '>>> \'masterauth "{}" "more"\'',
    ">>> 'sentinel auth-pass mymaster {}'",
    ">>> '{}'",
    f"{UNIT} Failed to resolve unit specifiers in {{}}: Invalid slot",
    f"{UNIT} Failed to resolve unit specifiers in '{{}}': Invalid slot",
    f"{UNIT} Invalid environment assignment, ignoring: {{}}",
    f"{UNIT} Unknown key '{{}}' in section [Service], ignoring.",
    f'{UNIT} Ignoring unknown escape sequences: "{{}}"',
    f"{UNIT} Words of a later systemd on {{}}",
    "store.service: Referenced but unset environment variable evaluates to an empty string: {}",
    "store.service: Ignoring invalid environment assignment 'export A={}': /etc/default/store",
    "/bin/sh: 1: {}: not found",
    "/start.sh: line 3: {}: command not found",
    "sh: 1: cannot open {}: No such file",
    "exec redis-server --requirepass {} --port 1",
    "running redis-cli -a {} ping",
    "REDIS_PASSWORD={}",
    "redis_password={}",
    "cannot reach redis://app:{}@host",
    "unknown flag: --{}",
    "Unable to find image '{}:latest' locally",
    "docker: Error response from daemon: pull access denied for {}, repository does not exist",
    "docker: invalid reference format: repository name (library/{}) must be lowercase.",
    'docker: Error response from daemon: exec: "redis-server --requirepass {}": executable file not found in $PATH',
    "docker: Error response from daemon: No such image: {}:latest.",
    "Error: {}: image not known",
    "Trying to pull quay.io/{}:latest...",
    "Error: initializing source docker://quay.io/{}:latest: reading manifest",
    'Error: parsing reference "{}": invalid reference format',
]
PLACES = [*OF_OTHERS, *((form, text) for form in FORMATS for text in OF_A_SERVER)]


def pieces(text):
    return {text[at : at + 4] for at in range(len(text) - 3)}


@pytest.mark.parametrize("place", PLACES, ids=str)
def test_no_four_consecutive_characters_of_a_password_are_shown(place):
    def line(password):
        return place.format(password) if isinstance(place, str) else warning(place[1].format(password), form=place[0])

    chance = random.Random(str(place))
    plain = string.ascii_letters + string.digits
    alphabets = [
        string.ascii_lowercase,
        "0123456789abcdef",
        f"{plain}+/=",
        plain + string.punctuation,
        "ab1'\"`/@:\\ %$",
    ]
    for _ in range(300):
        password = "".join(chance.choices(chance.choice(alphabets), k=chance.randint(8, 64)))
        # The line may share four characters with a password by chance.
        leaked = (pieces(password) - pieces(line("") + " (hidden): ")) & pieces("\n".join(shown(line(password))))
        assert not leaked, (line(password), shown(line(password)))


def test_last_value_counts_also_in_a_file_that_is_included_last_and_in_a_mount(tmp_path):
    (tmp_path / "redis.conf").write_bytes(
        b"# caf\xe9\r\nlogfile first\r\ndir /data\r\nINCLUDE '/data/more*.conf'\r\nport 2\r\n"
    )
    (tmp_path / "more.conf").write_text('  logfile "my log"\nport 1\ninclude redis.conf.d\ninclude /data/more.conf\n')
    files = read_files(Machine(None), str(tmp_path / "redis.conf"), lambda it: source_of(it, {"/data": str(tmp_path)}))
    assert (last_value(files.lines, "logfile"), last_value(files.lines, "port")) == ("my log", "2")


@pytest.mark.parametrize(
    ("mounts", "source"), [(None, "/etc/a"), ({}, ""), ({"/": "/srv"}, "/srv/etc/a"), ({"/": "/srv", "/etc": ""}, "")]
)
def test_where_the_host_has_a_file(mounts, source):
    assert source_of("/etc/a", mounts) == source


@pytest.mark.parametrize("name", ["\x1b[33mnode_1  | \x1b[0m ", "\x1b[36mnode_1  |\x1b[0m ", "shop-node-1 | "])
def test_lines_of_compose_in_the_foreground_are_read_like_the_servers_own(name):
    lines = ["1:M 05 Jan 2027 21:00:00.000 * Ready", "1:M 05 Jan 2027 21:00:01.000 # Failed listening on port 6379"]
    assert list(logs.of_output([name + it for it in lines])) == ["Failed listening on port 6379"]


def test_words_of_compose_and_sudo_displace_no_cause_and_show_no_end_of_a_password():
    noise = [
        "\x1b[36ms_sentinel_1 exited with code 1",
        "\x1b[0m1",
        "Aborting on container exit...",
        "Removing s_sentinel_1 ... done",
        "Removing network s_default",
        "using --exit-code-from implies --abort-on-container-exit",
        "Attaching to s_sentinel_1",
        "pam_unix(sudo:session): session closed for user root",
    ]
    split = "The AfterTheDollar22 variable is not set. Defaulting to a blank string."
    assert shown("\x1b[36msentinel_1 |\x1b[0m argument must be a memory value", *noise, split) == [
        "argument must be a memory value",
        "The (hidden) variable is not set. Defaulting to a blank string.",
    ]
