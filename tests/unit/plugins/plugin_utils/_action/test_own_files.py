# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which hosts an own play logs in to for the nodes' files. The connections are Ansible's own, and are never opened."""

from __future__ import annotations

import json

import pytest
from ansible import constants
from ansible.errors import AnsibleConnectionFailure
from ansible.playbook.block import Block
from ansible.playbook.play_context import PlayContext
from ansible.plugins.action import ActionBase
from ansible_collections.redis_ha.sentinel.plugins.action.failover import ActionModule
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.host_files import _ANY_PYTHON, HostFiles
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.own_files import OwnFiles
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.file_answers import NodeFile
from unit.actions import Started
from unit.inventory import UNDEFINED, NoTemplates, site

PATH = "/etc/redis/redis.conf"
FILES = [NodeFile(host, PATH, 7, address=f"{host}:6379") for host in ("stg1", "stg2")]
COPIED, NO_ROUTE = f"copied {PATH}\n", AnsibleConnectionFailure("no route")
NO_TTY = "sudo: sorry, you must have a tty to run sudo"
NOT_FOUND = "sh: 1: python: not found"
RUNNING = {file.address: {"may_have_set_users": True} for file in FILES}
UNSAVED = {"differences": [{"name": "maxmemory", "kind": "unsaved", "runs": "2097152", "saved": "0"}]}


def compared(host, **comparison):
    return f"compared {json.dumps({f'{host}:6379': comparison})}"


class OwnPlay(Started):
    """A switchover that runs on the controller, in a play over SSH. `answers` has what each call on a host will print or raise."""

    def __init__(self, monkeypatch, **host_vars):
        super().__init__(ActionModule, {}, connection="local", become_method="sudo")
        self.task._parent = Block()
        self.task._parent.connection = "ssh"
        self.plugin._templar, self.plugin._play_context = NoTemplates(), PlayContext()
        self.variables = {**site(monkeypatch, **host_vars), "ansible_play_hosts": ["stg1", "stg2"]}
        self.answers, self.calls, self.logins, self.pythons = {}, {}, set(), []

        def execute(action, command, **_options):
            host, connection = action._task.delegate_to, action._connection
            self.logins.add((connection.transport, connection.become.name))
            self.calls.setdefault(host, []).append((command.partition(" -- ")[2] or "compare").split()[0])
            if command.endswith(" -I -"):
                self.pythons.append(command.partition(" | ")[2].removesuffix(" -I -"))
            if isinstance(answer := self.answers[host].pop(0), Exception):
                raise answer
            if answer == NO_TTY and "-tt" not in connection.get_option("ssh_extra_args"):
                return {"rc": 1, "stdout": "", "stderr": answer}
            if answer == NOT_FOUND:
                return {"rc": 127, "stdout": "", "stderr": answer}
            return {"rc": 0, "stdout": answer, "stderr": ""}

        monkeypatch.setattr(ActionBase, "_low_level_execute_command", execute)

    def keeping(self, running=None, **answers):
        self.answers = answers
        return OwnFiles(self.plugin, self.variables).keeping(FILES, running or {})

    def has_left_copies(self):
        return OwnFiles(self.plugin, self.variables).has_left_copies()


@pytest.fixture
def play(monkeypatch, tmp_path):
    monkeypatch.setattr(constants, "ANSIBLE_HOME", str(tmp_path))
    return OwnPlay(monkeypatch)


def test_hosts_are_reached_by_the_connection_of_the_play_and_only_an_edited_file_gets_its_content_back(play):
    stg2 = [f"{COPIED}unedited {PATH}\n", compared("stg2"), "", compared("stg2")]
    with play.keeping(RUNNING, stg1=[COPIED, *[compared("stg1")] * 2, ""], stg2=stg2):
        assert play.has_left_copies()
    assert play.logins == {("ssh", "sudo")}
    assert play.calls == {
        "stg1": ["keep", "compare", "compare", "put_back"],
        "stg2": ["keep", "compare", "put_back_mode", "compare"],
    }
    assert (play.terminal.errors, play.has_left_copies()) == ([], False)


def test_host_that_is_unreachable_or_has_left_the_play_gets_one_warning_and_no_second_login(play):
    play.variables["ansible_play_hosts"] = ["stg1"]
    with play.keeping(stg1=[NO_ROUTE]):
        assert not play.has_left_copies()
    assert play.calls == {"stg1": ["keep"]}
    assert play.terminal.errors == [
        f"On {host}, a switchover may erase the pending edits, owner and mode of {PATH}: {why}"
        for host, why in (("stg1", "no route"), ("stg2", "the host has failed earlier in the play"))
    ]


def test_copy_on_a_host_that_is_lost_during_the_switchover_waits_for_the_next_run(play):
    with play.keeping(stg1=[COPIED, NO_ROUTE], stg2=[f"{COPIED}unedited {PATH}", ""]):
        assert play.terminal.errors == []
    assert play.terminal.errors == [f"On stg1, the next run will restore the pending edits of {PATH}: no route"]
    assert play.has_left_copies()


@pytest.mark.parametrize(("end", "is_put_back"), [(RuntimeError, True), (KeyboardInterrupt, False)])
def test_files_are_put_back_after_an_error_but_not_while_the_module_may_still_run(play, end, is_put_back):
    with pytest.raises(end), play.keeping(stg1=[COPIED, ""], stg2=[COPIED, ""]):
        raise end
    assert ("put_back" in play.calls["stg1"], play.has_left_copies()) == (is_put_back, not is_put_back)


def test_rewrite_stays_if_the_comparison_knows_of_no_edit_and_otherwise_the_unsaved_values_are_named(play):
    stg1 = [COPIED, compared("stg1", is_unedited=True, **UNSAVED), "", compared("stg1")]
    with play.keeping(RUNNING, stg1=stg1, stg2=[COPIED, compared("stg2"), compared("stg2", **UNSAVED), ""]):
        assert play.terminal.errors == []
    assert play.calls["stg1"] == ["keep", "compare", "put_back_mode", "compare"]
    assert play.calls["stg2"] == ["keep", "compare", "compare", "put_back"]
    (said,) = play.terminal.errors
    assert said.startswith(
        f"On stg2, the node differs from {PATH}, so a restart will change maxmemory 2mb -> 0 (unsaved)"
    )


def test_hosts_without_python_get_their_files_back_and_share_one_warning_that_quotes_nothing(play):
    with play.keeping(RUNNING, stg1=[COPIED, "requirepass secret", ""], stg2=[COPIED, "", ""]):
        pass
    (said,) = play.terminal.errors
    assert (said.startswith("On stg1, stg2, "), "python3 is missing" in said, "secret" in said) == (True, True, False)
    assert play.calls["stg1"] == ["keep", "compare", "put_back"]


@pytest.mark.parametrize(("verdict", "calls"), [("resume", []), ("renew", ["renew"]), ("", ["set_aside"])])
def test_copy_of_a_killed_run_is_set_aside_unless_the_comparison_decides_otherwise(play, verdict, calls):
    play.variables["ansible_play_hosts"] = ["stg1"]
    with play.keeping(RUNNING, stg1=[f"left {PATH}\n{COPIED}", compared("stg1", verdict=verdict), "", "", ""]):
        assert play.calls["stg1"] == ["keep", "compare", *calls]


def test_sudo_that_needs_a_terminal_is_given_one(play):
    play.variables["ansible_play_hosts"] = ["stg1"]
    with play.keeping(stg1=[NO_TTY, COPIED, ""]):
        pass
    assert play.calls["stg1"] == ["keep", "keep", "put_back"]


DISCOVERED = {"ansible_facts": {"discovered_interpreter_python": "/found"}}


@pytest.mark.parametrize(
    ("variables", "in_ansible_cfg", "answers", "pythons"),
    [
        ({"ansible_python_interpreter": "/own", **DISCOVERED}, "/common", [""], ["/own"]),
        (DISCOVERED, "/common", [""], ["/common"]),
        (DISCOVERED, "auto", [""], ["/found"]),
        ({"ansible_python_interpreter": "auto_silent"}, "/common", [""], [_ANY_PYTHON]),
        ({"ansible_python_interpreter": UNDEFINED}, "auto", [""], [_ANY_PYTHON]),
        ({"ansible_python_interpreter": "/own"}, "auto", [NOT_FOUND, ""], ["/own", _ANY_PYTHON]),
        ({"ansible_python_interpreter": "/own"}, "auto", [NO_ROUTE], ["/own"]),
        ({}, "auto", [NOT_FOUND], [_ANY_PYTHON]),
    ],
)
def test_comparison_runs_in_ansibles_python_and_searches_for_one_only_if_that_is_unknown_or_fails(
    monkeypatch, variables, in_ansible_cfg, answers, pythons
):
    monkeypatch.setattr(constants, "INTERPRETER_PYTHON", in_ansible_cfg)
    play = OwnPlay(monkeypatch, stg1=variables)
    play.answers = {"stg1": list(answers)}
    HostFiles(play.plugin, play.variables).compare(FILES[:1], RUNNING, writes_note=False)
    assert play.pythons == pythons
