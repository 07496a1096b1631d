# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Former names, until their users import them from where they are now."""

from .._checks.baseline import parse_baseline
from .._checks.context import BEFORE, CheckContext, ProbeResults, Thresholds
from .._checks.result import counted

__all__ = ["BEFORE", "CheckContext", "ProbeResults", "Thresholds", "counted", "parse_baseline"]
