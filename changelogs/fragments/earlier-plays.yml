# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    rolling - the master now leaves a host whose ``ansible_host`` is also the address of another inventory host. If the
    host had a ``redis_ha_address``, 1.3.0 could maintain it with the master still on it.
