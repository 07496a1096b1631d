# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The limits on the size of a deployment. A run that would exceed one is refused before it queries those servers.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from .errors import RefusedError

MAX_MASTERS = 2000
"""The limit for one run. A run for a single master does not count the others."""
MAX_REPLICAS = 500
MAX_SENTINELS = 200
"""The limit per master, like that for replicas. Dead servers count as long as a Sentinel lists them."""


def require_few_masters(count: int) -> None:
    """Fail if there are more masters than one run supports.

    Raises:
        RefusedError: The limit is exceeded.
    """
    if count > MAX_MASTERS:
        raise RefusedError(
            "too_many_servers",
            f"{count} masters are more than the {MAX_MASTERS} that one run supports",
            "Name fewer masters, or name only Sentinels that monitor fewer masters.",
            "check",
        )


def require_few_named_sentinels(count: int) -> None:
    """Fail if the ``sentinels`` option has more addresses than one run supports.

    Raises:
        RefusedError: The limit is exceeded.
    """
    if count > MAX_SENTINELS:
        raise RefusedError(
            "too_many_servers",
            f"the option sentinels names {count} servers, and this collection's limit is {MAX_SENTINELS}",
            "Name only a few Sentinels of one deployment. The run finds the others.",
            "check",
        )


def require_few_servers(master_name: str, replicas: int = 0, sentinels: int = 0) -> None:
    """Fail if a master has more replicas or Sentinels than one run supports.

    Raises:
        RefusedError: The limit is exceeded.
    """
    for count, most, kind in ((replicas, MAX_REPLICAS, "replicas"), (sentinels, MAX_SENTINELS, "Sentinels")):
        if count > most:
            raise RefusedError(
                "too_many_servers",
                f"{count} {kind} are listed for {master_name}, and this collection's limit is {most}",
                "Sentinel keeps listing dead servers, and redis_ha.sentinel.forget cannot run above this limit."
                f" If some servers are gone for good, send SENTINEL RESET {master_name}"
                " on one Sentinel after the other, at least 30 s apart, never during a failover.",
                "check",
            )
