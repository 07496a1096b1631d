# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The member of an enum reads as its value wherever it becomes text."""

from __future__ import annotations

import json

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.strategy import PromotedBy
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.text_enum import text_or_none


def test_enum_member_formats_and_serializes_as_its_value() -> None:
    member = PromotedBy.MODULE
    assert (str(member), f"{member}", f"{member:>9}") == ("program", "program", "  program")
    assert json.dumps({member: member}) == '{"program": "program"}'


def test_enum_dict_key_can_be_looked_up_by_plain_string() -> None:
    assert {PromotedBy.MODULE: 1}["program"] == 1


def test_text_or_none_converts_enum_member_to_plain_str() -> None:
    assert type(text_or_none(PromotedBy.MODULE)) is str  # pylint: disable=unidiomatic-typecheck  # no subclass
    assert text_or_none(None) is None
