# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""A remedy that leads to a rewrite says what to do about modules on the command line."""

from __future__ import annotations

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import NodeView
from ansible_collections.redis_ha.sentinel.plugins.module_utils._state.saving import how_to_save, with_loadmodule_step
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
