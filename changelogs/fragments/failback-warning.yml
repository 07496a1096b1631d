# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - failover - the module warns, also in a dry run, if the old master would be listed at a second address, so that the
    failback would be refused. That was only a note.
