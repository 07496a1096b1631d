# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The terminal shows a root cause once, while the result keeps every check."""

from dataclasses import replace

from ansible_collections.redis_ha.sentinel.plugins.module_utils._health.main import examine
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.wording import with_verb
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.saving import how_to_save
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.checks import postcheck, precheck
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._terminal.checks import check_lines
from unit.builders import OM, R, S, master_node, replica_node
from unit.plugins.module_utils._checks.test_diagnosis import dead_master
from unit.situations import before, nodes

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


def test_check_messages_use_singular_or_plural_by_server_count():
    bare = [replace(node, info={**node.info, "config_file": ""}) for node in (master_node(), replica_node(R))]
    (found,) = (check for check in rows(before(nodes=nodes(*bare))) if check["name"] == "config_file")
    assert found["detail"] == f"{OM}, {R} have no configuration file, so their roles cannot be saved"
    assert [with_verb(it, "is", "are", "Sentinel") for it in ("A", "AB")] == ["Sentinel A is", "Sentinels A, B are"]


def test_config_rewrite_remedy_names_nodes_without_config_file():
    step = how_to_save(master_node(), replica_node(R, info={"config_file": ""}))
    assert step == f"CONFIG REWRITE (on {R}, change the start-up arguments instead)"
