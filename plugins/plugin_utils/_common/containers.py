# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns the lazy lists and dictionaries of ansible-core 2.19 and later into ordinary ones.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def with_plain_containers(value: Any) -> Any:
    """Return a copy of a value that is safe to give to ``ArgumentSpecValidator``.

    The validator makes a deep copy. That of a lazy container includes Ansible's plugin loaders, which ansible-core 2.22
    answers with deprecation warnings.
    """
    if isinstance(value, Mapping):
        return {key: with_plain_containers(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [with_plain_containers(item) for item in value]
    return value
