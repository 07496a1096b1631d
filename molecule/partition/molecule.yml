# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The network is cut during a failover under write load. No write is lost, the module tells the truth, and the next run puts everything right.
---
{}
