---
major_changes:
  - >-
    rolling - the run watches each node while it restarts, and demotes a second master before it takes a write. Only one
    run at a time maintains a deployment, and no switchover promotes a node under maintenance.
breaking_changes:
  - >-
    If you run a rolling maintenance while clients keep writing to the old master's own address, and that node cannot
    save its role: the run now stops before it restarts that node. Point the clients to Sentinel or a proxy, or add
    ``refused_clients`` to ``waivers``. If a node still takes a write as a second master, it is held, and the run fails.
  - >-
    If you run a rolling maintenance in which ``min-replicas-to-write`` cannot be met while a node is down: the plan now
    refuses it. Lower the setting, or add ``min_replicas`` to ``waivers``.
  - >-
    If you turn ``appendonly`` or ``save`` off in a rolling maintenance, or make a node's ``dir`` read-only: the run now
    stops at the first host. If you mean it, add ``takeover_settings`` or ``dir_writable`` to ``waivers``.
  - >-
    If you rely on a rolling ``restart`` or ``upgrade`` to restart a ``redis-server`` or ``redis-sentinel`` that runs no
    server of the deployment: it is now left alone. List it in ``rolling_services``. A node whose own unit is not found
    is refused in the plan: set ``rolling_services``, or use your own tasks.
  - >-
    If you run a rolling maintenance with your own tasks, and a node may not replace its ``redis.conf``: the run no
    longer writes the node's role into that file. It demotes the node as soon as it is back.
  - >-
    If you run a rolling maintenance with your own tasks, and the login for one host ends on the machine of another: the
    plan now refuses it. Correct the address. If your tasks do not use that login, add ``host_login`` to ``waivers``.
  - >-
    If you set ``rolling_hosts`` to only some hosts, one of which has a master: the run now also logs in to the hosts of
    that master's other nodes, to keep the edits of their ``redis.conf``. If it cannot, it says so and goes on. It never
    logs in outside ``--limit``.
  - >-
    If you run two rolling maintenances of the same Sentinels at once, or switch over to the host that is being
    maintained: that is now refused. Use one run with ``rolling_serial``. To move a master back to the host, use
    ``rolling_after_tasks``.
  - >-
    If you run a drill whose ``systemctl`` command names the unit of another Redis: it is now refused. Set the two
    commands as the message says.
bugfixes:
  - >-
    rolling - a unit that is still stopping no longer counts as restarted, and a node that is part of the unit
    ``redis-server`` restarts once.
  - >-
    rolling - a run in which a node went down as the master no longer ends green.
  - >-
    rolling - if the state file cannot be written, the summary and the report now say that the run has stopped, and show
    its switchovers and the failback.
  - >-
    The reports no longer show a password that a failed task of yours has quoted.
