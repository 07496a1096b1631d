# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What AWX gives to a job: the answers of its survey, variables about the job itself, and the environment that a credential injects."""

from __future__ import annotations

import json
from typing import Any

import jinja2
from ansible.parsing.dataloader import DataLoader

from lab.awx_rules import accepts
from lab.playbooks import AWX

# AWX sets these variables for every job, and sets each of them once more with the prefix `tower_`.
_JOB_VARIABLES = {"awx_job_id": 4711, "awx_job_launch_type": "manual", "awx_user_name": "operator"}


def survey_answers(name: str, **given: Any) -> dict[str, Any]:
    """Return the variables of a job: those about the job itself, the defaults of its survey, and the given answers."""
    questions = json.loads((AWX / "surveys" / f"{name}.json").read_text())["spec"]
    unknown = set(given) - {question["variable"] for question in questions}
    if unknown:
        raise ValueError(f"the survey {name} does not ask for {', '.join(sorted(unknown))}")
    # For a question that nobody answered AWX passes on the default, if that is a valid answer.
    defaults = {it["variable"]: it["default"] for it in questions if accepts(it, it.get("default"))}
    said = {**_JOB_VARIABLES, **{f"tower_{key[4:]}": value for key, value in _JOB_VARIABLES.items()}}
    return {**said, **defaults, **given}


def injected(**inputs: Any) -> dict[str, str]:
    """Return the environment variables that AWX injects for a credential of the first type."""
    kind = DataLoader().load_from_file(str(AWX / "vars" / "credential_types.yml"))["awx_setup_credential_types"][0]
    unknown = set(inputs) - {field["id"] for field in kind["inputs"]["fields"]}
    if unknown:
        raise ValueError(f"the credential has no {', '.join(sorted(unknown))}")
    values = {field["id"]: False for field in kind["inputs"]["fields"] if field["type"] == "boolean"} | inputs
    return {name: jinja2.Template(str(text)).render(values) for name, text in kind["injectors"]["env"].items()}
