# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The member of an enum reads as its value wherever it becomes text."""

from __future__ import annotations

import json

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.strategy import PromotedBy
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.text_enum import text_or_none


def test_a_member_prints_as_its_value() -> None:
    member = PromotedBy.MODULE
    assert (str(member), f"{member}", f"{member:>9}") == ("program", "program", "  program")
    assert json.dumps({member: member}) == '{"program": "program"}'


def test_a_member_is_found_by_its_value() -> None:
    assert {PromotedBy.MODULE: 1}["program"] == 1


def test_a_result_gets_a_plain_string() -> None:
    assert type(text_or_none(PromotedBy.MODULE)) is str  # pylint: disable=unidiomatic-typecheck  # no subclass
    assert text_or_none(None) is None
