# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Real Redis and Valkey deployments on loopback, shared by tests, demo, Molecule and benchmarks."""

from __future__ import annotations

from lab.errors import LabError
from lab.servers.binaries import Server, find_server
from lab.servers.deployment import Deployment, NotReadyError
from lab.servers.process import Process

__all__ = ["Deployment", "LabError", "NotReadyError", "Process", "Server", "find_server"]
