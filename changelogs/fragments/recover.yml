# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - >-
    recover - if all Sentinels have restarted or were reset since the master last answered, no replica counts as
    current, and the run is refused with ``loss_not_accepted``. Start the master as the message says, and run it again.
    To give up the writes that only the master has, set ``target`` or ``accept_loss``.
bugfixes:
  - >-
    recover - among equally fresh replicas, it passes over one that has skipped commands of its master or is above its
    ``maxmemory``. At equal priority, it prefers one that saves its data.
