# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - For contributors, ``pytest``, ``ansible-lint``, ``mypy`` and ``molecule test`` now work in a fresh clone without ``make``.
    The default Molecule scenario runs a switchover with pre-check and post-check.
