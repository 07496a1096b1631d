# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cases of all checks: `CASES` of the test file of each subject."""

from __future__ import annotations

from importlib import import_module
from types import ModuleType

from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import SUBJECTS
from unit.situations import Case


def tests_of(subject: ModuleType) -> ModuleType:
    package, _dot, name = subject.__name__.partition(".plugins.")[2].rpartition(".")
    return import_module(f"unit.plugins.{package}.test_{name}")


TABLE: list[Case] = [case for subject in SUBJECTS for case in tests_of(subject).CASES]
