# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


"""The filter of the role replace_host. Its documentation is in the YAML file of its name."""

from __future__ import annotations

from typing import Any, Callable

from ..plugin_utils._roles.replace_host import outcome


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """The filters by their names."""
        return {"replace_host_outcome": outcome}
