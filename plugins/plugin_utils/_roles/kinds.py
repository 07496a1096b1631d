# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The kinds of maintenance that ``rolling_maintenance_tasks`` names, and what each does on a host.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Kind:
    """What a maintenance does. For the user's own tasks, nothing is known.

    Attributes:
        file: The task file of the role rolling that does it.
        restarts: Whether it restarts ``rolling_services``.
        installs: Whether it first installs ``rolling_packages``.
        reboots: Whether it reboots the host.
        compares: Whether it leaves out the hosts whose servers already run what their files say.
    """

    file: str = ""
    restarts: bool = False
    installs: bool = False
    reboots: bool = False
    compares: bool = False

    @property
    def only_restarts(self) -> bool:
        return self.restarts and not self.installs


READY_MADE = {
    "restart": Kind("redis_ha_maintenance_restart.yml", restarts=True),
    "restart_if_needed": Kind("redis_ha_maintenance_restart.yml", restarts=True, compares=True),
    "reboot": Kind("redis_ha_maintenance_reboot.yml", reboots=True),
    "upgrade": Kind("redis_ha_maintenance_upgrade.yml", restarts=True, installs=True),
}


def kind_of(maintenance: str) -> Kind:
    return READY_MADE.get(maintenance, Kind())
