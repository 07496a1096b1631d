# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which notes become warnings."""

from __future__ import annotations

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.notes import warning, warnings_of


def test_warnings_are_found_once_in_a_result_and_in_the_masters_of_a_drain() -> None:
    masters = [{"notes": [warning("two"), warning("one")]}, {"notes": None}, "a name"]
    assert warnings_of({"notes": ["plain", warning("one")], "masters": masters}) == ["one", "two"]
    assert warnings_of({"masters": {"mymaster": {}}}) == []
