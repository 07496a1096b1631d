# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Real Debian hosts with systemd, SSH and sudo. They run in namespaces of this machine, and need root."""
