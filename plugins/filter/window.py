# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The filters of the role window. Each has its documentation in the YAML file of its name."""

from __future__ import annotations

from typing import Any, Callable

from ..plugin_utils._roles.window import end, failure_of, verdict


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """The filters by their names."""
        return {"window_verdict": verdict, "window_end": end, "window_failure": failure_of}
