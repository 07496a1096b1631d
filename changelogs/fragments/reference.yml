# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - The manual now has a reference page for every module, plugin, role and playbook, in ``docs/reference``. Each role's
    README lists its variables.
