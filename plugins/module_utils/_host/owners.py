# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which unit of systemd owns a container.

Pure. This module is private to the collection redis_ha.sentinel.
"""

import re
from typing import Mapping

from .containers import Inspected
from .processes import Processes


def owner_of(container: Inspected, processes: Processes, main_pids: Mapping[str, str]) -> str:
    """Return the unit whose main process is the container's conmon, or the command that runs the container."""
    command = rf" (run .*--name[= ]|start( .*)? ){re.escape(container['Name'].lstrip('/'))} "
    conmons = [it for it in list(processes.lineage(str(container["State"]["Pid"])))[1:2] if it.name == "conmon"]
    clients = [it for it in processes.by_pid.values() if it.name in ("docker", "podman")]
    clients = [it for it in clients if re.search(command, " ".join([*it.words, ""]))]
    return next((it.unit for it in conmons + clients if main_pids.get(it.unit) == it.pid), "")
