# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Real servers on loopback: their binaries, processes, ports and certificates, and whole deployments."""
