# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A long list is cut, and says how much is left out."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.abridged import abridged


@pytest.mark.parametrize(
    ("items", "separator", "text"),
    [
        ([], ", ", ""),
        ([1, 2], ", ", "1, 2"),
        ("abc", ", ", "a, b and 1 more"),
        (["a, b", "c", "d", "e"], "; ", "a, b; c; and 2 more"),
    ],
)
def test_long_list_shows_first_items_and_count_of_rest(items, separator, text):
    assert abridged(items, 2, separator) == text
