# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""AWX would store every survey and credential type, and a question that nobody answers changes nothing."""

from __future__ import annotations

import json
from typing import Any

import jinja2
import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._guard.catalog import (
    CHANGING,
    ROLES,
    followed,
    short_names,
)
from jinja2.sandbox import ImmutableSandboxedEnvironment

from lab.awx.jobs import CREDENTIAL_TYPES, TEMPLATES, WORKFLOWS, api_launch_variables, survey_answers
from lab.awx.validation import accepts_answer, credential_type_errors, survey_errors
from lab.runners.manual_pages import code_blocks
from lab.runners.playbooks import AWX, awx_extra_vars_yaml

SURVEYS = {path.stem: json.loads(path.read_text()) for path in sorted(AWX.glob("surveys/*.json"))}
DECIDED_AT_EACH_LAUNCH = {"accept_loss": "false", "drill_allowed": "false", "fleet_role": "precheck"}
"""What can do harm is not left to the inventory. The default is the answer that does none."""
QUESTION = {"question_name": "Seconds", "variable": "wait", "type": "float", "required": False}
CHOICE = {"type": "multiplechoice", "choices": ["a", "b"]}
FIELD = {"id": "word", "label": "Word"}


@pytest.mark.parametrize("name", SURVEYS)
def test_survey_passes_awx_validation_rules(name: str) -> None:
    assert survey_errors(SURVEYS[name]) == []


@pytest.mark.parametrize("kind", CREDENTIAL_TYPES, ids=lambda kind: str(kind["name"]))
def test_credential_type_passes_awx_validation_rules(kind: dict[str, Any]) -> None:
    (play,) = DataLoader().load_from_file(str(AWX / "setup.yml"))
    (task,) = (task["awx.awx.credential_type"] for task in play["tasks"] if "awx.awx.credential_type" in task)
    assert credential_type_errors({**kind, "kind": task["kind"]}) == []


@pytest.mark.parametrize("name", SURVEYS)
def test_unanswered_survey_question_keeps_inventory_value_except_for_risky_options(name: str) -> None:
    """AWX gives the default to the job as an extra variable, even an empty text. That would override the inventory."""
    given = {key: value for key, value in survey_answers(name).items() if not key.startswith(("awx_", "tower_"))}
    asked = {question["variable"] for question in SURVEYS[name]["spec"]}
    assert given == {key: value for key, value in DECIDED_AT_EACH_LAUNCH.items() if key in asked}


@pytest.mark.parametrize("name", [*CHANGING, "workflow"])
def test_surveys_ask_only_supported_variables_and_include_report_deadline_and_waivers(name: str) -> None:
    asked = {question["variable"] for question in SURVEYS[name]["spec"]}
    playbook = "failover" if name == "workflow" else name
    assert asked <= {variable for role in ("failover", "drain") for variable in followed(playbook, role) or ()}
    assert asked >= {"history_file", "report_directory", "report_title"}
    assert name == "recover" or "not_after" in asked, "only an outage has no deadline"
    assert name in ("recover", "cordon", "forget") or asked & {"waivers", "rolling_waivers"}, "only these run no checks"


@pytest.mark.parametrize(
    "name", [*(name for name, role in CHANGING.items() if ROLES[role].move), "workflow", "switchover"]
)
def test_surveys_can_give_each_consent_that_a_refusal_names(name: str) -> None:
    role, short = CHANGING.get(name, "failover"), short_names()
    asked = {question["variable"] for question in SURVEYS[name]["spec"]}
    variables = (f"{role}_{ROLES[role].move[option]}" for option in ("accept_loss", "strategy"))
    assert asked >= {short.get(variable, variable) for variable in variables}
    assert asked & {"waivers", f"{role}_waivers"}


@pytest.mark.parametrize("name", WORKFLOWS)
def test_workflow_runs_plan_then_approval_then_same_playbook(name: str) -> None:
    plan, approval, job, *_report = WORKFLOWS[name]["nodes"]
    assert (plan.get("after"), approval["after"], job["after"]) == (None, plan["identifier"], approval["identifier"])
    assert not {"link"} & {*approval, *job}, "neither may follow a failure"
    assert approval["unified_job_template"]["type"] == "workflow_approval"
    planning, running = (TEMPLATES[node["unified_job_template"]["name"]] for node in (plan, job))
    assert (planning["playbook"], planning["survey"]) == (running["playbook"], running["survey"])
    assert (job.get("job_type"), running.get("variables")) == (None, None)
    if planning["playbook"] == "recover.yml":
        assert (plan.get("job_type"), planning["variables"]) == (None, {"recover_plan_only": True}), "it must hold"
    else:
        assert (plan["job_type"], planning) == ("check", running)
        assert planning["check"], "otherwise AWX ignores the node's job type"


def test_api_launch_applies_survey_defaults_and_drops_unknown_variables() -> None:
    asked = {"sentinels": "192.0.2.11", "master_name": "mymaster"}
    variables = api_launch_variables("failover", **asked, expected_mastr="192.0.2.21:6379")
    assert (variables["accept_loss"], "expected_mastr" in variables) == ("false", False)
    assert (
        api_launch_variables("workflow", **asked, expected_master="192.0.2.21:6379")["expected_master"]
        == "192.0.2.21:6379"
    )
    with pytest.raises(ValueError, match=r"400: accept_loss$"):
        api_launch_variables("failover", sentinels="192.0.2.11", accept_loss=True)


@pytest.mark.parametrize("name", SURVEYS)
def test_no_survey_requires_sentinels_or_master_name(name: str) -> None:
    required = {question["variable"] for question in SURVEYS[name]["spec"] if question["required"]}
    assert not required & {"sentinels", "master_name", "drill_master_name"}


def test_every_template_and_workflow_says_when_to_launch_it() -> None:
    described = DataLoader().load_from_file(str(AWX / "vars/descriptions.yml"))["awx_setup_descriptions"]
    assert described.keys() == TEMPLATES.keys()
    texts = [*described.values(), *(workflow["description"] for workflow in WORKFLOWS.values())]
    assert all("launch it" in text.lower() for text in texts)
    assert len(set(texts)) == len(texts)


def test_the_schedule_of_the_guide_gives_only_answers_that_the_survey_takes() -> None:
    (block,) = (it for it in code_blocks() if (it.page, it.language) == ("docs/guides/awx.md", "json"))
    answers = json.loads(block.text)["extra_data"]
    assert api_launch_variables("status", **answers).items() >= {**answers, "fail_on": "critical"}.items()


@pytest.mark.parametrize(("artifacts", "said"), [({}, "failed"), ({"redis_ha_report": {"headline": "Moved"}}, "Moved")])
def test_the_notification_of_the_guide_works_with_and_without_a_report(artifacts: dict[str, Any], said: str) -> None:
    """AWX stores a message only if it can fill it in for a job without artifacts."""
    (block,) = (it for it in code_blocks() if (it.page, it.language) == ("docs/guides/awx.md", "jinja"))
    message = ImmutableSandboxedEnvironment(undefined=jinja2.StrictUndefined).from_string(block.text)
    job = {"name": "Job", "status": "failed", "artifacts": artifacts}
    assert message.render(job=job, url="there") == f"Job: {said} there"


def test_extra_variables_are_written_as_awx_writes_them() -> None:
    assert awx_extra_vars_yaml({"a": "", "b": {"c": ["0012345", 1, None]}}).splitlines() == [
        "!unsafe 'a': !unsafe ''",
        "!unsafe 'b':",
        "  !unsafe 'c':",
        "  - !unsafe '0012345'",
        "  - 1",
        "  - null",
    ]


@pytest.mark.parametrize(
    ("change", "fault"),
    [
        ({"min": 0.05}, "min is no integer"),
        ({"max": "60"}, "max is no integer"),
        ({"required": "no"}, "required is missing or has the wrong type"),
        ({"type": "boolean"}, "the type is unknown"),
        ({"default": None}, "the default has the wrong type"),
        ({"type": "integer", "default": 1.5}, "the default has the wrong type"),
        ({"type": "text", "default": "$encrypted$"}, "the default begins with a reserved word"),
        ({"type": "multiselect"}, "there are no choices"),
        ({**CHOICE, "default": True}, "the default has the wrong type"),
        ({**CHOICE, "default": "c"}, "the default is no choice"),
        ({**CHOICE, "default": "a\nb"}, "there are several defaults"),
    ],
)
def test_survey_validator_rejects_invalid_question(change: dict[str, Any], fault: str) -> None:
    assert survey_errors({"name": "", "description": "", "spec": [{**QUESTION, **change}]}) == [f"wait: {fault}"]


def test_survey_validator_rejects_missing_description_and_empty_or_duplicate_questions() -> None:
    assert survey_errors({"name": "", "spec": [QUESTION]}) == ["description is missing or has the wrong type"]
    assert survey_errors({"name": "", "description": "", "spec": []}) == ["there is no question"]
    assert survey_errors({"name": "", "description": "", "spec": [QUESTION] * 2}) == ["wait is there twice"]


@pytest.mark.parametrize(
    ("change", "good", "bad"),
    [
        ({"min": 0, "max": 60}, 0.05, 61),
        ({"type": "integer"}, 1, ""),
        ({"type": "text", "min": 1}, "a", ""),
        (CHOICE, "a", ""),
        ({**CHOICE, "type": "multiselect"}, ["a"], "a"),
    ],
)
def test_survey_validator_accepts_valid_and_rejects_invalid_answers(
    change: dict[str, Any], good: object, bad: object
) -> None:
    assert [accepts_answer({**QUESTION, **change}, answer) for answer in (good, bad)] == [True, False]


@pytest.mark.parametrize(
    ("field", "injectors", "fault"),
    [
        ({"id": "tower"}, {}, "tower: the id is no name of a variable, or reserved"),
        ({"description": "x"}, {}, "word: description is unknown or has the wrong type"),
        ({"type": "integer"}, {}, "word: the type is unknown"),
        ({"type": "boolean", "secret": True}, {}, "word: a boolean has a key of texts"),
        ({"type": "boolean", "default": "false"}, {}, "word: the default has the wrong type"),
        ({"choices": ["a", "a"]}, {}, "word: the choices are not different texts"),
        ({"ask_at_runtime": True}, {}, "word: only the types of AWX may ask at run time"),
        ({}, {"env": {"ANSIBLE_X": "x"}}, "ANSIBLE_X may not be set"),
        ({}, {"env": {"PYTHONPATH": "x"}}, "PYTHONPATH may not be set"),
        ({}, {"env": {"X": "ä"}}, "X is no text in ASCII"),
        ({}, {"env": {"X": "{{ other }}"}}, "X cannot be filled in"),
        ({}, {"file": {"template.a": ""}, "env": {"X": "{{ tower.filename }}"}}, "X cannot be filled in"),
        ({}, {"file": {"template.a": "", "template": ""}}, "one of several files has no name"),
        ({}, {"file": {"ca": ""}}, "ca is no name of a file"),
    ],
)
def test_validator_rejects_invalid_credential_type(
    field: dict[str, Any], injectors: dict[str, Any], fault: str
) -> None:
    kind = {"kind": "cloud", "inputs": {"fields": [{**FIELD, **field}]}, "injectors": injectors}
    assert credential_type_errors(kind) == [fault]
