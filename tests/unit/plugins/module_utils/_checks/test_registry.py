# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A check is declared in one place, and everything else follows from there."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks import registry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import (
    CHECKS,
    SUBJECTS,
    in_phase,
    unmet,
)
from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.spec import CheckSpec, Required
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.error_table import ERRORS
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.finding import Status, ok
from unit.builders import snapshot
from unit.plugins.module_utils._checks.all_cases import TABLE
from unit.situations import views


def test_every_file_that_declares_a_check_is_loaded() -> None:
    files = Path(registry.__file__).parent.rglob("*.py")
    declaring = {path.stem for path in files if "CheckSpec(" in path.read_text()} - {"spec"}
    assert declaring == {subject.__name__.rpartition(".")[2] for subject in SUBJECTS}


@pytest.mark.parametrize("phase", ["before", "after"])
def test_checks_have_unique_sort_positions_within_phase(phase: str) -> None:
    places = [getattr(spec, phase) for spec, _function in in_phase(phase)]
    assert places == sorted(set(places))


def test_move_possible_is_last_pre_check() -> None:
    assert in_phase("before")[-1].spec.name == "move_possible"


def test_duplicate_check_name_is_rejected() -> None:
    with pytest.raises(ValueError, match="two checks are named quorum"):
        CheckSpec("quorum", "Another.", before=1)(lambda _context: [])


def test_checks_declare_only_registered_error_codes() -> None:
    assert {code for spec in CHECKS.values() for code in spec.codes} <= set(ERRORS)


@pytest.mark.parametrize("required", Required)
def test_a_required_check_refuses_with_a_code_that_it_declares(required: Required) -> None:
    found = {check.name for case in TABLE for check in unmet(case.context.snapshot, required)}
    assert found
    assert found <= {code for spec in CHECKS.values() if spec.required is required for code in spec.codes}


def test_tilt_is_reported_before_missing_quorum() -> None:
    seen = snapshot(views(tilt=True, quorum_ok=False))
    assert [check.name for check in unmet(seen, Required.ALWAYS)] == ["tilt", "no_quorum"]


def test_check_status_serializes_as_plain_string() -> None:
    assert type(ok("fine").as_result()["status"]) is str  # pylint: disable=unidiomatic-typecheck  # no subclass
    assert (f"{Status.CRITICAL}", json.dumps(Status.WARNING)) == ("critical", '"warning"')
