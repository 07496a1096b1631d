# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - A failed run tells its cause once, in its last error, with the likeliest fix for the way in which it was started. Rarer causes are in the reference.
bugfixes:
  - The terminal and the reports no longer count a check as passed, or a replica as out of sync, if the node could not be asked.
  - A replica that replicates but accepts no connection, as with ``bind 127.0.0.1``, is no longer said to be down.
