# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover, drain and the roles that move a master - ``client_libraries`` names the library of connections that show none, as before Redis 7.2.
bugfixes:
  - failover, drain - closing thousands of blocked connections could outlast the write pause, and leave the demotion in doubt. Their number is now
    limited, the plan warns of the rest, and ``expected_write_stop_ms`` includes the time. Valkey 8.1 and later close all with one command.
  - failover, drain - writes of redis-py no longer wait beyond the demotion in a quick move, which delayed them without saving an error.
    Where writes do wait, ``write_gap_ms`` now lasts until they are answered.
