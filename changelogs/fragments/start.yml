# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - >-
    Commands start faster, because modules on the controller keep their bytecode in ``~/.ansible/redis_ha_bytecode``.
    You can delete that folder at any time. Build AWX's image again to get the same gain there.
