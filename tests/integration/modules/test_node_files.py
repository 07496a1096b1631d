# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The comparison of a real node with its files, and what becomes of the copy that a killed run has left."""

from __future__ import annotations

import json
import random
import string
import time
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.directives import parse
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.pending_or_unsaved import compare, state_of
from ansible_collections.redis_ha.sentinel.plugins.module_utils._host.saved_values import Node

from lab import Deployment
from lab.runners.node_files import NodeFiles
from lab.servers.binaries import MAIN_SPECS, conda_forge_specs, known_specs
from lab.servers.files import edit_config_file

pytestmark = pytest.mark.ci
EVERY_SERVER = pytest.mark.parametrize(
    "spec", [*known_specs(), *(pytest.param(it, marks=pytest.mark.nightly) for it in conda_forge_specs())]
)
AS_TYPED = """
  MaxMemory 100MB
maxmemory-policy "AllKeys-LRU"
timeout 1
timeout 300
save 900 1
save 300 10
slave-priority 50
lua-time-limit 4000
slowlog-max-len 64
slowlog-log-slower-than 5
list-max-ziplist-value 64
hash-max-ziplist-entries 64
client-output-buffer-limit slave 1gb 512mb 60
notify-keyspace-events xE
unixsocketperm 0770
pidfile ""
loglevel WARNING
appendfilename 'my data.aof'
masterauth "gänse füßchen"
rename-command KEYS ""
user app on >one >two allkeys +@read +@write -flushall
user probe ON nopass +ping +INFO
user shop on >"in quotes" >old <old
hz 1000
"""


def started(deployment, text):
    """Start the first node with these further lines."""
    node = deployment.nodes()[0]
    node.config_path.write_text(node.config_path.read_text() + text)
    restart(node)
    return node


def restart(node):
    node.stop()
    # The start of a process is known only to a hundredth of a second.
    time.sleep(0.05)
    node.start()


def quoted(value):
    return f'"{value}"' if "{" in value else value


def append(node, line):
    edit_config_file(node, add=[line])


def note_of(node):
    return Path(f"{node.config_path}.redis_ha_note")


@EVERY_SERVER
def test_healthy_node_has_no_difference_as_typed_or_rewritten_or_restarted(spec):
    with Deployment(spec, replicas=0, sentinels=0) as deployment:
        node = started(deployment, AS_TYPED)
        files, typed = NodeFiles(node), node.config_path.read_text()
        # Without this, the node is known to have nothing unsaved.
        node.command("CONFIG", "SET", "timeout", "300")
        assert files.kinds(writes_note=True) == {}
        node.command("CONFIG", "REWRITE")
        assert (files.kinds(writes_note=True), files.comparison().is_unedited) == ({}, True)
        note_of(node).unlink()
        assert (files.kinds(), files.comparison().is_unedited) == ({}, False)
        restart(node)
        node.command("CONFIG", "SET", "timeout", "300")
        assert files.kinds(writes_note=True) == {}
        # A template takes out the lines that the rewrite has added. Old servers have started with a user's rules reworded.
        node.config_path.write_text(typed)
        assert set(files.kinds()) <= {"rules of user app"}


@EVERY_SERVER
def test_rewrite_changes_no_setting_under_any_name_that_the_server_knows(spec):
    with Deployment(spec, replicas=0, sentinels=0) as deployment:
        (node,) = deployment.nodes()
        with node.client() as client:
            settings = {name: value for name, value in client.config_get("*").items() if value and "." not in name}
        # Redis 6 does not read these as it reports them.
        for name in ("client-output-buffer-limit", "watchdog-period"):
            settings.pop(name, None)
        for names in (
            sorted(settings),
            [it for it in settings if not it.startswith(("commandlog", "replica", "primary"))],
        ):
            node.config_path.write_text("".join(f"{it} {quoted(settings[it])}\n" for it in names))
            restart(node)
            assert NodeFiles(node).kinds(writes_note=True) == {}
            node.command("CONFIG", "REWRITE")
            assert NodeFiles(node).kinds() == {}


@EVERY_SERVER
def test_save_lines_around_an_include_are_read_as_the_server_reads_them(spec, tmp_path):
    included = tmp_path / "more.conf"
    included.write_text("save 800 2\nsave 700 3\n")
    with Deployment(spec, replicas=0, sentinels=0) as deployment:
        for text in (f"save 900 1\ninclude {included}\n", "save 300 10\nsave 60 10000\n"):
            node = started(deployment, text)
            node.command("CONFIG", "SET", "timeout", "0")
            assert NodeFiles(node).kinds() == {}


@EVERY_SERVER
def test_password_on_the_command_line_is_no_difference_until_acl_setuser_adds_another(spec):
    login = {"node_config": ["requirepass secret"], "node_auth": (None, "secret")}
    with Deployment(spec, replicas=0, sentinels=0, **login) as deployment:
        (node,) = deployment.nodes()
        edit_config_file(node, drop=["requirepass", "user default"])
        node.arguments += ["--requirepass", "secret"]
        restart(node)
        files, lines = NodeFiles(node, "secret"), parse(node.config_path.read_text())

        def kinds():
            # Only a unit or a container shows the command line to a host.
            running = Node(**files.running[node.address])._replace(salt=files.salt)
            known = state_of(lines, ["requirepass"], running, "note")
            return {it.name: it.kind for it in compare(lines, ["requirepass"], running, known) if "user" in it.name}

        node.command("ACL", "SETUSER", "default", "on")
        assert kinds() == {}
        node.command("ACL", "SETUSER", "default", ">another")
        assert kinds() == {"user default": "unsaved"}


@pytest.mark.parametrize("spec", MAIN_SPECS)
def test_note_tells_edits_from_unsaved_values_across_a_rewrite_and_has_no_secret(spec, tmp_path):
    generator = random.Random(7)
    secrets = ["".join(generator.choices(string.ascii_letters, k=16)) for _secret in range(4)]
    included = tmp_path / "more.conf"
    included.write_text("hz 20\n")
    with Deployment(spec, replicas=0, sentinels=0) as deployment:
        node = started(deployment, f"user app on >{secrets[0]}\nslowlog-max-len 7\ninclude {included}\n")
        files = NodeFiles(node)
        files.kinds()
        assert not note_of(node).exists()
        files.keep()
        node.command("CONFIG", "REWRITE")
        files.put_back()
        node.command("CONFIG", "SET", "maxmemory", "5mb")
        node.command("ACL", "SETUSER", "app", f">{secrets[1]}")
        edit_config_file(node, drop=["slowlog-max-len"], add=[f"masterauth {secrets[2]}", secrets[3]])
        included.write_text("hz 30\n")

        found = files.kinds(writes_note=True)

        edited = ("hz", "slowlog-max-len", "masterauth", "lines that the node does not report")
        assert found == {"maxmemory": "unsaved", "user app": "unsaved", **dict.fromkeys(edited, "pending")}
        shown = (files.printed + note_of(node).read_text() + json.dumps(files.running)).lower()
        assert not [it for secret in secrets for at in range(11) if (it := secret[at : at + 6].lower()) in shown]
        assert note_of(node).stat().st_mode & 0o777 == 0o600


def test_users_of_an_aclfile_are_judged_apart_from_redis_conf(tmp_path):
    users = tmp_path / "users.acl"
    users.write_text("user app on >one ~* +@all\n")
    with Deployment(replicas=0, sentinels=0) as deployment:
        node = started(deployment, f"aclfile {users}\n")
        node.command("ACL", "SETUSER", "new", "on")
        assert NodeFiles(node).kinds() == {"user new": "unsaved"}
        node.command("ACL", "SAVE")
        assert (NodeFiles(node).kinds(), NodeFiles(node).comparison().is_unedited) == ({}, True)


@pytest.mark.parametrize("text", ["", "{", "[]", '{"format": 2, "settings": 5}'])
def test_note_that_cannot_be_understood_counts_as_none(text):
    with Deployment(replicas=0, sentinels=0) as deployment:
        (node,) = deployment.nodes()
        note_of(node).write_text(text)
        append(node, "hz 20")
        assert NodeFiles(node).kinds() == {"hz": "pending"}


def rewrite(node):
    node.command("CONFIG", "REWRITE")


def restart_and_rewrite(node):
    node.restart()
    rewrite(node)


def save_a_config_set(node):
    node.command("CONFIG", "SET", "timeout", "9")
    rewrite(node)


def write_the_template(node):
    copy = Path(f"{node.config_path}.redis_ha_copy")
    node.config_path.write_text(copy.read_text().replace("timeout 300", "timeout 9"))


def edit_restart_and_rewrite(node):
    append(node, "timeout 9")
    restart_and_rewrite(node)


RESTORED = {
    "nothing happens": lambda _node: None,
    "Sentinel rewrites the file": rewrite,
    "the node gets another master, and rewrites": lambda it: (it.command("REPLICAOF", it.host, 1), rewrite(it)),
    "the node restarts, and rewrites": restart_and_rewrite,
}
CHANGED = {
    "a value is changed": (lambda it: append(it, "timeout 9"), "timeout 9"),
    "a line is deleted": (lambda it: edit_config_file(it, drop=["lua-time-limit", "busy-reply"]), None),
    "a user is added": (lambda it: append(it, "user new on nopass"), "user new on"),
    "a rename-command is added": (lambda it: append(it, 'rename-command FLUSHDB ""'), "rename-command FLUSHDB"),
    "a CONFIG SET is saved": (save_a_config_set, "timeout 9"),
    "an ACL SETUSER is saved": (lambda it: (it.command("ACL", "SETUSER", "new", "on"), rewrite(it)), "user new on"),
    "the pending edit is corrected": (lambda it: append(it, "maxmemory 300mb"), "maxmemory 300mb"),
    "the template is written again": (write_the_template, "timeout 9"),
    "an edit, a restart and a rewrite": (edit_restart_and_rewrite, "timeout 9"),
}


@pytest.fixture(params=MAIN_SPECS)
def killed(request):
    """A node with a pending edit, whose run was killed after the copy and the rewrite."""
    with Deployment(request.param, replicas=0, sentinels=0) as deployment:
        node = started(deployment, AS_TYPED)
        append(node, "maxmemory 200mb")
        node.config_path.chmod(0o600)
        NodeFiles(node).keep()
        rewrite(node)
        assert "maxmemory 200mb" not in node.config_path.read_text()
        yield node


def rerun(node):
    """Return why the rerun has not put the file back; empty if it has."""
    files = NodeFiles(node)
    answer = files.keep()
    return files.put_back(
        "put_back_mode" if answer.files.unedited or answer.comparison(files.file).is_unedited else "put_back"
    )


@pytest.mark.parametrize("case", RESTORED)
def test_copy_of_a_killed_run_is_restored(killed, case):
    RESTORED[case](killed)
    assert rerun(killed) == ""
    assert ("maxmemory 200mb" in killed.config_path.read_text(), killed.config_path.stat().st_mode & 0o777) == (
        True,
        0o600,
    )


@pytest.mark.parametrize("case", CHANGED)
def test_change_after_a_killed_run_survives_and_so_does_the_erased_edit(killed, case):
    change, line = CHANGED[case]
    change(killed)
    failure, text = rerun(killed), killed.config_path.read_text()
    assert line in text if line else "4000" not in text.split()
    if "maxmemory 200mb" in text or "maxmemory 300mb" in text:
        assert failure == ""
    else:
        assert "Copy any missing edits" in failure
        assert "maxmemory 200mb" in Path(f"{killed.config_path}.redis_ha_earlier").read_text()


def test_copy_that_release_3_0_0_has_left_is_restored(killed):
    """That release has written no note, and may have been killed while it wrote the file that was to replace the node's."""
    note_of(killed).unlink()
    Path(f"{killed.config_path}.redis_ha_new").write_text("maxmem")
    assert rerun(killed) == ""
    assert "maxmemory 200mb" in killed.config_path.read_text()
    assert [it.name.rpartition(".")[2] for it in killed.config_path.parent.glob("*.redis_ha_*")] == ["redis_ha_note"]
