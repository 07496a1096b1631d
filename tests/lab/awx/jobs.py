# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What AWX gives to a job: the answers of its survey, variables about the job itself, the artifacts of earlier jobs, and a credential's environment."""

from __future__ import annotations

import itertools
import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import jinja2
from ansible.parsing.dataloader import DataLoader

from lab.awx.validation import accepts_answer
from lab.runners.playbooks import AWX, PlaybookRun, Workspace

CREDENTIAL_TYPES = DataLoader().load_from_file(str(AWX / "vars/credential_types.yml"))["awx_setup_credential_types"]
WORKFLOWS = {
    it["name"]: it for it in DataLoader().load_from_file(str(AWX / "vars/workflows.yml"))["awx_setup_workflows"]
}
TEMPLATES = {
    template["name"]: template
    for name, listed in DataLoader().load_from_file(str(AWX / "setup.yml"))[0]["vars"].items()
    if name.endswith("_job_templates")
    for template in listed
}


def _about_the_job(**facts: Any) -> dict[str, Any]:
    facts = {"job_id": 4711, "job_launch_type": "manual", "user_name": "operator", **facts}
    return {f"{prefix}_{name}": value for prefix in ("awx", "tower") for name, value in facts.items()}


def _questions(survey: str) -> dict[str, dict[str, Any]]:
    return {it["variable"]: it for it in json.loads((AWX / "surveys" / f"{survey}.json").read_text())["spec"]}


def survey_answers(name: str, **given: Any) -> dict[str, Any]:
    """Return the variables of a job: those about the job itself, the defaults of its survey, and the given answers."""
    questions = _questions(name)
    if unknown := given.keys() - questions.keys():
        raise ValueError(f"the survey {name} does not ask for {', '.join(sorted(unknown))}")
    # For a question that nobody answered AWX passes on the default, if that is a valid answer.
    defaults = {variable: it["default"] for variable, it in questions.items() if accepts_answer(it, it.get("default"))}
    return {**_about_the_job(), **defaults, **given}


def api_launch_variables(survey: str, **sent: Any) -> dict[str, Any]:
    """Return the variables of a job that is launched through the API. AWX drops those that the survey does not ask for.

    Raises:
        ValueError: AWX answers 400. A default does not stand in for a required answer.
    """
    questions = _questions(survey)
    if refused := [
        name
        for name, it in questions.items()
        if (not accepts_answer(it, sent[name]) if name in sent else it["required"])
    ]:
        raise ValueError(f"400: {', '.join(refused)}")
    return survey_answers(survey, **{name: value for name, value in sent.items() if name in questions})


class Workflow:
    """A launch of one of the workflows that setup.yml creates. The test plays the approver, between two calls of `run`."""

    def __init__(self, name: str, workspace: Workspace, environment: Mapping[str, str], **answers: Any) -> None:
        self._nodes = {node["identifier"]: node for node in WORKFLOWS[name]["nodes"]}
        self._answers = api_launch_variables(WORKFLOWS[name]["survey"], **answers)
        self._workspace, self._environment = workspace, environment
        self._job_ids = itertools.count(4712)
        self.artifacts: dict[str, Any] = {}

    def run(self, identifier: str, *slices: str, verbosity: int = 0) -> Sequence[PlaybookRun]:
        """Run the job of a node, once for each slice of the inventory. The workflow's answers beat the artifacts of earlier nodes."""
        node = self._nodes[identifier]
        template = TEMPLATES[node["unified_job_template"]["name"]]
        given = {
            **template.get("variables", {}),
            **survey_answers(template["survey"]),
            **self.artifacts,
            **self._answers,
        }
        runs = [
            self._workspace.run(
                template["playbook"],
                {**given, **_about_the_job(job_id=next(self._job_ids), job_launch_type="workflow", workflow_job_id=1)},
                environment=self._environment,
                inventory=inventory,
                check=node.get("job_type") == "check",
                verbosity=verbosity,
            )
            for inventory in slices or ["localhost ansible_connection=local\n"]
        ]
        for run in runs:
            self.artifacts |= run.artifacts
        return runs


def credential_environment(
    kind: str = "Redis and Valkey under Sentinel", folder: Path | None = None, **inputs: Any
) -> dict[str, str]:
    """Return the environment variables that AWX injects for a credential. Its files are written to `folder`."""
    (found,) = (it for it in CREDENTIAL_TYPES if it["name"] == kind)
    if unknown := set(inputs) - {field["id"] for field in found["inputs"]["fields"]}:
        raise ValueError(f"the credential has no {', '.join(sorted(unknown))}")
    values = {field["id"]: False for field in found["inputs"]["fields"] if field["type"] == "boolean"} | inputs
    files = {}
    for name, text in found["injectors"].get("file", {}).items():
        assert folder is not None
        files[name.removeprefix("template.")] = path = folder / name
        path.write_text(jinja2.Template(str(text)).render(values))
    return {
        name: jinja2.Template(str(text)).render(values, tower={"filename": files})
        for name, text in found["injectors"]["env"].items()
    }
