# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cases of all checks: `CASES` of the test file of each subject."""

from __future__ import annotations

from importlib import import_module

from ansible_collections.redis_ha.sentinel.plugins.module_utils._checks.registry import SUBJECTS
from unit.situations import Case

TABLE: list[Case] = [
    case
    for subject in SUBJECTS
    for case in import_module(f"unit.plugins.module_utils._checks.test_{subject.__name__.rpartition('.')[2]}").CASES
]
