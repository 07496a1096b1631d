# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Injects faults into real servers and runs: failing nodes, outages, partitions, latency and interruptions."""
