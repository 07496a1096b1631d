# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
major_changes:
  - >-
    recover - before it waits or refuses, it holds the nodes whose data are in danger, so that neither Sentinel nor a restarted master overwrites them.
    The new option ``keep_diverged`` restores service and leaves those nodes their data.
minor_changes:
  - recover - returns ``held``, ``kept``, ``endangered``, ``certainty``, ``suggested_target``, ``comparison`` and ``table``. Table and hold need no Sentinel.
bugfixes:
  - recover - waits for nodes that load their files and for a master that only stalls, instead of overwriting them.
  - recover - suggests a target only on evidence, names every objection at once, and prints a ``BGSAVE`` that works with a password and TLS.
  - recover - no longer replaces a working master that has deleted its last key, or promotes a long-stopped replica without ``accept_loss``.
  - recover - a repair by hand is not called lossless, and a master that ``min-replicas-to-write`` keeps from taking writes is no success.
