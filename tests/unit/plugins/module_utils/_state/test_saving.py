# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A remedy that leads to a rewrite says what to do about modules on the command line."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.versions import rewrites_without_escaping
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.saving import (
    how_to_save,
    needs_escaping,
    with_loadmodule_step,
)
from unit.builders import OM


@pytest.mark.parametrize(
    ("file", "paths", "has_step", "has_caution"),
    [
        ("", (), False, False),
        ("", ("/modules/a.so",), True, False),
        ("/redis.conf", ("/modules/a.so",), False, False),
        ("/redis.conf", ("/modules//a.so",), True, True),
    ],
)
def test_remedy_names_loadmodule_only_for_modules_from_arguments(
    file: str, paths: tuple[str, ...], has_step: bool, has_caution: bool
) -> None:
    node = NodeView(OM, info={"config_file": file}, module_paths=paths)
    assert ("'loadmodule /modules/a.so'" in with_loadmodule_step("Make it writable.", node, None)) == has_step
    assert ("without --loadmodule" in how_to_save(node)) == has_caution


@pytest.mark.parametrize(
    ("product", "version", "is_affected"),
    [
        ("valkey", (8, 0, 14), False),
        ("valkey", (8, 1, 0), True),
        ("valkey", (8, 1, 1), True),
        ("valkey", (8, 1, 2), False),
        ("redis", (8, 1, 1), False),
    ],
)
def test_only_two_versions_of_valkey_rewrite_without_escaping(
    product: str, version: tuple[int, int, int], is_affected: bool
) -> None:
    assert rewrites_without_escaping(NodeView(OM, product=product, version=version)) is is_affected


@pytest.mark.parametrize(
    ("value", "of_masterauth", "of_requirepass"),
    [
        ("a b'c#\n\u00e4", False, False),
        ("a\\b", True, False),
        ('a\\"b', True, False),
        ('a"b', True, True),
        ("ab\\", True, True),
    ],
)
def test_masterauth_must_stay_exact_but_requirepass_only_readable(
    value: str, of_masterauth: bool, of_requirepass: bool
) -> None:
    found = (needs_escaping("masterauth", value), needs_escaping("requirepass", value))
    assert found == (of_masterauth, of_requirepass)


def test_remedy_advises_against_a_rewrite_that_spoils_a_password() -> None:
    node = NodeView(OM, info={"config_file": "/redis.conf"}, spoiled_by_rewrite=("masterauth",))
    assert f"on {OM}, edit the file instead" in how_to_save(node)
