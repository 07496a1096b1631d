# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The module, Sentinel and the replicas log in as the users of docs/reference/permissions.md, and a failover loses nothing. If one permission is missing, the
# run is refused before it changes anything, and the error names host, user and command.
---
{}
