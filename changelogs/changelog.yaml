---
ancestor: null
releases:
  1.0.0:
    changes:
      breaking_changes:
        - A ``failover`` task on several hosts needs ``expected_master``, ``target``
          or ``avoid`` where it cannot read the run id of any server.
        - A ``recover`` that refuses may hold nodes, and then reports ``changed``.
          Finish the recovery, or they stay held.
        - A duration in ``not_after`` counts from the role's start, also in check
          mode.
        - A move is refused if no replica could take over. It fails if ``failover_after_tasks``
          fails or a node cannot save its role.
        - A move to a version that skips writes needs ``accept_loss``. If all replicas
          run one, the rolling maintenance that upgrades them needs ``waivers=takeover_data``.
        - A run that exceeds its confirmed or approved plan is refused. After a move,
          workflow nodes find the old master in ``redis_ha_failover``, not in ``expected_master``.
        - 'Adapt what parses output: tasks are renamed, more playbooks write to ``./reports``,
          and fleet reports in AWX have the job id. ``write_gap_ms`` includes the
          wait for ``min-replicas-to-write``, a refused or aborted run''s ``new_master``
          is not the planned replica, and a full master gives ``node_out_of_memory``.'
        - An AWX launch updates the project only with ``awx_setup_update_on_launch``.
        - 'Check your variables in the dry run: references to ``hostvars`` and the
          ``vars`` of ``import_playbook`` are followed, empty extra variables are
          ignored, and unusable input is refused.'
        - Grant ``+acl|list`` on the nodes, and ``+client|id +client|kill`` on the
          Sentinels.
        - Resuming a rolling maintenance after seven days needs ``rolling_resume``.
        - While a node is silent, ``recover`` needs ``accept_loss`` to promote one
          that has had no link since it started.
        - '``--limit GROUP,localhost`` now acts on that group''s deployment, and is
          refused if the group has none. ``status`` follows ``--limit`` and ``redis_ha_delegate_to``.'
        - '``drain`` with ``master_name`` moves only that master. To drain the whole
          host, end with ``-e master_name=``.'
        - '``plain`` needs ``accept_loss`` where waiting would keep more writes. Use
          ``recover``.'
        - '``recover`` fails if ``min-replicas-to-write`` keeps the master from taking
          writes.'
        - '``recover`` waits for loading nodes and a stalled master. To overwrite
          a restarted master that may have other writes, or one that has deleted its
          keys, it needs ``target`` with ``accept_loss``.'
      release_summary: First release. It moves a Redis or Valkey master under Sentinel
        to a replica without losing an acknowledged write, with checks before and
        after and a report. The porting guide is only for those who have installed
        an earlier commit, whose reports and logs may hold secrets.
      security_fixes:
        - Reports, histories and logs of commits before 1.0.0 may hold secrets that
          were given with ``-e`` or as SSH arguments. Search their failback commands,
          and change the secrets that you find. Printed commands now leave these out.
    fragments:
      - 1.0.0.yml
      - known-issues.yml
      - maintenance.yml
      - recovery.yml
      - switchover.yml
    modules:
      - description: Keep the Redis or Valkey nodes on some hosts from being promoted.
        name: cordon
        namespace: ''
      - description: Move every Redis or Valkey master away from some hosts without
          losing a write.
        name: drain
        namespace: ''
      - description: Move a Redis or Valkey master under Sentinel without losing a
          write.
        name: failover
        namespace: ''
      - description: Remove stale replicas and Sentinels from the Sentinels' lists.
        name: forget
        namespace: ''
      - description: Check a Redis or Valkey deployment under Sentinel before or after
          its master is moved.
        name: health_check
        namespace: ''
      - description: Make the node with the newest data the only master when Sentinel
          cannot.
        name: recover
        namespace: ''
      - description: Plan the replacement of a host.
        name: replace_host_info
        namespace: ''
      - description: Attach a server to the current master, or remove a replica.
        name: replica
        namespace: ''
      - description: Verify replication by writing a key on the master and reading
          it on every replica.
        name: replication_marker
        namespace: ''
      - description: Show the status of every Redis or Valkey master under Sentinel.
        name: status_info
        namespace: ''
      - description: Gather what every Sentinel and node of a Redis or Valkey deployment
          reports.
        name: topology_info
        namespace: ''
      - description: Wait until every replica follows the master, and show the progress.
        name: wait_for_replicas
        namespace: ''
      - description: Wait until every server of many masters is back, in sync, and
          seen by every Sentinel.
        name: wait_for_servers
        namespace: ''
      - description: Watch an automatic Sentinel failover, and time each phase.
        name: watch_failover
        namespace: ''
    objects:
      playbook:
        - description: Keep the nodes on some hosts from being promoted
          name: cordon
          namespace: null
        - description: Move every master off some hosts
          name: drain
          namespace: null
        - description: Stop a master, time Sentinel's automatic failover, and fail
            back
          name: drill
          namespace: null
        - description: Move a master in a maintenance window, with checks and a report
          name: failover
          namespace: null
        - description: Check, move or drain many deployments, with one report
          name: fleet
          namespace: null
        - description: Merge the results of AWX job slices into one report
          name: fleet_report
          namespace: null
        - description: Let the Sentinels forget replicas and Sentinels that are gone
          name: forget
          namespace: null
        - description: Show the history of moves
          name: history
          namespace: null
        - description: Move every master back to where it was
          name: move_back
          namespace: null
        - description: Check whether a master can be moved
          name: precheck
          namespace: null
        - description: Make the node with the newest data the only master when Sentinel
            cannot
          name: recover
          namespace: null
        - description: Replace a host without losing a write
          name: replace_host
          namespace: null
        - description: Restart, reboot or upgrade all hosts in turn
          name: rolling_maintenance
          namespace: null
        - description: Show every master, its replicas and its Sentinels
          name: status
          namespace: null
      role:
        - description: Keep the nodes on some hosts from being promoted.
          name: cordon
          namespace: null
        - description: Move every master away from some hosts in a maintenance window.
          name: drain
          namespace: null
        - description: Test the automatic failover of a deployment that may be disrupted.
          name: drill
          namespace: null
        - description: Move a master in a maintenance window, with pre\-check, post\-check
            and report.
          name: failover
          namespace: null
        - description: Run a role on many deployments in one play, with a combined
            report.
          name: fleet
          namespace: null
        - description: Remove stale replicas and Sentinels from the Sentinels' lists.
          name: forget
          namespace: null
        - description: Move masters back to where they were.
          name: move_back
          namespace: null
        - description: Wait until every replica follows, and verify the end state
            of a failover.
          name: postcheck
          namespace: null
        - description: Check whether a deployment under Sentinel would survive a failover.
          name: precheck
          namespace: null
        - description: Recover masters when Sentinel cannot.
          name: recover
          namespace: null
        - description: Replace a host without losing a write.
          name: replace_host
          namespace: null
        - description: Write the report on one failover.
          name: report
          namespace: null
        - description: Maintain each host in turn without losing a write.
          name: rolling
          namespace: null
    plugins:
      filter:
        - description: The report on one failover, as HTML and as Markdown.
          name: report
          namespace: null
      inventory:
        - description: Hosts and groups of Redis and Valkey deployments, as Sentinel
            sees them.
          name: sentinel
          namespace: null
      lookup:
        - description: The address of the current master, as a majority of the Sentinels
            reports it.
          name: master
          namespace: null
    release_date: '2026-12-28'
  1.1.0:
    changes:
      breaking_changes:
        - failover, drain - keep Sentinel's ``auth-pass`` current. A move fails with
          ``new_master_unseen`` if a Sentinel gets no answer from the new master,
          and is refused if one cannot log in to the old master.
        - health_check, status_info - the new checks may warn, and so fail ``fail_on=warning``.
        - playbooks - a later play no longer sees the variables that a playbook borrows
          from ``localhost`` under ``--limit``. A hook reads them by name, not through
          ``hostvars[inventory_hostname]``. A later play on ``localhost`` gets the
          inventory's Python.
        - recover - if 1.0.0 has left a node held, run ``recover``. Until then Sentinel
          may promote that node with its old data.
        - recover - it ends as ``unchanged`` where the deployment heals by itself,
          and waits for a master that is cut off until Sentinel sees it down. To overwrite
          the other nodes of a master that answers, give ``target`` and ``accept_loss``.
        - recover - it refuses with ``foreign_node`` if the master has no replica,
          and ``nodes`` names a master of other Sentinels.
        - roles - ``-e avoid=``, ``expected_master=`` and ``not_after=`` are refused
          if the run could break that guard. Use the role's own variable.
        - roles - ``ignore_errors`` and ``ignore_unreachable`` no longer pass a failed
          pre-check, confirmation, deadline or hook. The result of a role that has
          failed ``is failed``.
        - roles - a role that changes something refuses hosts of several deployments
          unless ``redis_ha_run_once`` is false, and hosts of one deployment that
          disagree on a target or a risk. Remove ``run_once`` from an include if the
          hosts want to leave different hosts.
        - roles - every host of a batch counts, so a play without ``serial`` that
          leaves ``inventory_hostname`` is refused, and a host with invalid variables
          fails. ``precheck`` and ``postcheck`` check every deployment.
        - roles - put a ``when`` with the lookup ``master`` on ``include_role``.
        - roles - the other hosts of a batch do not get ``ansible_*`` from a hook,
          nor a boolean or number that the first host had already set.
        - roles - they follow ``module_defaults`` for a move, except ``accept_loss``
          and the strategy ``plain``.
        - 'roles - with ``strategy: free`` or ``host_pinned``, several hosts of one
          deployment need ``serial: 1``.'
        - rolling role - a master no longer moves to a node that lacks one of its
          ACL users. ``waivers=takeover_users`` allows it.
        - rolling role - the plan logs in to the hosts with ``become``, also with
          ``--check``. ``ignore_errors`` does not keep a maintenance going.
      bugfixes:
        - drill role - a password in the stop or start command is masked.
        - failover, drain - a run that moves nothing no longer undoes pending edits
          of the nodes' files with ``CONFIG REWRITE``. It rewrites a file only on
          a sign that a role was not saved.
        - failover, drain - a second move to the target waits until the Sentinels
          have reconnected to the old master. Sentinel could choose that node instead,
          without proof that it had every write.
        - recover - a held node gets ``replica-priority 0``, so that Sentinel cannot
          promote it with old data. A hold outlasts the run only if something shows
          that the node has writes which the master lacks.
        - recover - leaves a deployment alone that heals by itself, as after a restart
          of the master from its append-only file or the return of an old master without
          writes. It used to leave replicas held, so that the next failover lost writes
          or did not happen.
        - recover - waits for a master that is cut off until Sentinel sees it down.
          It used to promote a replica while that master still took writes.
        - roles - ``ignore_errors`` and ``ignore_unreachable`` of a play no longer
          let the master move after a failed pre-check, confirmation or hook.
        - rolling role - ``ignore_errors`` and ``ignore_unreachable`` of a play no
          longer let a host be maintained after a failure.
        - rolling role - pending edits of the nodes' configuration files are kept.
          A move used to erase them before the restart that was to apply them. The
          plan now connects to the hosts with ``become``, also in check mode, and
          names those whose files it cannot reach.
      release_summary: 'The roles are safe in a play of your own, recover leaves alone
        what heals by itself, and rolling maintenance keeps edits of redis.conf. Some
        runs that risked data are now refused: read the porting guide below.'
    fragments:
      - awx-launch.yml
      - own-play.yml
      - recover-heals.yml
      - report-request.yml
      - rolling-edits.yml
      - screen.yml
      - sentinel-works.yml
    release_date: '2026-12-29'
  1.2.0:
    changes:
      breaking_changes:
        - cordon - a run that saves the priority of an earlier run reports a change.
        - failover - ``strategy=plain`` needs ``accept_loss`` if the replicas lost
          their link before the master fell silent, until Sentinel sees it down.
        - failover role - ``target``, ``avoid`` and ``expected_master`` in ``module_defaults``
          apply unless the role's variable is set. They were ignored, so the master
          could go to a host that was ruled out. Remove those that the role is not
          to follow.
        - failover role - in a workflow, an approved plan now binds the job's first
          batch also if ``redis_ha_run_once`` is false. If a master or an option has
          changed since the dry run, launch the workflow again.
        - failover, drain - ``auto`` refuses with ``node_tls`` if a node's certificate
          is out of date. It fell back to ``coordinated``, which left no master. Renew
          the certificate.
        - failover, drain - a ``coordinated`` move is refused if Sentinel might promote
          a replica that cannot take over, is too small or would refuse writes, and
          its priority cannot be set. Allow ``CONFIG SET``, give that replica the
          priority 0, or set ``accept_loss``.
        - failover, drain - a failed ``coordinated`` move is ``aborted`` only if the
          old master is seen to be a master afterwards. Otherwise it is ``unknown``.
          Follow the remedy.
        - failover, drain - if ``HINCRBYFLOAT`` is in use, a move from Redis 8.0.4
          or later to a server before Redis 8 or Valkey 9 needs ``accept_loss``. That
          held only from Redis 8.2 on.
        - fleet playbook - no further batch begins after a deployment has become unreachable.
          Rerun the rest with ``--limit``.
        - fleet role - a deployment fails if the ``fleet_role`` of the first one in
          its batch would change it, and is not its own. It was moved unasked. Give
          ``fleet_role`` with ``-e``.
        - precheck - it may warn of ``persistence`` or ``sentinel_placement``. A play
          of your own that demands only ``ok`` checks must allow those.
        - recover - a refusal leaves one of several equal nodes held, none while no
          master answers, and the last replica only on a direct sign of loss. For
          every hold, give ``keep_diverged=true``.
        - recover - from Redis 7.0 on, it holds a replica for deletions that the snapshot
          of its restarted master lacks, and refuses with ``target_needed``. Choose
          the ``target``.
        - recover - without ``target`` or ``accept_loss``, it waits for Sentinel before
          it replaces a silent master, and may then end as ``unchanged``. Allow it
          a ``timeout`` of 60 s or more, or skip the wait with ``target``.
        - replace_host and rolling roles - while a Sentinel is dead, they refuse to
          stop another that the majority needs, also one that is alone on its host
          or matches no host. Start the dead Sentinel, or forget it.
        - replace_host role - two names that share an IP address count as one host,
          and are refused. Give the addresses.
        - roles - a host whose login the Sentinels reject counts as another deployment,
          unless it names a Sentinel that the others list. Correct its password.
        - roles - a host without a master's name goes on with the others of its batch.
        - roles - a role that ``when`` skips leaves a skipped result, so test ``is
          not skipped`` instead of ``is defined``. It replaces the result of an earlier
          call, even a failure. If a play calls a role twice, put ``when`` on ``include_role``.
        - roles - a skipped ``failover`` or ``drill`` keeps the results of earlier
          checks, and shows skipped checks only to its own play.
        - roles - every host gets what a hook sets, even if the variable already existed
          or its name begins with an underscore.
        - roles - some harmless plays are no longer refused. The bugfixes list them.
          The refusals ``several_deployments`` and ``hosts_disagree`` remain.
        - rolling role - it also stops if each replica lacks a different ACL user
          of the master. Create the users, or waive ``takeover_users``.
        - rolling role - it refuses the unfinished state file of another deployment
          with the same host names. It skipped hosts, and called them done. Give each
          deployment its own ``rolling_state_file``.
        - status_info, status playbook - ``fail_on=warning`` now also fails on a ``loadmodule``
          in an included file, on an outdated ``sentinel-pass``, and for 15 minutes
          after replicas have copied a master that restarted without an append-only
          file.
      bugfixes:
        - failover - a run for a second name that a failover has left behind only
          tells the Sentinels, even if they have a ``client-reconfig-script``. It
          could promote a third node.
        - failover - if a replica is the master already, a ``client-reconfig-script``
          no longer makes the run trigger a failover. That could promote a third node,
          and lose writes.
        - failover and replace_host roles - the message of a hook's task with ``no_log``
          stays out of the result and the report.
        - failover, drain - a move whose old master restarts before its demotion is
          no longer called lossless.
        - failover, drain - after ``catch_up_timeout`` the run notices a failover
          that somebody has begun meanwhile, and demotes the replaced master. It left
          two masters.
        - failover, drain - if a second move is rolled back and may have lost writes,
          ``lossless`` is false.
        - failover, drain - if the leading Sentinel restarts right after its promotion,
          the run tells the others of the new master. They promoted a second replica,
          which lost writes.
        - failover, drain - if the master is dead, the replica with the highest offset
          wins among those of one priority, as in Sentinel. With ``avoid``, and in
          a drain, the run could promote one that lacked writes which another had.
        - failover, drain - where Sentinel promotes, a crash of the replica just after
          its promotion is reported as a possible loss, and Sentinel is kept from
          choosing a replica that could not meet its ``min-replicas-to-write``.
        - inventory plugin - the error of a server without ``AUTH`` no longer quotes
          the password.
        - modules - a closed SSH connection no longer kills a move during its write
          pause.
        - modules - in ``hosts``, ``avoid`` and ``prefer``, a name covers all its
          IP addresses and every ``redis_ha_address``. A drain could leave a master
          on such a host, and succeed.
        - recover - a master that has started empty is recognised even if clients
          have deleted or expired keys on it since.
        - recover - an aborted run leads the replicas back to their silent master.
          They followed themselves, so the next failover lost that master's later
          writes.
        - recover - an old master that returns while the replicas still synchronize
          is held at once. Sentinel could overwrite it first.
        - recover - it demotes an old master that returns during the run, and keeps
          that node's writes. It could end without an error beside that node.
        - recover - it no longer promotes a replica on the first refused connection.
          That lost writes when the master or its host was only restarting.
        - recover - with ``keep_diverged``, a refusal also holds the best replica
          of a dead master, or reports it as ``endangered``.
        - recover - with a single Sentinel, too, an old master that returns during
          the run is demoted, and keeps its writes.
        - rolling role - if a loop of your tasks fails, the summary has the messages
          of its items. The message of a task with ``no_log`` stays out of the summary
          and the report.
        - rolling role - the file of every maintained node is put back after a move.
          An edit of a relative or nested include, and a deleted include, were erased.
      release_summary: A promotion closes the node's connections, as Sentinel does.
        ``recover`` waits for Sentinel first, and holds fewer nodes. The folder ``examples``
        has an example project.
    fragments:
      - 1.2.0.yml
      - messages.yml
    release_date: '2026-12-30'
  1.3.0:
    changes:
      breaking_changes:
        - If you have created an ACL user from the manual, add ``+acl|list +acl|dryrun
          +module|list``. Without them, a switchover cannot notice that a replica
          lacks an application's user.
        - examples - ``password.yml`` could lock out a Sentinel that logs in with
          its own ACL user, and now refuses in that case. Update your copy before
          you next change the password.
        - recover - if connections to the master time out and the Sentinels cannot
          elect a leader, the run is refused with ``master_heard``, because the master
          may only be cut off. Confirm the promotion with the printed command, or
          with ``target``, ``accept_loss`` or ``min_sentinels``.
        - roles - ``failover_result is succeeded`` is also true if the role was skipped,
          so do not guard tasks with it. ``docs/guides/own-play.md`` has a safe guard.
        - rolling role - it stops at the first replica that the maintenance has made
          unable to take over, for example with too small a ``maxmemory``, if the
          run would be refused later anyway. That host stays cordoned until you resume.
          If the change is meant for that host only, add ``fit_replicas`` to ``waivers``.
        - status - it says ``warning`` if the master does not announce the host name
          by which Sentinel monitors it. The exit status stays the same. Set ``replica-announce-ip``.
      bugfixes:
        - examples - ``configure.yml`` shows a true diff, writes the append-only file
          before the restart that turns it on, and reports the server's own error.
          ``patch.yml`` reboots after a kernel upgrade without ``unattended-upgrades``.
          ``certificate.yml`` accepts a server-only certificate with ``tls-auth-clients
          no``.
        - failover - if the run is killed, Sentinel prefers the old master to a lagging
          replica.
      release_summary: The first run now works on ordinary deployments, including
        Docker Compose, and a refusal names its cause once. ``recover``, rolling maintenance
        and the example plays are safer. The manual has guides, runbooks and a full
        reference.
    fragments:
      - 1.3.0.yml
    release_date: '2026-12-30'
  1.4.0:
    changes:
      breaking_changes:
        - AWX - run ``setup.yml`` again to get the workflow ``Sentinel switchover``.
          A job prints its failback as survey answers; the command is in its artifact,
          as ``way_back``.
        - recover - it replaces an unreachable master only if a replica is shown to
          be current and the master is shown to be gone. It used to promote a replica
          that had lost its link earlier, and to replace a master whose name did not
          resolve or whose firewall rejected connections, which lost acknowledged
          writes. It now refuses with ``loss_not_accepted`` or ``master_heard``, and
          prints the command that gives consent. Runs with ``target`` or ``accept_loss``
          are not affected.
        - rolling - allow more time for nodes with ``appendonly yes``. The run waits
          for a node that is rewriting that file, up to ``rolling_timeout``.
        - rolling - the master leaves all hosts that share an ``ansible_host``. Unless
          you only ``restart``, the run stops if no replica elsewhere can be promoted.
          If your tasks leave the other host running, give each its own ``ansible_host``.
        - status - it says ``warning`` for the official Redis 8 image with a ``redis.conf``,
          with the same exit status. Load the modules from the file.
      bugfixes:
        - A switchover prefers a replica that is not rewriting its append-only file,
          and warns if it promotes one that is. A crash of that replica could lose
          earlier writes.
        - drain, failover, cordon - an inventory name in ``hosts``, ``avoid`` or ``prefer``
          now also covers the node on its ``ansible_host`` if its ``redis_ha_address``
          has only a Sentinel. A drain used to leave the master on such a host.
        - recover - a function library counts as data. A node without keys is no longer
          said to have nothing to lose.
        - recover - it holds the replicas of a master that has restarted empty, also
          if they notice the closed link only after the master has started. It used
          to report that no recovery was needed, and the replicas then lost their
          data.
        - rolling - the master now leaves a host whose ``ansible_host`` is also the
          address of another inventory host. If the host had a ``redis_ha_address``,
          1.3.0 could maintain it with the master still on it.
        - rolling - waits until a node has written its append-only file before it
          restarts or promotes that node, and stops before the host after ``rolling_timeout``.
          After a full resync, such a node ignores the signal to stop.
      release_summary: '``recover`` replaces an unreachable master only on proof,
        and otherwise asks for your decision. A team can run a switchover from AWX
        without a shell. Rolling maintenance waits for append-only files.'
    fragments:
      - awx.yml
      - earlier-plays.yml
      - failback-warning.yml
      - ignored-hellos.yml
      - maintenance-windows.yml
      - outages.yml
      - restarts.yml
      - summary.yml
    release_date: '2026-12-31'
  1.5.0:
    changes:
      breaking_changes:
        - AWX - for notifications from ``Sentinel status``, copy the new message from
          ``docs/guides/awx.md``.
        - Add ``+sentinel|info-cache`` to an ACL user on the Sentinels. Without it,
          ``recover`` cannot see that a replica was lagging.
        - Many messages are reworded. If a play or an alert matches their text, match
          ``error``, ``outcome`` or the name of a check instead.
        - failover, drain - from far away, or with a replica that would be a worse
          master than the others, a switchover takes up to 10 s longer. Writes go
          on meanwhile.
        - recover, failover - replacing a dead master needs your decision if the replicas
          are known to be behind. ``recover`` also asks if the master keeps crashing
          while it loads.
        - roles - if a hook sets a fact with ``delegate_facts`` for only some hosts,
          the others keep their value, and never get the first host's ``true``. Set
          such a fact for every host.
      bugfixes:
        - failover, drain - a chosen replica that restarts as an empty master is demoted.
          If it stops answering for 3 s just before its promotion, the switchover
          is rolled back.
        - failover, drain - clients that return to the old master to ``PUBLISH`` are
          disconnected, and named if they stay.
        - failover, drain - if the controller stalls, Sentinel is kept from a replica
          that does more harm than the chosen one, such as one without persistence.
          After a long stall, ``lossless`` accounts for a further failover.
        - recover - keep Sentinel from promoting a stale replica while a master that
          was started as advised loads its data.
        - recover, failover - refuse with ``loss_not_accepted`` to replace a dead
          master by a replica that is known to be behind.
      release_summary: A switchover pauses writes more briefly from a distant controller,
        and sends publishers on to the new master. ``recover`` asks Sentinel what
        a dead master had.
    fragments:
      - 1.5.0.yml
    release_date: '2027-01-02'
  1.6.0:
    changes:
      breaking_changes:
        - A dry run shows only unusual steps on the terminal. Add ``-v``, or open
          the report.
        - If you have copied the advice on a dead master into your own runbook, copy
          it again. If Sentinel will promote a current replica, wait instead of starting
          the master.
        - Many messages are reworded. If a play or an alert matches their text, match
          ``error``, ``outcome`` or the name of a check instead.
      bugfixes:
        - status_info, health_check, failover - advise waiting if Sentinel will replace
          a dead master with a current replica. Starting that master kept Sentinel
          from failing over while it loaded, and after a crash of its host lost the
          writes that its append-only file lacked.
      release_summary: A mistake gets one short error, and a drain with a distant
        Sentinel is fast again. The advice on a dead master no longer delays Sentinel's
        failover.
    fragments:
      - crash.yml
      - drain.yml
      - errors.yml
      - hooks.yml
      - outage.yml
      - output.yml
      - summary.yml
    release_date: '2027-01-03'
  1.7.0:
    changes:
      breaking_changes:
        - If no node may write its ``redis.conf``, a switchover or recovery now succeeds
          with a warning, as it does for nodes without a file. It used to end as ``incomplete``.
          To stop on such files, set ``precheck_check_config_writable``. Before a
          rolling maintenance or a recovery, run the playbook ``precheck`` with it.
        - drill - a dry run logs in to the master's host, and fails if it cannot.
          Restore the access, or set ``drill_host``.
        - failover, drain - a target on a host to avoid or drain is refused with ``target_avoided``
          even if it is already the master. Such a run used to end ``ok``, and the
          play went on to take the master down. Remove the target from it.
        - roles - since 1.6.0, if a hook sets a fact for all hosts and then overrides
          it with a templated ``delegate_to``, a host can get the default if the override
          is a boolean or a small number that it already had. Set the fact for each
          host in one loop, without the default.
        - rolling - the plan refuses ``restart``, ``reboot`` and ``upgrade`` if it
          cannot log in to a host, and ``restart`` if a host lacks a service that
          it needs. Such a run used to fail at that host. Restore the access, or set
          ``rolling_hosts`` or ``rolling_services``.
        - rolling, failover, replace_host - the plan and the dry run refuse a task
          file that a good run includes, and that Ansible is sure to reject. Correct
          the file.
        - status - it says ``warning`` if a client writes to a replica. The exit status
          stays the same. Point that client to Sentinel or a proxy.
      bugfixes:
        - failover - a resumed switchover no longer says that the old master still
          has its data if it has already resynced from a restarted node.
        - failover, drain - If the replica to promote crashes during ``SENTINEL FAILOVER``
          and comes back empty, a distant run no longer lets Sentinel promote it,
          which could cost all data. The run promotes another replica that has every
          write, or makes the old master the master again.
        - failover, drain - if every Sentinel refuses the failover because the target
          has just restarted as an empty master, the run rolls back. It used to leave
          the old master following that node, which erased the data.
      release_summary: A rolling maintenance checks its hosts and task files before
        anything moves, and says how to resume wherever it stops. Deployments with
        a read-only ``redis.conf`` get a green switchover, and commands start faster.
        Some runs that used to fail halfway are now refused in the plan, so read the
        porting guide below.
    fragments:
      - clients.yml
      - outage.yml
      - plan.yml
      - read_only.yml
      - restarted_target.yml
      - screen.yml
      - start.yml
      - summary.yml
      - targets-and-names.yml
    release_date: '2027-01-04'
  1.8.0:
    changes:
      breaking_changes:
        - recover - it is no longer refused if a Sentinel refuses ``PUBLISH`` for
          another reason than its ACL. It promotes the node, and may end with steps
          that you must take at once.
        - rolling - ``restart``, ``reboot`` and ``upgrade`` are now refused if the
          login for one host ends on the machine of another host's node. Correct ``ansible_host``,
          or your SSH configuration.
        - rolling - the plan and the dry run now refuse a host with an invalid variable.
          For ``restart``, ``reboot`` and ``upgrade``, they also refuse a ``become``
          that fails, unless you have ``rolling_before_tasks``. Give the dry run the
          same options as the real run. A sudo rule that allows only the modules ``setup``
          and ``systemd`` used to be enough, and no longer is. Widen it, or use your
          own tasks.
        - rolling - the run stops if your tasks include ``main.yml``, ``host.yml``
          or ``end.yml`` and so get the role's file instead of yours. Rename your
          file, or give its full path.
        - rolling - unless you have set ``rolling_services``, ``restart`` and ``upgrade``
          now restart each server's own systemd unit, and leave a stopped default
          service alone. With units of other names, a run could end green without
          restarting a node, so check that your earlier upgrades have taken effect.
        - rolling - without ``rolling_services``, a server that has no unit of its
          own is now refused in the plan, or stops the run if it keeps its run id.
          Use your own tasks, or set ``rolling_services``.
      bugfixes:
        - A hook or maintenance file that includes a file such as ``steps.yml``, ``stop.yml``
          or ``plan.yml`` now gets yours. Before, Ansible ran the collection's file
          of that name. Those files now begin with ``redis_ha_``. The plan warns of
          the names that must stay, such as ``main.yml`` and those of the playbooks
          and roles.
        - A task file that imports a role, and then uses a lookup of that role in
          ``with_``, is no longer refused.
        - If one Sentinel does not know or reach servers that go by host names, the
          remedy now begins with name resolution and ``resolve-hostnames``.
        - Remedies no longer tell you to announce, follow or monitor a loopback address
          if the deployment also has other addresses. Following the remedy of the
          check ``one_address`` could make the master a replica of itself.
        - The remedies of the check ``sentinels_agree`` now change the master's address
          in the Sentinel's file. They used to advise ``SENTINEL REMOVE``, which drops
          ``auth-pass`` and the timeouts.
        - drill - A master that kept answering is no longer reported as possibly stopped.
        - drill - The plan now warns if a ``systemctl`` stop or start command would
          miss the master, also if it would hit another server. If the master has
          a unit of its own, the warning has the values to set.
        - failover - With TLS, the old master no longer freezes for seconds when the
          target crashes during a switchover. That could make the rollback fail with
          ``roll_back_failed``.
        - failover - ``lossless`` is now false if the run saw a second master that
          Sentinel or somebody else then demoted. Before, a run that finished an interrupted
          switchover could report ``true`` although that node's writes were lost.
        - failover and replace_host roles - A hook may include any role of the collection.
          That role used to overwrite the results of the outer one, which then lost
          its summary or its pre-check, or named the wrong report.
        - recover - If a Sentinel refuses ``PUBLISH`` for another reason than its
          ACL, the run now promotes the node, and prints the steps that tell the Sentinels
          by hand. Before, it was refused with advice that could not help.
        - rolling - ``upgrade`` restarts each server once, as does the example ``patch.yml``.
          With ``appendonly yes``, the second restart could hang for ever.
        - rolling - a former master whose ``redis.conf`` only ``become`` can write
          no longer restarts as a second master. Where a node may still do so unseen,
          which includes your own tasks and ``rewrite_config=false``, the summary
          vouches only for the switchovers.
        - rolling - a node that cannot stop, for example on a full disk, ends the
          run with its cause instead of hanging it. The plan warns of a node whose
          last save has failed.
        - rolling - a switchover whose result was shown is recorded at once, so a
          run that is interrupted just then no longer ends with "Acknowledged writes
          may be lost". A possible loss now says what to do next.
        - rolling - an ``import_tasks`` in a hook no longer ends the run on ansible-core
          2.16 to 2.18.
        - rolling - the plan logs in from the hosts' own play, so it no longer refuses
          an ``ansible_host`` in the ``vars`` of ``import_playbook``, or an SSH key
          with ``restrict``. Hosts keep the variables of ``ungrouped``.
        - rolling - the warning before a ``reboot`` is about the units that really
          run the servers.
        - wait_for_servers, wait_for_replicas - if a replica has had no link for 10
          seconds, its login is tried on the master. A refusal, such as that of an
          old ``masterauth``, is shown with its remedy while the wait goes on. This
          also applies to rolling maintenance and the post-check.
        - wait_for_servers, wait_for_replicas, replica - a full resync that starts
          over, for example because the output buffer overflows, is shown with its
          remedy. Such repetitions no longer count as progress, so ``stall_timeout``
          ends the wait.
      known_issues:
        - Valkey 7.2.17, 8.0.14, 8.1.13, 9.0.9, 9.1.5 and 9.2.2 change how Sentinel
          treats hello messages, and are untested. The page Compatibility says what
          you may see.
      minor_changes:
        - The plan warns if a task file names a role, template, script or file of
          variables that is not where Ansible looks, and says where that is. It now
          shows every warning about a file, not only the first.
        - manual - a role and its playbook share a page, special cases stand with
          their subject, and the new page ``docs/guides/redis-conf.md`` says what
          a switchover and a restart do to ``redis.conf``. Some pages have moved,
          so look up your bookmarks in ``docs/README.md``.
        - rolling - a refused plan lists all obstacles at once, each with the value
          to set.
        - rolling - each step of a host is a task of its own, and is shown once, where
          it happens.
        - rolling - the summary, the report and ``rolling_result.servers`` say which
          servers were restarted, and how their versions and builds have changed.
        - topology_info - each server has ``build_id``, a node has ``rdb_last_save_status``,
          and a Sentinel has ``process_id`` and ``process_run_id``.
      release_summary: A rolling maintenance restarts the systemd units that really
        run your servers, and says which servers it has restarted and upgraded. Earlier
        versions could end green without restarting a node, so read the porting guide
        below.
    fragments:
      - manual.yml
      - move.yml
      - names.yml
      - remedies.yml
      - rolling.yml
      - summary.yml
      - waits.yml
    release_date: '2027-01-04'
  2.0.0:
    changes:
      breaking_changes:
        - A switchover is refused if an enabled ACL user is missing on the replica,
          or may do less there, even if that user is not connected. Create the user
          on every node, or waive ``takeover_users``.
        - A switchover is refused if only the master has persistence or ``appendonly
          yes``, or if clients use a ``port`` or ``tls-port`` that the replica lacks.
          Give the replica the same setting, or waive ``takeover_settings``.
        - A switchover waits for a replica that is writing its first append-only file,
          and is refused after ``timeout``. Raise ``timeout``, or set ``accept_loss``.
        - 'A switchover, drill or rolling maintenance is refused if a node gets ``--loadmodule``,
          as in the official Redis 8 image, or has ``user`` or ``loadmodule`` lines
          in an included file. Follow the printed remedy. If the files are read-only,
          waive ``module_arguments`` or ``included_users``, also with ``rewrite_config:
          false``. No module sends such a node ``CONFIG REWRITE`` any more.'
        - AWX - run ``awx/setup.yml`` again. The failback of a rolling maintenance
          or a drill names the new workflow ``Sentinel failback window``. In the surveys
          of a drain and of many deployments, ``accept_loss`` defaults to false, whatever
          the inventory says.
        - On Valkey 9, ``auto`` no longer falls back to ``coordinated`` if the module
          cannot reach or log in to the master or a replica that Sentinel may promote.
          The error is that of the node, such as ``node_auth`` or ``node_unreachable``,
          also for a master that has just died. Set ``redis_password``, or choose
          ``coordinated`` yourself. A pre-check on its own takes ``precheck_strategy``.
        - Promoting a replica needs ``accept_loss`` if its ``unexpected_error_replies``
          is above 0, if its clock is more than 5 s ahead while keys have a TTL, or
          while a client changes dictionaries or aliases of RediSearch 2. Follow the
          printed remedy instead. No failback to such a node is printed.
        - drill - it is refused if the priorities make Sentinel promote a replica
          that a switchover would refuse, or if a ``systemctl`` command names the
          unit of another Redis. Follow the printed remedy.
        - failover and drill roles - if a condition skips the role, ``precheck_result``
          and ``postcheck_result`` stay undefined. Test whether the role's own result
          is skipped.
        - failover role - with ``target`` or ``avoid``, a failed ``takeover_*`` check
          refuses the run only if the master has to move. The error code is then the
          name of that check, and no longer ``precheck_failed``.
        - playbooks - every play sets the strategy ``linear``, so that they work with
          ``strategy = free`` in ansible.cfg. They no longer use Mitogen either. If
          you need it to reach a delegate, run the roles from your own play.
        - recover - if all Sentinels have restarted or were reset since the master
          last answered, it is refused with ``loss_not_accepted``. Start the master
          as the message says. To give up the writes that only it has, set ``target``
          or ``accept_loss``.
        - recover - to promote a node that a Sentinel lists twice, it needs ``+sentinel|reset``.
          Without that it promotes the node, but ends as ``incomplete``.
        - replica, replace_host - a server that lacks a module whose commands the
          master has run is refused. Load the module, or set ``accept_loss`` or ``replace_host_accept_loss``.
        - rolling - ``restart`` reloads systemd first if a server's unit has been
          edited. If a unit only starts a container, as with ``docker compose up -d``,
          it restarts that container. To restart the unit, list it in ``rolling_services``.
        - rolling - ``rolling_services`` and ``rolling_packages`` have no defaults.
          Without them, the run restarts and upgrades only what runs the deployment's
          servers, and is refused if it finds no unit or package for one. Set them
          to cover more, or if your own tasks read them.
        - rolling - ``upgrade`` stops if it finds no update for the servers' packages
          while dnf cannot read a repository, because the fix may be there. Repair
          or disable that repository.
        - rolling - a node that restarts as a master is made a replica at once, while
          your maintenance tasks still run, so it refuses their writes. Write to the
          master instead. After a failed run, the watcher goes on until the node has
          restarted, or ``rolling_timeout`` has passed.
        - rolling - a second run on the same nodes is refused, and so is a switchover
          to the host that is being maintained. Use one run with ``rolling_serial``,
          and move a master back in ``rolling_after_tasks``. Your tasks see the run's
          connections to the nodes, whose names begin with ``redis_ha.sentinel:``.
        - rolling - if ``rolling_hosts`` has a master's host, the run also logs in
          to the hosts of that master's other nodes, with ``become`` and within ``--limit``,
          to keep the edits of their ``redis.conf``. If it cannot, it says so and
          goes on.
        - rolling - if you edit your task file or ``rolling_packages`` before you
          resume, the finished hosts are maintained again. To leave them out, set
          ``rolling_hosts`` and ``rolling_resume_with_new_hosts=true``.
        - rolling - if you have run ``upgrade`` on Debian hosts with Valkey, without
          ``rolling_packages``, that has installed and enabled Redis, which takes
          Valkey's ports at the next boot. If ``dpkg -l redis-server`` shows it, run
          ``apt purge redis-server redis-sentinel redis-tools`` there. Then upgrade
          again.
        - rolling - the plan is refused if ``min-replicas-to-write`` cannot be met
          while a node is down. Lower the setting, or waive ``min_replicas``.
        - rolling - the plan is refused if a replica has skipped commands of its master,
          because a restart would hide that. Follow the printed remedy, or set ``rolling_move_accept_loss``.
        - rolling - the run stops at the first host on which ``appendonly`` or all
          persistence has been turned off, or ``dir`` has become read-only. If you
          mean it, waive ``takeover_settings`` or ``dir_writable``.
        - rolling - the run stops before it restarts a node that cannot save its role
          while clients keep writing to that node's address. Point them to Sentinel
          or a proxy, or waive ``refused_clients``. If a node takes a write as a second
          master, it is held, and the run fails.
        - rolling - the summary has a line for each fact. ``report_headline`` and
          the artifacts still have all of it in one line.
        - rolling - with your own tasks, the plan is refused if the login for one
          host ends on the machine of another. Correct the address, or waive ``host_login``.
          The run no longer writes a node's role into a read-only ``redis.conf`` for
          such tasks, and demotes the node instead.
        - status - ``fail_on=critical`` fails if every replica differs from the master
          in one of these ways. ``fail_on=warning`` also fails if a Sentinel monitors
          the master at a loopback address while other servers use its real one. Follow
          the printed remedy. Results name such a master by its real address.
      bugfixes:
        - A replica's ``maxmemory`` is checked even without ``CONFIG GET``, and the
          clocks of Redis 6.0 are compared.
        - AWX - ``failed`` and ``changed`` are true to the run in the artifacts ``redis_ha_rolling``
          and ``redis_ha_recover``.
        - If a Sentinel on another host listed a server as 127.0.0.1, the modules
          connected to their own host, or told other hosts to follow that address.
        - recover - a promoted node that a Sentinel listed twice was made a replica
          of itself within 30 s of a successful run.
        - recover - among equally fresh replicas, it passes over one that has skipped
          commands, is above its ``maxmemory``, or saves nothing.
        - rolling - ``upgrade`` refreshes the lists of dnf, which could hide a fix
          for two days. It and ``examples/patch.yml`` no longer restart a server that
          a package or needrestart has just restarted, which could hang.
        - rolling - a Sentinel that returns with a new id before Redis 7.0, or with
          the first master's address in its file, stops the run with the remedy.
        - rolling - a run in which a node went down as the master no longer ends green,
          and a unit that is still stopping no longer counts as restarted.
        - rolling - a switchover no longer erases the edits of a ``redis.conf`` that
          is mounted into a container.
      known_issues:
        - Valkey 7.2.17, 8.0.14, 8.1.13, 9.0.9, 9.1.5 and 9.2.2 change how Sentinel
          treats hello messages, and are untested. The page Compatibility says what
          you may see.
      major_changes:
        - A switchover that would lose data, lock out an application or keep a node
          from starting takes another replica, waits, or is refused.
        - rolling - ``restart`` finds each server's container in Docker or Podman,
          and ``upgrade`` its packages, with apt and with dnf.
        - rolling - if a server does not come back, the run shows the state of its
          unit and its last errors.
        - rolling - the run demotes a node that restarts as a second master before
          it takes a write. Only one run at a time maintains a deployment.
      minor_changes:
        - A failback carries the waiver for a difference that the old master already
          had.
        - AWX - every survey of a switchover asks for waivers, ``accept_loss`` and
          the strategy.
        - health_check - add ``strategy`` and ``failback_waivers``, and run with ``async``.
          The role precheck has ``precheck_strategy``.
        - rolling - the plan and each host take much less time if there are many masters.
        - topology_info - return ``config_file`` for each Sentinel.
      release_summary: A run no longer warns of certain harm and goes on. It prevents
        the harm, or is refused before any change and names the consent. Rolling maintenance
        watches each node while it restarts, works with containers and dnf, and says
        why a server has not come back. ``docs/guides/upgrade.md`` has what most users
        must know, and the porting guide below has every case.
      removed_features:
        - The module name ``health_info``. Use ``health_check``, which has the same
          options and results.
        - failover - the error ``give_back_failed``. Since 1.0.0 its name is roll_back_failed.
        - failover - the keys ``align`` and ``await_tick`` of phases_ms, which were
          always 0, and ``release``, which repeated the time of the step disconnect.
        - failover - the option ``align``, the variable ``failover_align`` and their
          survey question. They had no effect. Remove them, also from the schedules
          and launches in AWX.
        - failover - the result ``timeline[].what``. Read the entry's kind and step
          instead.
      security_fixes:
        - The reports no longer show a connection password that a failed task of yours
          has quoted.
        - modules - the value of an unknown option, such as ``password`` in place
          of ``redis_password``, is no longer shown with ``-vvv``. With ansible-core
          2.19 and later, a failed ad-hoc command no longer repeats its options.
    fragments:
      - 2.0.0.yml
    release_date: '2027-01-05'
  3.0.0:
    changes:
      breaking_changes:
        - A switchover is refused if Sentinel knows the master by a host name that
          the master does not announce. Send the printed ``CONFIG SET replica-announce-ip``,
          or waive ``announced_name``.
        - A switchover is refused if a client has subscribed to keyspace events that
          the replica would not send, or is calling a command that the replica has
          renamed or lacks. Give the replica the same setting, or waive ``takeover_settings``.
          To see this, the collection's ACL user on the nodes needs ``+command|info
          +pubsub|channels``.
        - Promoting a replica needs ``accept_loss`` if its own copy of the data exceeds
          its ``maxmemory``, or with ``noeviction`` the waiver ``takeover_settings``.
          Raise its limit instead. A full cache still moves.
        - failover, drain and move_back roles - if a master moves, they log in with
          ``become`` to those hosts of the play that have its nodes. If they cannot,
          they warn and go on. A value from ``CONFIG SET`` or ``ACL SETUSER`` is no
          longer saved in a ``redis.conf`` that has been edited or rewritten since
          its node started, or that has ``include``. Put such values into the file.
        - health_check, status - the new check ``sentinel_commands`` warns of a node
          that has disabled ``SLAVEOF``, because Sentinel cannot promote it. With
          ``fail_on=warning``, enable that command first.
        - replace_host - it is refused if the old host has the only node that saves
          the data. Let the new node save, or waive ``persistence``.
        - rolling - ``restart`` refuses a container whose unit might delete or replace
          it and cannot be restarted instead, as with a supervisor. Name a task file
          of your own in ``rolling_maintenance_tasks``.
        - rolling - ``upgrade`` first refreshes the lists of packages on all hosts,
          and leaves alone a host that is up to date. Such a host is in ``rolling_result.skipped``
          instead of ``done``, and runs no ``rolling_after_tasks``. If your play counts
          on the restart, use ``restart``.
        - rolling - a replica that can no longer take over also stops a run in which
          the master does not move, unless another replica stays eligible. If you
          mean that, add ``fit_replicas`` to ``waivers``.
        - rolling - a run fails if a master has restarted during the turn of another
          host. If your task file for a new image runs ``docker compose up`` for containers
          on one machine, name the host's services, and add ``--no-deps``.
        - rolling - a run stops at the first host whose servers have lost a command
          that Sentinel or the clients use, a user that is logged in, a Unix socket
          in use, a writable ``redis.conf``, or their ``replica-priority``. So it
          does if a node's new ``min-replicas-to-write`` could not be met after a
          failover, or if a Sentinel has lost a user or a user's password, a script,
          or a quorum and timeouts with which it can fail over. If you mean such a
          change, add the waiver that the message names. ``sentinel_acl`` is a new
          one.
        - rolling - a run whose lock no node accepts is refused with ``lock_failed``.
          Allow ``CLIENT SETNAME`` on the nodes.
        - rolling - a task file with a ``notify`` is refused unless a task includes
          a role, because no other handler can answer it. Put the task and its handler
          into a role.
        - rolling - if the collection's user has an ACL, add ``+command|info`` on
          the nodes. Without it, a node that returns as a second master with an append-only
          file is held even if its clients have only read from it.
        - rolling, drill - the look at a host needs Python 3.6 or later there. With
          ansible-core 2.16, a host with only Python 2.7 worked too. Install Python
          3 on such a host, and name it in ``ansible_python_interpreter``.
        - rolling, status - if the collection's user has an ACL, add ``+command``
          on the nodes, and ``+acl|list`` on the Sentinels. Without them, a lost command
          or a Sentinel's lost user goes unnoticed.
      bugfixes:
        - A user who may touch no key or channel, and is connected from no other host,
          may have another login on the replica, as monitoring agents do. That is
          now only a warning.
        - Advice that follows an ``address_map`` to fill in begins a new line.
        - If only the master has ``maxmemory``, the remedy gives the replicas that
          limit, and no longer removes the master's.
        - The post-check no longer calls a waiver unused that only the pre-check needs.
        - The start command that the remedy gives for the official Redis 8 image keeps
          umask 077. If you have followed the earlier remedy, add the umask, because
          a rewrite has made ``redis.conf`` readable by all.
        - The waiver ``persistence`` also allows a switchover if only the master saves
          its data.
        - With ansible-core 2.22, a module on the controller no longer crashes if
          its Python cannot read the installed collection.
        - failover, drain - a master that follows itself is restored without a failover,
          and a Sentinel that also lists it as a replica is reset. If it has restarted
          with less data than a replica, it is no longer promoted, which erased the
          replicas' data.
        - failover, drain - a run that made a demoted master the master again, seconds
          before Sentinel's own failover, lost the writes until that failover. The
          run now resets Sentinel's timers first. A ``client-reconfig-script`` then
          sees two changes of the master.
        - failover, drain - if a client that connects for each write keeps reaching
          the old master, the run warns that writes are still refused. It used to
          report an end of those refusals that it had not seen.
        - move_back - with nothing to move, it draws no deprecation warning from ansible-core
          2.22.
        - rolling - ``restart`` no longer gets a container deleted whose unit runs
          it through a script or with ``docker compose up``, and no longer leaves
          a unit inactive that has adopted a Podman container. It restarts that unit.
          If a unit may act on the container but cannot be restarted safely, as with
          a supervisor, the plan refuses.
        - rolling - ``upgrade`` notices a repository that dnf5 cannot read.
        - rolling - a failed start shows the headline of a crash, and the cause in
          Valkey's other log formats, in another time zone, beside bytes that are
          no UTF-8, and in a ``logfile`` that an included file sets.
        - rolling - a host is found at the address to which ``address_map`` leads,
          unless that is loopback or shared.
        - rolling - a new image in a drop-in of a Quadlet takes effect, and a Quadlet
          that systemd cannot load is not stopped.
        - rolling - a rerun right after Ctrl-C no longer puts an old copy of ``redis.conf``
          over what its own earlier plays have edited.
        - rolling - a resumed run takes its two lines out of a read-only ``redis.conf``
          also if the node was down at its start.
        - rolling - a run fails if Sentinel has promoted a node that then restarts,
          also if the old master has died.
        - rolling - a second master is no longer held for commands that only read,
          and own tasks may promote and flush a replica to force a full resync.
        - rolling - a second master that took a write no longer stays held, which
          kept Sentinel's next failover from finishing. The run copies its data to
          a file on its host, and lets it resync. With an ACL, this needs ``+save``
          on the nodes.
        - rolling - a unit that systemd has stopped together with a server is started
          again, also by a resumed run.
        - rolling - an ``upgrade`` that 1.8 has left with all servers of a host down
          is resumed.
        - rolling - an ``upgrade`` that the package manager rejects is refused before
          any master moves.
        - rolling - an unrelated container in a restart loop no longer gets the plan
          refused, and an engine that does not answer is named.
        - rolling - from Redis 7.0 on, a changed setting draws no warning about ``CONFIG
          SET`` if no node has run that.
        - rolling - lifting a cordon also removes its flag in ``cluster-migration-barrier``
          from a rewritten ``redis.conf``.
        - rolling - on a delegate, the lock holds without pipelining, over a slow
          SSH, and with relative paths for TLS. A run whose lock has lapsed takes
          it again, and checks the host again, before it takes the host down.
        - rolling - the failback no longer asks for the extra variables of your maintenance
          tasks.
        - rolling - the lock of a killed run ends even if nobody reaps its process,
          as in a container.
        - rolling - the plan of a ``reboot`` names the other Redis servers of a host,
          a node that was started in an SSH session, and a Podman container that nothing
          starts. It no longer warns of a Quadlet with ``WantedBy=default.target``.
        - rolling - the run waits for a container that is created again later. It
          stops early, and says why, if a container returns at another address, or
          after three starts that did not last.
        - rolling - the summary names every server that has restarted during the turn
          of another host.
        - rolling - the watcher no longer crashes a Redis 6.2 that loads a stream
          from its append-only file.
        - rolling - the watcher tries a node that refuses its login only once a second,
          and lifts its pause from a master that has not restarted.
        - wait_for_servers - it gives up on a node that has started three times without
          becoming ready. Each load counted as progress.
      minor_changes:
        - The controller may run Python 3.15, with ansible-core 2.22. ``make demo``
          and ``make test`` now need Python 3.15.
        - examples - ``patch.yml`` uses the rolling ``upgrade``, and then reboots
          the hosts that need it.
        - failover, drain and move_back roles - in a play on the nodes' hosts, they
          keep the pending edits, owner and mode of each ``redis.conf`` across a switchover.
        - history - the line of a run that has failed also has ``stopped_at``, ``stage``,
          ``cause`` and ``resume``. A rolling maintenance that Ansible cuts short
          now gets such a line too.
        - rolling - a resumed run repeats a finished host if the variables, templates
          or roles of your tasks have changed. A resumed ``restart`` or ``reboot``
          does so if a server's unit has changed.
        - rolling - if a container has got another image, the summary names both.
        - rolling - with the waiver ``quorum``, a host may go down although too few
          Sentinels are left to fail over.
      release_summary: A rolling maintenance stops at the first host that has lost
        something that the deployment uses, and leaves alone a host that is up to
        date. The roles keep pending edits of ``redis.conf`` in your own plays too.
        Some runs that did harm are now refused. ``docs/guides/upgrade.md`` has what
        most users must know, and the porting guide below has every case.
      removed_features:
        - The roles no longer read ``tower_*`` variables. AWX, Tower and Automation
          Platform all set ``awx_*`` too.
      security_fixes:
        - rolling - a failed start no longer shows a password that an engine has taken
          for the name of an image, or the part after a ``$`` that Compose has taken
          for a variable.
        - rolling - a failed start no longer shows a password that systemd repeats
          from a bad line of a unit, as it does for one with a ``%``. If a run has
          shown such a line, change that password, and delete the run's reports.
    fragments:
      - after-each-host.yml
      - asking-a-host.yml
      - certain-harm.yml
      - overdue-master.yml
      - own-play-files.yml
      - python-3-15.yml
      - second-run.yml
      - summary.yml
      - tower.yml
      - watcher-and-lock.yml
    release_date: '2027-01-08'
  4.0.0:
    changes:
      breaking_changes:
        - With Valkey's fix for CVE-2026-125944, the check ``sentinel_votes``, and
          so ``status``, warns if the Sentinels' ACL user may not publish to ``__sentinel__:hello``.
          Add the rule that it prints, or writes can pause 10 s longer.
        - failover, drain, move_back - in your own play, a redis.conf that ``chmod``
          has touched since its node started counts as possibly edited. The run then
          names the unsaved values instead of saving them. Put them into the file.
        - rolling - ``upgrade`` is refused if dnf has a newer version of the servers'
          packages that it cannot install. With ``best=False``, such a host used to
          count as up to date. Enable the repository with the missing dependency,
          or ``exclude`` that version.
        - rolling - a run stops at the first host whose restart has harmfully dropped
          a value that was set with ``CONFIG SET`` and never saved, or an address
          of ``bind`` that clients use. Put the value into redis.conf, or add ``takeover_settings``
          to ``waivers``. If a restart that may have dropped such a value leaves a
          replica unable to take over, the run now stops even if another replica could.
          If that was your edit, waive ``fit_replicas``.
        - rolling - the run fails if a switchover has erased an edit of ``sentinel.conf``,
          and it may not send ``SENTINEL SET``. Give the collection's user on the
          Sentinels ``+sentinel|set``, or send the printed command and resume.
        - rolling - the waiver ``takeover_users`` no longer covers a user who is logged
          in, and whose login was never saved. Put that user into the files.
        - rolling - without ``python3`` on a host's ``PATH``, a resumed run does not
          see a new edit of redis.conf, and leaves the copy of a killed run for you
          to merge. The connection ``paramiko`` cannot keep the files; use ``ssh``.
      bugfixes:
        - A Valkey that follows a newer Redis is no longer called an older version.
        - A full cache is no longer refused because its replica needs more memory
          for the same keys. If the master evicts already, and both nodes have the
          same limit, policy, version and encodings, a warning says how much will
          be evicted.
        - A held second master is copied and released even if it is saving, or has
          ``replica-serve-stale-data no``. A release that does not reach its configuration
          file is reported.
        - A printed command no longer refers to ``hostvars`` for a password that is
          in ``group_vars/all``.
        - A replaced master that is stuck in a script is not waited for, and its remedy
          names ``SHUTDOWN NOSAVE``.
        - After a switchover from a version before Redis 7.2 to a later one, the count
          of the hosts that have arrived is true.
        - Before Redis 7.2, a switchover with hundreds of users in redis.conf saves
          the old master's role after the promotion. That rewrite takes seconds, and
          could leave no master until Sentinel failed over.
        - Before Redis 7.2, the checks no longer block every node for seconds if it
          has many ACL users. With ACLs, give the collection's user on the nodes ``+acl|users
          +acl|getuser``. Without these, one node at a time gets ``ACL LIST``.
        - If a disk is full, the remedy says so, and no half-written file stays.
        - No failback is printed to an old master with ``replica-priority 0``. The
          dry run and the result say why there is no failback, also after a switchover
          to a newer version, and warn if no node could replace the new master.
        - The advice for a replica with other settings or users than its master no
          longer undoes a rollout.
        - The history and the report take the operator from ``LOGNAME`` if ``USER``
          is not set, as under cron.
        - The plan warns of applications on the master's Unix socket, which stay on
          that node.
        - The remedy for a node that Sentinel lists twice sets no value that the node
          has, keeps the master's IP version, and names Valkey's dual channel.
        - The run after a killed one decides by the content of redis.conf, and not
          by its time, whether to restore the copy.
        - '``history`` - with a ``master_name``, also from the inventory, it hid the
          lines of whole runs, and with them the maintenances that had failed.'
        - '``status``, ``precheck`` and ``postcheck`` - if no Sentinel answers, the
          headline of the error is the cause, and not that a ``failed_when`` expression
          was true.'
        - cordon - in your own play, the role keeps the pending edits, owner and mode
          of redis.conf.
        - failover, drain, move_back - in your own play, a switchover saves values
          from ``CONFIG SET`` and ``ACL SETUSER`` also after an earlier one, or else
          names them.
        - failover, drain, move_back - in your own play, a warning names the hosts
          outside the play whose pending edits are erased. With ``connection`` set
          to ``local``, the roles run neither ssh nor sudo for a node on another machine.
        - rolling - ``upgrade`` names a hold of apt and the command that lifts it.
          It no longer calls a host up to date if ``exclude`` or a pin may hide an
          update.
        - 'rolling - a resumed run repeats a finished host if you have corrected a
          file whose name has a variable, such as ``src: "{{ item }}"``, or a role
          that another role includes or depends on. That host used to keep the wrong
          file.'
        - rolling - a run that finds no host due keeps the state file, so ``move_back``
          still undoes the last maintenance.
        - rolling - the plan of a ``reboot`` warns of a container with ``unless-stopped``,
          which Podman before 5.8 does not start at boot.
      minor_changes:
        - AWX - ``setup.yml`` also creates the job template ``Sentinel postcheck``.
        - After Ctrl-C or a lost host, every playbook that changes something prints
          what it has seen and the command to run next, and adds a line to the history.
          Only ``rolling_maintenance`` did.
        - Modules on a Linux controller run in a fork of Ansible's worker instead
          of a new Python, so the playbooks need less processor time.
        - The Markdown report counts the checks that have passed, and after a switchover
          without findings it leaves out the plan, the steps and the events. The HTML
          report still has them all.
        - The collection knows the formats of Redis 8.12 and Valkey 9.2. It names
          ``sentinel tls-verify-hostnames`` if a Sentinel of Redis 8.12 may be refusing
          a certificate, and explains a Sentinel of Valkey 9.2 that does not start
          because its folder is read-only.
        - The example ``configure.yml`` now uses ``restart_if_needed``, and no longer
          writes ``redis.conf.applied``. It starts a stopped node only if another
          host is due. Your copy of the earlier example keeps working; use it to finish
          a run that it has begun.
        - The history's line for a whole run has ``master_names``, and fills ``started_at``
          and ``lossless``. That of a rolling maintenance also has ``hosts``, ``versions``
          and ``packages``. The playbook ``history`` shows the hosts, where a run
          has stopped, and the code of an error.
        - '``rolling_maintenance`` has fewer tasks, and so prints a third less. If
          a step or a built-in restart or upgrade fails, only the run''s last error
          has the cause.'
        - rolling - The plan says if a line ``user default`` or an ``aclfile`` keeps
          an edit of ``requirepass`` from taking effect.
        - 'rolling - ``rolling_maintenance_tasks: restart_if_needed`` restarts only
          the hosts that have a pending edit, a replaced program or a changed unit.
          It takes the place of a restart handler in your own ``site.yml``.'
        - rolling - a restarted Sentinel gets the edits of its quorum and timeouts
          that a switchover has erased from its file.
        - rolling - a run that finds no host due names any stopped server in its summary
          and report, and in the key ``down_servers`` of its result and history.
        - rolling - after a ``reboot``, the run starts the servers whose unit or container
          does not start at boot.
        - rolling - the plan shows what each restart will change, and whether that
          is a pending edit or an unsaved value. A real run leaves a note beside each
          redis.conf for that, as ``redis.conf.redis_ha_note``.
      release_summary: A run compares each node with its redis.conf, and so tells
        a pending edit from an unsaved value. ``restart_if_needed`` restarts only
        the hosts that need it, ``postcheck`` is a playbook, and plays take less time.
        A rolling restart that harmfully drops an unsaved value now stops. ``docs/guides/upgrade.md``
        has what most users must know.
    fragments:
      - endings.yml
      - fork.yml
      - pending-and-unsaved.yml
      - repeated-runs.yml
      - restart-if-needed.yml
      - summary.yml
      - switchovers.yml
    objects:
      playbook:
        - description: Wait until the Sentinels agree and all replicas are in sync,
            and check the deployment
          name: postcheck
          namespace: null
    release_date: '2027-01-09'
  4.1.0:
    changes:
      bugfixes:
        - On Valkey 8.1.0 and 8.1.1, ``included_users`` refuses a switchover and warns
          in the status if a rewrite would spoil a password with a backslash or a
          double quote. Change the password, or upgrade Valkey with that waiver.
        - On Valkey 8.1.0 and 8.1.1, no module sends a ``CONFIG REWRITE`` that would
          spoil a password with a backslash or a double quote.
        - failover, drain - ``write_gap_ms`` and the summary include a slow ``CONFIG
          REWRITE`` on the new master, for which writers wait.
        - modules - a switchover on the controller is finished after ``killall -9
          ansible-playbook``, as in 3.0.
        - modules - on the controller, they find a redis-py that the same play has
          installed with ``pip install --user``.
        - playbooks - with ``--limit``, they no longer choose a host for their own
          tasks that has failed in an earlier play.
        - roles - pending edits of redis.conf are kept over connections that cannot
          pipe, such as ``paramiko``, and under Mitogen.
        - roles - the comparison of a node with its files uses Ansible's Python on
          the host, so ``python3`` need not be on the ``PATH``.
        - rolling - A node with an ``include`` keeps all its ``save`` points at a
          restart.
        - rolling - A restart that would drop a memory limit, persistence or a login,
          bring back a revoked user, or cut off a replica is refused before any change.
          A harmless ``CONFIG SET`` no longer stops the run.
        - rolling - The plan knows every default, so it names each unsaved value and
          each deleted line.
        - rolling - The summary warns of a ``requirepass`` that has no effect.
        - rolling - ``restart_if_needed`` maintains those of ``rolling_hosts`` that
          ``--limit`` has, and does nothing if it has none.
        - rolling - ``restart_if_needed`` no longer restarts for a rewrite, for the
          same template, for another unit that was enabled without a reload, or because
          the master cannot move. It no longer misses an edited ``rename-command``.
        - rolling - a Sentinel whose sentinel.conf was overwritten saves it again,
          and is not restarted if that fails.
        - rolling - a real run says once that it has corrected a ``replicaof``, and
          a dry run calls no host up to date.
        - rolling - a refusal names each file that would restart its node in the wrong
          role, and the line to change.
        - rolling - a run that needs a host which has failed in an earlier play is
          refused before any change.
        - rolling - an edited quorum or timeout of a Sentinel is also restored if
          the Sentinel has erased it without a switchover.
        - rolling - the run fails at its end if a Sentinel has restarted without an
          edit of its file, and names the directive.
        - rolling - the summary has no note that the new master differs in the setting
          that the run is applying.
      minor_changes:
        - rolling - The server parses a changed redis.conf before the first restart.
          The waiver ``broken_config`` overrides a refusal.
        - rolling - The summary, the history and ``rolling_result.settings`` say which
          settings have changed.
        - rolling - ``restart_if_needed`` applies a harmless edit, such as a higher
          ``maxmemory``, with ``CONFIG SET`` instead of a restart.
      release_summary: 'A rolling maintenance now refuses a harmful restart before
        any change, and applies a harmless edit without one. A run that did harm may
        therefore be refused: see "From 4.0" in ``docs/guides/upgrade.md``. Stored
        files still open.'
    fragments:
      - breaks.yml
      - restarts.yml
      - site.yml
      - summary.yml
    release_date: '2027-01-10'
