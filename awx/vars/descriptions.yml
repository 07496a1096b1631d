# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# When to launch each job template of setup.yml.
awx_setup_descriptions:
  Sentinel status: Launch it first when something looks wrong, or on a schedule. It shows every master and its health, and changes nothing.
  Sentinel precheck: Launch it some time before a maintenance window. It says whether the master could be moved, and changes nothing.
  Sentinel postcheck: Launch it after work on a host. It waits until all replicas are in sync, checks the deployment, and changes nothing.
  Sentinel failover: Launch it to move one healthy master now, without an approval. The job type Check only shows the plan.
  Sentinel history: Launch it to see the earlier moves that a history file has recorded.
  Sentinel drain: Launch it before you take a host down. It moves every master off that host.
  Sentinel move back: Launch it with Targets or a State file to return masters to their hosts. In a workflow, it undoes an earlier Sentinel failover.
  Sentinel replace host: Launch it when the servers of a new host are running, to let them take over from those of an old host.
  Sentinel recover: Launch it when the master is dead or has lost data, or two nodes take writes. The workflow Sentinel recovery adds an approval.
  Sentinel hold and plan: Do not launch it by itself. It is the first step of the workflow Sentinel recovery.
  Sentinel cordon: Launch it to keep masters off some hosts for a while, and again to allow them there.
  Sentinel forget: Launch it when a server is gone for good. It removes that server from the Sentinels.
  Sentinel rolling maintenance: Launch it to restart, reboot or upgrade all hosts in turn, without an approval.
  Sentinel failback: Launch it to return the masters after a rolling maintenance or a drill, without an approval.
  Sentinel drill: Launch it only where an outage is allowed. It stops the master, and times Sentinel's automatic failover.
  Sentinel deployments: Launch it to check, move or drain many deployments at once, without an approval.
  Sentinel deployments report: Do not launch it by itself. It is the last step of the workflow Sentinel deployments.
