# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - status_info, topology_info - show which nodes the new module ``cordon`` keeps from being promoted.
