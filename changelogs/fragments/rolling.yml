# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - >-
    rolling - unless you have set ``rolling_services``, ``restart`` and ``upgrade`` now restart each server's own
    systemd unit, and leave a stopped default service alone. With units of other names, a run could end green without
    restarting a node, so check that your earlier upgrades have taken effect.
  - >-
    rolling - without ``rolling_services``, a server that has no unit of its own is now refused in the plan, or stops the
    run if it keeps its run id. Use your own tasks, or set ``rolling_services``.
  - >-
    rolling - the plan and the dry run now refuse a host with an invalid variable. For ``restart``, ``reboot`` and
    ``upgrade``, they also refuse a ``become`` that fails, unless you have ``rolling_before_tasks``. Give the dry run the
    same options as the real run.
  - >-
    rolling - ``restart``, ``reboot`` and ``upgrade`` are now refused if the login for one host ends on the machine of
    another host's node. Correct ``ansible_host``, or your SSH configuration.
minor_changes:
  - >-
    rolling - the summary, the report and ``rolling_result.servers`` say which servers were restarted, and how their
    versions and builds have changed.
  - >-
    rolling - a refused plan lists all obstacles at once, each with the value to set.
  - >-
    rolling - each step of a host is a task of its own, and is shown once, where it happens.
  - >-
    topology_info - each server has ``build_id``, a node has ``rdb_last_save_status``, and a Sentinel has ``process_id``
    and ``process_run_id``.
bugfixes:
  - >-
    rolling - the plan logs in from the hosts' own play, so it no longer refuses an ``ansible_host`` in the ``vars`` of
    ``import_playbook``, or an SSH key with ``restrict``. Hosts keep the variables of ``ungrouped``.
  - >-
    rolling - ``upgrade`` restarts each server once, as does the example ``patch.yml``. With ``appendonly yes``, the
    second restart could hang for ever.
  - >-
    rolling - a node that cannot stop, for example on a full disk, ends the run with its cause instead of hanging it.
    The plan warns of a node whose last save has failed.
  - >-
    rolling - the warning before a ``reboot`` is about the units that really run the servers.
  - >-
    rolling - a former master whose ``redis.conf`` only ``become`` can write no longer restarts as a second master.
    Where a node may still do so unseen, which includes your own tasks and ``rewrite_config=false``, the summary vouches
    only for the switchovers.
  - >-
    rolling - an ``import_tasks`` in a hook no longer ends the run on ansible-core 2.16 to 2.18.
  - >-
    rolling - a switchover whose result was shown is recorded at once, so a run that is interrupted just then no longer
    ends with "Acknowledged writes may be lost". A possible loss now says what to do next.
