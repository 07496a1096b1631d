# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

bugfixes:
  - failover, drain - clients that return to the old master only to ``PUBLISH`` are disconnected like refused writers.
    A warning and the check ``refused_clients`` name those that stay.
  - failover, drain - a master that has run ``FT.DICTADD``, ``FT.DICTDEL`` or an ``FT.ALIAS`` command of RediSearch 2
    refuses writes instead of pausing them, because the pause could crash it. ``lossless`` is false if such a command
    ran during the switchover. With later search modules, give an ACL user ``+command|info`` to keep the pause.
  - Remedies that lead to ``CONFIG REWRITE`` say what to do about ``--loadmodule``, with which a node cannot start again.
  - Messages no longer blame a library, a proxy, an interrupted run or the backlog without evidence, and ``status``
    gives one limit for the write pause.
  - The remedy for a server that is listed at its outgoing address names ``bind-source-addr`` and the announce settings.
