# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The terminal shows a root cause once, while the result keeps every check."""

from dataclasses import replace

from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.wording import with_verb
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.saving import how_to_save
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._report.main import report
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.checks import postcheck, precheck
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.checks import check_lines
from unit.builders import OM, R, S, master_node, replica_node
from unit.plugins.module_utils._checks.test_diagnosis import dead_master
from unit.situations import before, nodes, unreachable

OPTIONS = {"master_name": "shop", "waivers": []}


def rows(context):
    return [check.as_row() for check in examine(context, "before")]


def failed(lines):
    return [line.split()[1].rstrip(":") for line in lines if line.startswith("FAILED")]


def test_brief_output_shows_dead_master_host_as_single_failure_unless_waived():
    seen = dead_master(1)
    checks = rows(before(seen.sentinels, seen.nodes))
    cause, *symptoms = [check["name"] for check in checks if check["status"] == "critical"]
    brief = check_lines(checks, is_brief=True)
    assert symptoms
    assert failed(brief) == [cause]
    assert all(text in " ".join(brief) for text in ("No node takes writes", "redis_ha.sentinel.recover", *symptoms))
    assert failed(check_lines(checks)) == [cause, *symptoms]
    assert failed(check_lines(checks, [cause], is_brief=True)) == symptoms


def test_nodes_that_deny_access_are_one_cause_only_if_their_error_is_the_same():
    def shown(*errors):
        denied = (unreachable(it, "auth", error) for it, error in zip((OM, R, S), errors, strict=True))
        return failed(check_lines(rows(before(nodes=nodes(*denied))), is_brief=True))

    assert shown("wrong", "wrong", "wrong") == ["master_role"]
    assert shown("wrong", "wrong", "other") == ["master_role", "fit_replicas"]


def test_checks_that_could_ask_no_node_keep_their_status_but_are_not_shown_as_passed():
    checks = rows(before(nodes=nodes(*(unreachable(it, "auth", "wrong") for it in (OM, R, S)))))
    assert [it["status"] for it in checks if it["name"] == "no_pause"] == ["ok"]
    passed, unchecked = " ".join(" ".join(check_lines(checks)).split()).split("Not checked:")
    assert ("no_tilt" in passed, "no_pause" in passed, "no_pause" in unchecked) == (True, False, True)
    pages = report({}, {"checks": checks})
    assert "| `no_pause` | not checked |" in pages["markdown"]
    assert "not checked</summary>" in pages["html"]


def test_only_identical_findings_are_merged():
    def shown(*errors):
        checks = rows(before(role_saves=dict(zip((OM, R, S), errors, strict=True))))
        return check_lines(checks, is_brief=True)

    assert len(failed(shown("full", "full", "full"))) == 1
    assert f"         The same applies to {R}, {S}." in shown("full", "full", "full")
    assert len(failed(shown("full", "denied", "full"))) == 2


def test_passed_checks_are_counted_by_default_and_listed_in_verbose_mode():
    health = {"checks": rows(before())}
    for is_verbose in (False, True):
        for verdict in (precheck(health, OPTIONS, False, is_verbose), postcheck(health, OPTIONS, {}, {}, is_verbose)):
            text = " ".join(verdict["lines"])
            assert ("no_tilt" in text, "checks passed" in text) == (is_verbose, not is_verbose)


def test_postcheck_calls_a_waiver_unused_only_if_it_ran_that_check():
    health = {"checks": [check.as_row() for check in examine(before(), "after")]}
    lines = postcheck(health, {**OPTIONS, "waivers": ["persistence", "no_tilt"]}, {}, {})["lines"]
    assert lines[-1] == "note     unused waivers: no_tilt"


def test_check_messages_use_singular_or_plural_by_server_count():
    bare = [replace(node, info={**node.info, "config_file": ""}) for node in (master_node(), replica_node(R))]
    (found,) = (check for check in rows(before(nodes=nodes(*bare))) if check["name"] == "config_file")
    assert found["detail"] == f"{OM}, {R} have no configuration file, so their roles cannot be saved"
    assert [with_verb(it, "is", "are", "Sentinel") for it in ("A", "AB")] == ["Sentinel A is", "Sentinels A, B are"]


def test_config_rewrite_remedy_names_nodes_without_config_file():
    step = how_to_save(master_node(), replica_node(R, info={"config_file": ""}))
    assert step == f"CONFIG REWRITE (on {R}, change the start-up arguments instead)"
