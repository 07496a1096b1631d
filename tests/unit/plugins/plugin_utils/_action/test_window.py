# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The actions that keep the record of a window: what they print, write and export, also after an interrupted run."""

from __future__ import annotations

import json
import os
import shlex
import socket
from collections import UserDict
from pathlib import Path

import pytest
from ansible import constants, context
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.redis_ha.sentinel.plugins.action.close_window import ActionModule as CloseWindow
from ansible_collections.redis_ha.sentinel.plugins.action.record_moves import ActionModule as RecordMoves
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action import last_words
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.invocation import RUNNER
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._action.report import MAX_ARTIFACT_BYTES
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.delegates import note_failure
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.failover.retry import finish
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.move_back import (
    plan_failback,
    with_moves_within_hosts,
)
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.replace_host import outcome
from unit.actions import Started

A, B, C = "a:1", "b:1", "c:1"
CONNECTION = {"sentinels": ["s"], "redis_password": "hunter2", "tls": "false", "connect_timeout": 3.0}


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.delenv(RUNNER, raising=False)
    monkeypatch.setattr(context, "CLIARGS", UserDict(args=("redis_ha.sentinel.drain",)))


def moved(name="shop", old=A, new=B, **more):
    proved = {"outcome": "switched", "changed": True, "lossless": True, "way_back": "ansible localhost"}
    return {"name": name, "old_master": old, "new_master": new, **proved, **more}


def act(kind, role="drain", said=None, *, options=None, run=1, connection=CONNECTION, variables=None, **args):  # pylint: disable=dangerous-default-value
    guard = {"began_s": run, "options": {"history_file": "moves.jsonl", "master_name": "shop", **(options or {})}}
    started = Started(kind, {"window": {"role": role, "title": "Drain", "guard": guard, **(said or {})}, **args})
    started.plugin._loader = DataLoader()
    started.plugin._templar = Templar(loader=started.plugin._loader)
    started.plugin.connection_options = connection
    return started.run(**{"inventory_hostname": "localhost", "redis_ha_playbook": "fleet", **(variables or {})})


def drain(*rows, **more):
    return act(CloseWindow, said={"results": [{"masters": list(rows)}], "artifact": {"changed": True}}, **more)


def history():
    lines = map(json.loads, Path("moves.jsonl").read_text().splitlines())
    return [(line["master_name"], line["outcome"], line["new_master"], line["lossless"]) for line in lines]


def pending():
    return list(Path().glob(".*.pending"))


def words(ended):
    return shlex.split(ended["artifact"]["way_back"])[1:]


def test_end_of_run_produces_summary_report_history_and_artifacts():
    act(RecordMoves, planned=[{"name": "a|b", "old_master": A}])
    ended = drain(moved("a|b"), moved("cart", outcome="unchanged"))
    command = ended["artifact"]["way_back"]
    assert words(ended) == [
        *("redis_ha.sentinel.move_back", "-e", "sentinels=s:26379", "-e", f"history_file={Path.cwd()}/moves.jsonl"),
        *("-e", '{"move_back_targets": {"a|b": "a:1"}}'),
    ]
    assert f"failback  {command}" in ended["msg"]
    page = Path(ended["files"]["markdown"]).read_text()
    assert f"\n{command}\n" in page
    assert ended["ansible_stats"]["data"]["redis_ha_report"]["markdown"] == page
    assert (history(), pending(), ended["failure"]) == ([("a|b", "switched", B, True)], [], "")


@pytest.mark.parametrize("of_other", ["rewrite_config=false", "timeout=5"])
def test_drain_failback_disables_rewrite_config_only_if_disabled_for_every_master(of_other):
    unwritable = moved(outcome="incomplete", way_back="ansible -a 'rewrite_config=false'")
    ended = drain(unwritable, moved("other", way_back=f"ansible -a '{of_other}'"))
    assert ("rewrite_config=false" in " ".join(words(ended)).lower()) == (of_other == "rewrite_config=false")


def test_drain_failback_has_the_waivers_that_its_switchover_asks_for():
    ended = drain(moved(way_back="ansible -a 'waivers=takeover_settings'"))
    assert "waivers=takeover_settings" in words(ended)


def test_report_artifact_is_size_limited_and_free_of_jinja_delimiters():
    ended = drain(*(moved(f"{{{{ master-{number}") for number in range(600)), options={"history_file": ""})
    page = ended["ansible_stats"]["data"]["redis_ha_report"]["markdown"]
    assert MAX_ARTIFACT_BYTES - 200 < len(page.encode()) <= MAX_ARTIFACT_BYTES
    assert page.endswith("left out, because it is too long.\n")
    assert "{{" not in page


def test_next_run_adds_switchovers_of_interrupted_run_to_history():
    act(RecordMoves, planned=[{"name": name, "old_master": A} for name in ("known", "found", "stayed", "half")])
    act(RecordMoves, results=[{"masters": [moved("known")]}])
    drain(moved("found", C, C, outcome="unchanged"), run=2, connection={"sentinels": ["another"]})
    assert [line for line in history() if line[0]] == [], "that is another deployment"
    rows = [moved("found", B, B, outcome="unchanged"), moved("stayed"), moved("half", A, A, outcome="refused")]
    ended = drain(*rows, run=3)
    assert sorted(line for line in history() if line[1] == "switched") == [
        ("found", "switched", B, False),
        ("known", "switched", B, True),
        ("stayed", "switched", B, True),
    ]
    assert json.loads(words(ended)[-1]) == {"move_back_targets": dict.fromkeys(("found", "known", "stayed"), A)}
    drain(moved("half", C, C, outcome="unchanged"), run=4)
    assert (history()[-2], pending()) == (("half", "switched", C, False), [])


@pytest.mark.parametrize("result", [{"rc": -9}, {"masters": [moved(outcome="unknown")]}])
def test_switchover_with_unknown_outcome_stays_pending_until_next_run(result):
    act(RecordMoves, planned=[{"name": "shop", "old_master": A}])
    act(CloseWindow, said={"results": [result], "failure": "killed"})
    drain(moved(old=B, outcome="unchanged"), run=2)
    assert ("shop", "switched", B, False) in history()


def test_pending_files_are_skipped_if_corrupt_or_owned_by_running_process():
    act(RecordMoves, planned=[{"name": "shop", "old_master": A}])
    (path,) = pending()
    path.write_text(json.dumps({**json.loads(path.read_text()), "process": f"{socket.gethostname()}:{os.getpid()}"}))
    Path(".moves.jsonl.torn.pending").write_text('{"run": ')
    drain(moved(old=B, outcome="unchanged"), run=2)
    assert (history(), len(pending())) == ([(None, "unchanged", None, None)], 2)


def test_switchovers_from_state_file_are_added_to_history_once():
    state, options = {"hosts": ["a"], "done": [], "moves": [moved(id="one")]}, {"state_file": "state"}
    for _twice in range(2):
        act(RecordMoves, "rolling", state=state, options=options)
    context.CLIARGS["extra_vars"] = ("not_after=1h env=prod waivers=clocks",)
    said = {"state": state, "failure": "late", "can_resume": True, "is_late": True, "stores_state": True}
    ended = act(CloseWindow, "rolling", said, options=options)
    assert [line[:2] for line in history()] == [("shop", "switched"), (None, "stopped")]
    assert (json.loads(Path("state").read_text()), Path("state").stat().st_mode & 0o777) == (state, 0o600)
    assert (
        "resume    ansible-playbook redis_ha.sentinel.drain -e waivers=clocks -e sentinels=s:26379 -e redis_ha_required_variables=env"
        in ended["msg"]
    )
    assert "note      Add not_after for the next window." in ended["msg"]
    assert "cannot be written" in act(RecordMoves, "rolling", state=state, options={"state_file": "no/state"})["msg"]


@pytest.mark.parametrize(
    ("role", "said"),
    [
        ("rolling", {"failure": "no hunter2", "artifact": {"msg": "no hunter2"}}),
        (
            "drain",
            {"failure": {"results": [{"failed": True, "msg": "no hunter2"}]}, "results": [{"masters": [moved()]}]},
        ),
        ("failover", {"failure": "no hunter2", "result": moved(msg="no hunter2"), "hook_warnings": ["hunter2"]}),
    ],
)
def test_password_in_message_of_failed_task_is_masked_in_all_that_is_written(role, said):
    ended = act(CloseWindow, role, said)
    written = [Path(path).read_text() for path in (*ended["files"].values(), "moves.jsonl")]
    assert (len(written), "no ********" in ended["failure"]) == (3, True)
    assert "hunter2" not in str([ended, written])


def test_password_that_is_part_of_an_address_leaves_the_failback_whole():
    ended = drain(moved(old="redis-a:1"), connection={**CONNECTION, "redis_password": "redis"})
    assert json.loads(words(ended)[-1]) == {"move_back_targets": {"shop": "redis-a:1"}}


def test_run_that_has_begun_a_host_is_stopped_and_not_refused():
    said = {"state": {"hosts": ["a"], "in_hand": ["a"]}, "failure": "disk full"}
    assert "outcome   stopped" in act(CloseWindow, "rolling", said)["msg"]


@pytest.mark.parametrize(("can_resume", "names"), [(False, "other"), (True, "redis_tag, other")])
def test_failback_of_a_rolling_maintenance_asks_for_no_variable_of_its_tasks(can_resume, names):
    context.CLIARGS.update(extra_vars=("redis_tag=8 other=xhunter2",))
    ended = act(CloseWindow, "rolling", {"state": {"hosts": ["a"], "moves": [moved()]}, "can_resume": can_resume})
    assert [it.rpartition("possible secrets: ")[2] for it in ended["msg"] if "possible secrets" in it] == [
        f"{names}, redis_password"
    ]


def test_history_line_of_a_stopped_run_says_where_and_why_and_how_to_resume():
    said = {"state": {"hosts": ["a"], "in_hand": ["a"], "moves": [moved(id="1")]}, "failure": "hunter2 is wrong"}
    act(CloseWindow, "rolling", {**said, "artifact": {"stopped_at": ["a"], "stage": "wait"}, "can_resume": True})
    move, run = map(json.loads, Path("moves.jsonl").read_text().splitlines())
    assert ("cause" in move, run["stopped_at"], run["stage"], run["cause"]) == (
        False,
        ["a"],
        "wait",
        "******** is wrong",
    )
    assert run["resume"].startswith("ansible-playbook redis_ha.sentinel.drain")


NIGHT = {
    "maintenance": "upgrade",
    "hosts": ["a"],
    "done": ["a"],
    "masters": {"shop": A, "cart": B},
    "moves": [moved(id="1")],
    "visits": [{"hosts": ["a"], "outcome": "done"}],
    "servers": [{"address": A, "host": "a", "old_version": "7.0.1", "version": "7.0.2", "restarted": True}],
    "installed": {"a": {"redis": "7.0.2-1"}},
}


def last_line():
    return json.loads(Path("moves.jsonl").read_text().splitlines()[-1])


def test_history_line_of_a_green_night_has_its_hosts_versions_start_and_user(monkeypatch):
    monkeypatch.delenv("USER", raising=False)
    monkeypatch.setenv("LOGNAME", "cron")
    act(CloseWindow, "rolling", {"state": NIGHT})
    assert {
        "master_names": ["shop", "cart"],
        "hosts": ["a"],
        "versions": {A: {"before": "7.0.1", "after": "7.0.2"}},
        "packages": {"a": {"redis": "7.0.2-1"}},
        "started_at": "1970-01-01T00:00:01Z",
        "by": "cron",
    }.items() <= last_line().items()


@pytest.mark.parametrize(
    ("other", "failure", "lossless"),
    [
        ({}, "", True),
        ({"moves": []}, "", True),
        ({"moves": [], "visits": []}, "", None),
        ({}, "no", None),
        ({"has_unsure_roles": True}, "", None),
        ({"moves": [moved(id="1", lossless=None)]}, "", False),
        *(
            ({"visits": [{"hosts": ["a"], "outcome": "done", doubt: [A]}]}, "", False)
            for doubt in ("unwatched", "second_masters", "lost_masters", "restarted_masters")
        ),
    ],
)
def test_a_night_is_lossless_only_if_every_switchover_and_the_watcher_vouch_for_it(other, failure, lossless):
    act(CloseWindow, "rolling", {"state": {**NIGHT, **other}, "failure": failure})
    assert (last_line()["master_name"], last_line()["lossless"]) == (None, lossless)


PLANNED = {"planned": [{"name": "shop", "old_master": A}]}
CLEAN = "This run has moved no master."
UNSEEN = "shop  UNKNOWN  The master was a:1. It may have moved since."


@pytest.mark.parametrize(
    ("role", "playbook", "noted", "said", "command", "changed"),
    [
        (
            "failover",
            "failover",
            {},
            CLEAN,
            "resume    ansible-playbook redis_ha.sentinel.failover -e sentinels=s:26379",
            False,
        ),
        ("failover", "failover", PLANNED, UNSEEN, "-e avoid=a:1 -e sentinels=s:26379", None),
        (
            "failover",
            "fleet",
            PLANNED,
            UNSEEN,
            "check     ansible-playbook redis_ha.sentinel.status -e sentinels=s:26379",
            None,
        ),
        (
            "drain",
            "drain",
            {"results": [moved()]},
            "No acknowledged write was lost.",
            "failback  ansible-playbook",
            True,
        ),
        ("drill", "drill", PLANNED, "The old master may still be stopped.", "check     ansible-playbook", None),
        ("recover", "recover", PLANNED, "nodes may still be held", "resume    ansible-playbook", None),
        ("cordon", "cordon", {}, "The run may have changed some servers.", "resume    ansible-playbook", None),
    ],
)
def test_run_that_is_cut_short_says_only_what_it_has_seen(role, playbook, noted, said, command, changed, capsys):
    context.CLIARGS["args"] = (f"redis_ha.sentinel.{playbook}",)
    act(RecordMoves, role, variables={"redis_ha_playbook": playbook}, **noted)
    last_words._print_what_is_left()
    shown = capsys.readouterr().out
    assert (said in shown, command in shown, "failback" in shown) == (True, True, bool(changed)), shown
    assert (last_line()["stage"], last_line()["changed"], bool(last_line()["ended_at"])) == ("cut_short", changed, True)
    assert len(history()) == 1 + bool(changed)


def test_run_that_reaches_its_end_leaves_nothing_to_print_or_record_at_the_exit(capsys):
    act(RecordMoves, **PLANNED)
    drain(moved())
    last_words._print_what_is_left()
    assert (capsys.readouterr().out, len(history())) == ("", 1)


def test_failback_command_keeps_connection_arguments_and_reverses_target():
    Path("hosts").touch()
    Path("pw").touch()
    Path("window.yml").write_text("sentinels: s\navoid: a\nfailover_target: b\ndrain_hosts: a\nown: 1\n")
    inline = "redis_password=hunter2 api_token=t url=https://u:p@h other=xhunter2 env=prod not_after=10m"
    context.CLIARGS.update(
        inventory=("hosts",),
        vault_ids=("prod@pw",),
        vault_password_files=("pw",),
        ask_vault_pass=True,
        extra_vars=("@window.yml", inline, '{"postcheck_marker": true}'),
    )
    options = {"master_name": "{{x}}", "waivers": ["clocks"], "rewrite_config": False, "history_file": ""}
    options |= {"strategy": "plain", "accept_loss": True, "avoid": ["a"]}
    result = {key: value for key, value in moved().items() if key != "name"}
    ended = act(CloseWindow, "failover", {"result": result}, options=options, connection={**CONNECTION, "tls": True})
    here, found = Path.cwd(), words(ended)
    assert found[:10] == [
        *("redis_ha.sentinel.failover", "-i", f"{here}/hosts", "--vault-id", f"prod@{here}/pw"),
        *("--vault-password-file", f"{here}/pw", "--ask-vault-pass", "-e", f"@{here}/window.yml"),
    ]
    assert set(found[11::2]) == {
        *(
            '{"avoid": []}',
            "drain_hosts=",
            "failover_target=a:1",
            "expected_master=b:1",
            "sentinels=s:26379",
            "tls=true",
        ),
        *("postcheck_marker=true", "waivers=clocks", "rewrite_config=false", '{"master_name": !unsafe "{{x}}"}'),
    }
    assert any(line.endswith("possible secrets: redis_password, api_token, url, other, env") for line in ended["msg"])
    assert ended["result"]["way_back"] == ended["artifact"]["way_back"]


def test_failback_command_of_awx_job_omits_temporary_job_files(monkeypatch):
    monkeypatch.setenv(RUNNER, "/runner")
    Path("extravars").write_text("awx_job_id: 7\nredis_password: hunter2\nmove_back_max_parallel: 2\nwaivers: ''\n")
    context.CLIARGS.update(inventory=("/runner/inventory",), extra_vars=("@extravars",))
    found = words(drain(moved(), options={"history_file": ""}))
    assert found[1:5] == ["-e", "move_back_max_parallel=2", "-e", "sentinels=s:26379"]
    assert len(found) == 7


@pytest.mark.parametrize(
    ("of_localhost", "is_needed"),
    [
        ({}, True),
        ({"redis_ha_redis_password": "other"}, True),
        ({"redis_ha_redis_password": "hunter2", "redis_password": "other"}, True),
        ({"redis_ha_redis_password": "hunter2"}, False),
    ],
)
def test_failback_command_references_password_through_hostvars_unless_localhost_has_it(of_localhost, is_needed):
    hostvars = {"db": {"redis_ha_redis_password": "hunter2"}, "localhost": of_localhost}
    ended = drain(moved(), variables={"inventory_hostname": "db", "hostvars": hostvars})
    reference = {"redis_password": '{{ hostvars["db"].redis_ha_redis_password }}'}
    assert (json.dumps(reference) in words(ended), "possible secrets" in str(ended["msg"])) == (is_needed, False)


@pytest.mark.parametrize(
    "rows",
    [[moved(), moved(old=B, new=A)], [moved(way_back=None)], [moved(old="********:1")]],
    ids=["back already", "to an older version", "masked"],
)
def test_no_failback_is_offered_if_already_back_unsupported_or_address_is_masked(rows):
    assert drain(*rows)["artifact"]["way_back"] is None


def test_report_and_history_write_errors_are_shown_after_switchover_result():
    Path("reports").touch()
    unasked = drain(moved())
    assert unasked["failure"] == ""
    assert any(line.startswith("note      The report could not be written: ") for line in unasked["msg"])
    asked = drain(moved(), options={"history_file": "no/file"}, variables={"report_directory": "reports/here"})
    verdict, report, no_history = asked["failure"].splitlines()
    assert (verdict, "report_directory" in report) == ("1 move. No acknowledged write was lost.", True)
    assert no_history.startswith("The history could not be written: ")
    assert "redis_ha_report" in asked["ansible_stats"]["data"]


@pytest.mark.parametrize(
    ("name", "given", "variables"),
    [
        ("gitlab_pat", "gitlab_pat=MARKER", {}),
        ("steps", "{steps: {2026-01-01: MARKER}}", {}),
        ("sentinel_password", "sentinel_password=MARKER", {}),
        ("drill_stop_command", "drill_stop_command='redis-cli -a MARKER shutdown'", {}),
        ("report_job", "report_job=MARKER", {"redis_ha_other_variables": ["report_job"]}),
        ("confirm", "confirm=MARKER", {"redis_ha_playbook": None}),
    ],
)
def test_possibly_secret_variables_are_listed_by_name_without_value(name, given, variables):
    context.CLIARGS.update(extra_vars=(given,), ssh_common_args="-o ProxyCommand='sshpass -p MARKER ssh jump'")
    ended = act(CloseWindow, said={"results": [{"masters": [moved()]}], "can_resume": True}, variables=variables)
    stored = [Path(path).read_text() for path in ("moves.jsonl", *ended["files"].values())]
    assert "MARKER" not in str([ended, stored])
    assert any(line.endswith(f": {name}, --ssh-common-args, redis_password") for line in ended["msg"])


def test_report_and_history_are_written_even_if_failback_command_cannot_be_built():
    Path("edited.yml").write_text("changed: [during the run")
    context.CLIARGS.update(extra_vars=("@edited.yml",))
    ended = drain(moved())
    assert (ended["failure"], ended["artifact"]["way_back"], len(ended["files"])) == ("", None, 2)
    assert history() == [("shop", "switched", B, True)]


def test_resume_command_after_lost_delegate_host_pins_expected_master():
    def resumes():
        said = {"result": {"outcome": "unknown"}, "failure": "lost", "before": {"snapshot": {"master": A}}}
        return [line.split() for line in act(CloseWindow, "failover", said)["msg"] if line.startswith("resume")]

    context.CLIARGS.update(args=("redis_ha.sentinel.failover",), check=True, skip_tags=("notify",))
    assert resumes() == []
    note_failure("a")
    assert {f"expected_master={A}", "--check", "--skip-tags=notify"} <= set(*resumes())
    context.CLIARGS.update(args=("redis_ha.sentinel.fleet",))
    assert resumes() == [], "the other deployments would move again"


@pytest.mark.parametrize(("version", "is_offered"), [("7.0.15", True), ("8.0.2", False)])
def test_interrupted_failover_offers_no_failback_to_older_version(version, is_offered):
    nodes = [{"address": at, "product": "redis", "version": runs} for at, runs in ((A, "7.0.1"), (B, version))]
    act(RecordMoves, "failover", {"before": {"snapshot": {"nodes": nodes}}}, planned=[{"old_master": A}])
    ended = drain(moved(old=B, outcome="unchanged", changed=False), run=2)
    assert history()[0] == ("shop", "switched", B, False)
    assert bool(ended["artifact"]["way_back"]) == is_offered


def planned_by(role, versions):
    """What a role records before it moves the master from A to B."""
    if role == "move_back":
        nodes = [
            dict(zip(("address", "product", "version"), (at, *it.split()), strict=True)) for at, it in versions.items()
        ]
        return plan_failback({"targets": {"shop": B}, "masters": {"shop": {"master": A, "nodes": nodes}}})["planned"]
    if role == "replace_host":
        results = {name: {} for name in ("finished", "attached", "drained", "detached", "forgotten", "failure")}
        results["plan"] = {"nodes": [{"master_name": "shop", "old": A, "new": B, "is_master": True}]}
        results["compared"] = {"server_versions": versions}
        return outcome(results, {"old": "a", "new": "b"}, False)["planned"]
    return [{"name": "shop", "outcome": "planned", "old_master": A, "server_versions": versions}]


def offers(ended):
    """Whether the run offers a failback, and whether the first line of the history does."""
    return bool(ended["artifact"]["way_back"]), bool(
        json.loads(Path("moves.jsonl").read_text().splitlines()[0])["way_back"]
    )


NEW_MASTERS = pytest.mark.parametrize(
    ("program", "is_offered"),
    [("redis 7.0.15", True), ("redis 6.2.1", True), ("redis 8.0.2", False), ("valkey 9.0.0", False)],
)


@NEW_MASTERS
@pytest.mark.parametrize("role", ["drain", "move_back", "replace_host"])
def test_an_interrupted_run_offers_no_failback_to_an_older_version(role, program, is_offered):
    act(RecordMoves, role, options={"old": "a"}, planned=planned_by(role, {A: "redis 7.0.1", B: program}))
    ended = drain(moved(old=B, outcome="unchanged", changed=False), run=2)
    assert history()[0] == ("shop", "switched", B, False)
    assert offers(ended) == (is_offered, is_offered)


def test_an_interrupted_recovery_offers_no_failback():
    act(RecordMoves, "recover", planned=[{"name": "shop", "outcome": "planned", "old_master": A}])
    ended = drain(moved(old=B, outcome="unchanged", changed=False), run=2)
    assert history()[0] == ("shop", "switched", B, False)
    assert offers(ended) == (False, False)


@NEW_MASTERS
def test_the_retry_after_a_killed_module_offers_no_failback_to_an_older_version(program, is_offered):
    second = {"outcome": "unchanged", "new_master": B, "server_versions": {A: "redis 7.0.1", B: program}}
    before, now = ({"snapshot": {"master": master}} for master in (A, B))
    result = finish({"msg": "killed"}, {}, before, lambda: now, lambda _changes, _only_plans: second)
    ended = act(CloseWindow, "failover", {"result": result, "before": before})
    assert history() == [("shop", "switched", B, False)]
    assert bool(ended["result"]["way_back"]) == is_offered


def test_the_failback_of_a_switchover_within_a_host_names_the_master():
    result = {key: value for key, value in moved(new="a:2").items() if key != "name"}
    joined = with_moves_within_hosts({}, {"results": [{**result, "item": {"name": "cart"}}]})
    ended = act(CloseWindow, "move_back", {"results": joined["results"], "artifact": joined})
    assert json.loads(words(ended)[-1]) == {"move_back_targets": {"cart": A}}


@pytest.mark.parametrize("is_kept", [False, True])
def test_awx_summary_points_to_report_artifact_and_only_persistent_files(is_kept, tmp_path):
    given = {"awx_job_id": 7, **({"report_directory": str(tmp_path)} if is_kept else {})}
    ended = drain(moved(), moved("cart", old=C), variables=given)
    assert f"failback  In AWX, launch Sentinel move back with move_back_targets=shop={A},cart={C}" in ended["msg"]
    places = [line.split(maxsplit=1)[1] for line in ended["msg"] if line.startswith("report")]
    assert places == ["the artifact redis_ha_report of this job", *(ended["files"].values() if is_kept else ())]
    assert words(ended)[0] == "redis_ha.sentinel.move_back", "the artifact keeps the command"


@pytest.mark.parametrize(
    ("answers", "launch"),
    [
        ({"avoid": "a", "accept_loss": "false", "failover_save_roles": "true"}, "switchover with sentinels=s"),
        ({"min_sentinels": 2}, "maintenance window with sentinels=s min_sentinels=2"),
    ],
)
def test_awx_failback_advice_names_workflow_whose_survey_has_needed_options(answers, launch, monkeypatch):
    Path("extravars").write_text(json.dumps({"awx_job_id": 7, "sentinels": "s", **answers}))
    monkeypatch.setenv(RUNNER, str(Path.cwd()))
    monkeypatch.setattr(context, "CLIARGS", UserDict(args=("failover.yml",), extra_vars=("@extravars",)))
    ended = act(CloseWindow, "failover", {"result": moved()}, variables={"awx_job_id": 7})
    assert f"failback  In AWX, launch Sentinel {launch} master_name=shop target={A} expected_master={B}" in ended["msg"]
