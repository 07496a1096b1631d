# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Users' projects and set-ups: inventories, plays, public deployments and hosts behind SSH."""
