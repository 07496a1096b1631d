# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which notes become warnings."""

from __future__ import annotations

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.notes import warning, warnings_of


def test_warnings_are_collected_from_result_and_per_master_notes_without_duplicates() -> None:
    masters = [{"notes": [warning("two"), warning("one")]}, {"notes": None}, "a name"]
    assert warnings_of({"notes": ["plain", warning("one")], "masters": masters}) == ["one", "two"]
    assert warnings_of({"masters": {"mymaster": {}}}) == []
