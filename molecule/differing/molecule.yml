# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The nodes differ: only the master has the application's user, and one replica saves nothing. The role refuses, and names the user. Once
# the replicas have it, the other replica is promoted, the application goes on, and the report shows the difference that is left.
---
{}
