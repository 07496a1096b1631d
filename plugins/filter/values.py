# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Filters that read or show one value. Each has its documentation in the YAML file of its name."""

from __future__ import annotations

from typing import Any, Callable

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils._input.secrets import printable
from ..plugin_utils._common.host_match import host_addresses
from ..plugin_utils._common.text import listed


def switch(value: Any) -> bool:
    """A value as Ansible's validation reads it. Ansible's own filter ``bool`` takes ``y`` and ``t`` for false."""
    return bool(boolean(value, strict=False))


def as_text(value: Any) -> str:
    """A value as text that cannot control a terminal."""
    return printable(str(value))


def name_list(value: Any) -> list[str]:
    """The names in a list or in a text, as a list."""
    return list(listed(value))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by their names."""
        return {
            "switch": switch,
            "printable": as_text,
            "name_list": name_list,
            "host_addresses": host_addresses,
        }
