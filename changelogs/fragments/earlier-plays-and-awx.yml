# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
breaking_changes:
  - roles - if a hook sets a fact with ``delegate_facts`` for only some hosts, the other hosts keep the value that they
    have. Only a host without a value gets that of the first host. Set such a fact for every host.
minor_changes:
  - status playbook - the artifact ``redis_ha_status`` has a ``headline`` with the worst master and the cause, for
    notifications. It is also exported if no Sentinel answers.
  - topology_info - nodes have ``aof_rewrite_time_s`` and ``aof_last_rewrite_status``.
bugfixes:
  - roles - a fact that a hook sets host by host no longer replaces a host's value with that of the first host. A boolean
    such as ``is_master`` could become true on a replica.
  - rolling role - the wait for an append-only file goes on once one rewrite has succeeded, even if the next has begun.
  - rolling role - a ``restart`` goes on if the only replica that can be promoted shares the master's ``ansible_host``.
    For any other maintenance, the plan and the error name that host, the reason and the remedy.
  - failover - a replica is no longer passed over for a routine rewrite of its append-only file, which could move the
    master to another availability zone.
  - roles - ``failover``, ``precheck``, ``postcheck`` and the ``status`` playbook run on ansible-core 2.14 and 2.15.
  - AWX - no full stop touches a printed survey answer. A missing redis-py names the execution environment, and a wrong
    password names only the credential. ``collections/requirements.yml`` no longer asks for a tag that does not exist.
  - modules and roles - the error for a list of servers that ends in a comment, as in an INI inventory, names the comment.
