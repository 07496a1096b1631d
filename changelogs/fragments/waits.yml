# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - wait_for_servers, wait_for_replicas - if a replica has had no link for 10 seconds, its login is tried on the master.
    A refusal, such as that of an old ``masterauth``, is shown with its remedy while the wait goes on. This also applies
    to rolling maintenance and the post-check.
  - wait_for_servers, wait_for_replicas, replica - a full resync that starts over, for example because the output buffer
    overflows, is shown with its remedy. Such repetitions no longer count as progress, so ``stall_timeout`` ends the wait.
