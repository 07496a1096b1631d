# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The note of a dry run about roles that are not saved yet."""

from __future__ import annotations

from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.role_changes import would_save


def test_config_rewrite_note_uses_singular_or_plural_by_node_count():
    one, two = Address("a", 6379), Address("b", 6379)
    assert would_save([one]) == "a:6379 would be told to save its role with CONFIG REWRITE"
    assert would_save([one, two]) == "a:6379, b:6379 would be told to save their roles with CONFIG REWRITE"
