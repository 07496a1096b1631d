# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - >-
    recover - if all Sentinels have restarted or were reset since the master last answered, no replica counts as
    current, and the run is refused with ``loss_not_accepted``. Start the master as the message says, and run it again.
    To give up the writes that only the master has, set ``target`` or ``accept_loss``.
  - >-
    The check ``one_address`` warns of a Sentinel that monitors the master at a loopback address while other servers use
    its real one. That fails ``status`` with ``fail_on=warning``. Put the real address into that Sentinel's
    ``sentinel monitor`` line, as the warning says. Results then name the master by its real address, in whatever order
    the Sentinels are given.
  - >-
    recover - to promote a node that a Sentinel lists twice, it needs ``+sentinel|reset`` on that Sentinel. Without that
    permission it still promotes the node, but ends as ``incomplete``. Add the rule to the collection's user.
bugfixes:
  - >-
    recover - a promoted node that a Sentinel listed twice was made a replica of itself within 30 s of a successful run.
    The run now prefers an equally fresh node, or resets that Sentinel.
  - >-
    If a Sentinel on another host listed a server as 127.0.0.1, the modules connected to their own host. ``recover``
    could then hold an unrelated Redis there, or interrupt a working master.
  - >-
    A repair, a failback, ``recover`` and ``replica`` no longer tell other hosts to follow 127.0.0.1 if the first
    Sentinel reports that address. The order of ``sentinels`` no longer matters for this.
  - >-
    recover - among equally fresh replicas, it passes over one that has skipped commands of its master or is above its
    ``maxmemory``. At equal priority, it prefers one that saves its data.
