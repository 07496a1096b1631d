# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values of an inventory source: templates are evaluated, text from a vault and secrets stay what they are."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.errors import AnsibleParserError
from ansible_collections.redis_ha.sentinel.plugins.inventory.sentinel import InventoryModule


class Vaulted:
    """A value from a vault, as ansible-core 2.18 and earlier give it: it becomes text only when somebody asks for it."""

    def __str__(self) -> str:
        return "{{ no template"


def evaluate(value: Any) -> Any:
    """A template that quotes itself in its error, as those of Ansible do."""
    if "wrong" in value:
        raise ValueError(f"cannot evaluate {value}")
    return f"evaluated {value}"


@pytest.fixture
def source() -> InventoryModule:
    made = InventoryModule()
    made.templar = SimpleNamespace(template=evaluate)
    return made


@pytest.mark.parametrize("value", [None, True, 3, 0.5])
def test_null_boolean_and_numeric_options_are_not_templated(source: InventoryModule, value: Any) -> None:
    assert source._evaluated("tls", value) is value


def test_a_value_from_a_vault_is_text_and_no_template(source: InventoryModule) -> None:
    assert source._evaluated("redis_password", Vaulted()) == "{{ no template"
    assert source._evaluated("redis_password", "{{ one }}") == "evaluated {{ one }}"


def test_template_error_details_are_hidden_only_for_secret_options(source: InventoryModule) -> None:
    with pytest.raises(AnsibleParserError, match=r"Deployment shop: redis_username .*: cannot evaluate wrong"):
        source._evaluated("redis_username", "wrong", "shop")
    with pytest.raises(AnsibleParserError) as hidden:
        source._evaluated("redis_password", "wrong", "shop")
    assert "wrong" not in str(hidden.value)
    assert hidden.value.__cause__ is hidden.value.__context__ is None


@pytest.mark.parametrize(("name", "taken"), [("a.sentinel.yaml", True), ("Sentinel.yml", True), ("hosts.yml", False)])
def test_inventory_file_name_must_end_in_sentinel_yml_or_yaml(
    source: InventoryModule, name: str, taken: bool, tmp_path: Path
) -> None:
    (tmp_path / name).touch()
    assert source.verify_file(str(tmp_path / name)) is taken
