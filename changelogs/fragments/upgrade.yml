# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - >-
    If you upgrade from an earlier commit, grant ``+acl|list`` on the nodes, to compare users, and ``+client|id`` and ``+client|kill`` on the
    Sentinels, so that a delayed ``SENTINEL FAILOVER`` cannot start a second failover. A run with ``--check`` tests the permissions.
  - >-
    failover, drain - a move is refused with a ``takeover_*`` error if applications would not work on any replica. ``waivers`` overrides that,
    except for a known loss, which needs ``accept_loss``.
  - failover - ``lossless`` is null on planned and refused runs, and ``new_master`` is not the planned replica after ``refused`` and ``aborted``.
  - failover - ``write_gap_ms`` includes the wait for the replicas that ``min-replicas-to-write`` requires.
  - The error ``give_back_failed`` is named ``roll_back_failed``, and a master above ``maxmemory`` gives ``node_out_of_memory``.
  - failover role - the run fails if ``failover_after_tasks`` fails, or if a node cannot save its new role.
  - >-
    Input that a run would not follow is refused, such as ``dry_run``, a ``--limit`` without ``localhost``, a variable that refers to an undefined
    one, an empty fleet, or an unknown key in a source of the inventory plugin. An empty extra variable does not override the inventory.
  - A duration in ``not_after`` counts from the start of the role. The deadline also applies in check mode.
  - The playbooks ``drain``, ``move_back``, ``rolling_maintenance`` and ``drill`` write a report, by default to ``./reports``.
  - Resuming a rolling maintenance after more than seven days needs ``rolling_resume``.
  - A deployment beyond the documented size limits is refused with ``too_many_servers``.
