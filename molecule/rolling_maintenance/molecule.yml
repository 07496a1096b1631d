# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# One host after the other is taken away under write load. The first run restarts every server, and stops where one does not come back. The second run
# upgrades the servers from Redis 7.0 to Redis 8.2 and to Valkey 8.1. The hosts come from the inventory plugin.
# tests/integration/roles/test_rolling.py also tests that a run goes on where an earlier one has stopped.
---
{}
