---
ancestor: null
releases:
  1.0.0:
    changes:
      known_issues:
        - failover - Sentinel's log and the event ``+config-update-from`` show another
          Sentinel as the source of the module's hello.
        - failover - on Redis 6.0 to 6.2.5, and on a master with vector sets, a run
          that is killed during the write pause leaves writes refused until the next
          run.
        - failover - the write pause is longer where Sentinel has to promote, for
          example with a single Sentinel, without the permission ``PUBLISH``, or with
          a ``client-reconfig-script``.
        - failover, drain - one refused command can stop a stream listener of Spring,
          a lock of Redisson or a busy job worker. See ``docs/reference/clients.md``.
        - failover, drain - while ioredis or Lettuce is in use, writes pause for 50
          ms longer.
      major_changes:
        - failover, drain - demote the master before they promote a replica, and verify
          that no acknowledged write was lost. A rerun finishes or undoes an interrupted
          move.
        - failover, drain, health_check - compare each replica with the master in
          data, users, modules, settings, version and clock, and skip one on which
          applications would not work. A known loss needs ``accept_loss``.
        - recover - before it waits or refuses, it holds the nodes whose data are
          in danger, so that neither Sentinel nor a restarted master overwrites them.
          ``keep_diverged`` restores service and leaves those nodes their data.
        - recover - restores one master when there is none, there are two, or the
          Sentinels report the wrong one. It goes on by itself if histories or data
          prove that one node has every write. Otherwise it shows what each node has,
          and you choose.
      minor_changes:
        - AWX - ``awx/setup.yml`` creates and updates job templates, surveys, credential
          types, and workflows with approvals. Results and the Markdown report are
          exported as artifacts.
        - Options that name servers take hosts of the inventory, and lists also take
          groups. The terminal and the reports show these names.
        - Printed commands repeat the inventory, limit, delegate and vault options
          of their run. ``remedy_commands`` lists those of a remedy. A command that
          runs hooks is refused until it has the extra variables in its ``redis_ha_required_variables``.
        - failover - a task that runs on several hosts of one deployment moves its
          master once.
        - failover, drain - ``target``, ``avoid``, ``prefer``, cordons and the master's
          availability zone decide which replica is promoted.
        - failover, drain - disconnect clients that return to the old master through
          a proxy or a virtual address.
        - failover, drain - release each client as its library needs. Idle workers
          of Celery and RQ keep running, and ioredis and Lettuce resend their writes.
          ``client_libraries`` names the libraries that a server does not show.
        - failover, drain - the plan predicts the write pause, and lists who is connected
          and what each library will see. The result says who has reached the new
          master.
        - health_check, status_info - return the ``state`` of the deployment. If it
          is not one working master, messages begin with that, and the remedy says
          what to do next.
        - health_check, status_info, topology_info - show held nodes. Modules that
          would promote or change one refuse with ``node_held``.
        - modules - take ``brief`` for a short result, and run under Mitogen.
        - playbooks - ``--limit`` selects the deployment. ``redis_ha_delegate_to``
          takes a host, a group or a list, and skips hosts that are dead or lack redis-py.
        - playbooks - a confirmed plan binds its run, and so does a dry run in an
          AWX workflow.
        - playbooks - input that a run would not follow, such as a misspelt option,
          is refused before anything changes.
        - playbooks - the history keeps the moves of a killed run, and a rolling maintenance
          resumes at the unfinished host.
        - playbooks - those that make switchovers take the options of a move, ``confirm``,
          ``not_after`` and ``history_file``. They end with a verdict, a report in
          HTML and Markdown, and the failback command.
        - replica, forget - attach, remove and forget servers. They refuse before
          any change if data or the quorum would be at risk.
        - status playbook - shows one table of all masters. ``fail_on`` sets an exit
          status for monitoring.
      release_summary: 'First release. It moves a Redis or Valkey master under Sentinel
        to a replica without losing an acknowledged write, with checks before and
        after and a report. If you have installed an earlier commit, follow ``changelogs/before-1.0.0.md``:
        its reports and logs may hold secrets.'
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
        - failover - a task behind an include moves the master once under ``strategy=free``.
        - failover role - the failback after the strategy ``plain`` no longer switches
          the checks off.
        - failover, drain - a run that moves nothing no longer undoes pending edits
          of the nodes' files with ``CONFIG REWRITE``. It rewrites a file only on
          a sign that a role was not saved.
        - failover, drain - a second move to the target waits until the Sentinels
          have reconnected to the old master. Sentinel could choose that node instead,
          without proof that it had every write.
        - failover, drain, postcheck - a move is ``incomplete`` (``new_master_unseen``)
          unless the Sentinels get an answer from the new master. With an outdated
          ``auth-pass`` it succeeded, and then no client found a master. The remedy
          names ``SENTINEL SET``.
        - failover, drain, replica - a run that has rewritten a file reports ``changed``,
          also if it fails or is rolled back.
        - modules - on ansible-core 2.19 and later, the line ``[ERROR]`` has the same
          commands and hints as ``msg``.
        - playbooks - a hook can call the modules although the Python of ``localhost``
          lacks redis-py, and can read ``failover_python_interpreter``.
        - playbooks - a site's own variable ``client_libraries`` no longer stops a
          move, and the address of each host is evaluated once for the terminal.
        - playbooks - later plays no longer see variables of ``localhost`` on a host
          of ``--limit``, or another Python on ``localhost``.
        - playbooks - the headline of a run that was refused before it came to a master
          gives the reason.
        - precheck, postcheck roles - every deployment of a batch is checked.
        - recover - a held node gets ``replica-priority 0``, so that Sentinel cannot
          promote it with old data. A hold outlasts the run only if something shows
          that the node has writes which the master lacks.
        - recover - a refusal is short and prints one command, or one for each choice
          with the current master first. The result of ``keep_diverged`` has the commands
          that save the held nodes.
        - recover - if Sentinel begins a failover during a run, the run waits for
          its end and looks again.
        - recover - leaves a deployment alone that heals by itself, as after a restart
          of the master from its append-only file or the return of an old master without
          writes. It used to leave replicas held, so that the next failover lost writes
          or did not happen.
        - recover - no longer reports that no recovery is needed when each of the
          named masters has only a Sentinel of its own.
        - recover - the comparison leaves the idle times of keys alone on Redis 7.2
          or later and on Valkey.
        - recover - waits for a master that is cut off until Sentinel sees it down.
          It used to promote a replica while that master still took writes.
        - recover role - after ``keep_diverged``, the terminal and the report show
          the commands that make the deployment whole.
        - recover role - refuses an approved plan if a node that it overwrites was
          idle and has taken writes since. If the node was taking writes, the plan
          says that the loss grows.
        - recover role - the command that a refused AWX workflow prints now recovers,
          and the job names the answers for the next launch.
        - roles - ``-e avoid``, ``expected_master`` and ``not_after`` are refused
          in a play of your own, where they were ignored.
        - roles - ``ignore_errors`` and ``ignore_unreachable`` of a play no longer
          let the master move after a failed pre-check, confirmation or hook.
        - roles - ``module_defaults`` for the options of a move are followed or refused.
        - roles - ``when``, ``run_once``, ``rescue`` and ``--start-at-task`` work
          whichever host comes first. ``strategy=free`` is refused for several hosts.
        - rolling role - ``ignore_errors`` and ``ignore_unreachable`` of a play no
          longer let a host be maintained after a failure.
        - rolling role - pending edits of the nodes' configuration files are kept.
          A move used to erase them before the restart that was to apply them. The
          plan now connects to the hosts with ``become``, also in check mode, and
          names those whose files it cannot reach.
        - status, failover - an overdue failover of a dead master leads to ``recover``,
          and a master that never answered to ``SENTINEL REMOVE``.
        - status, health_check - print the command of ``recover`` for a master that
          has restarted with fewer writes than its replicas, and for an old master
          that has returned from its own files. They used to blame a password, or
          another deployment.
        - status, health_check, failover - advise to wait for a master that is cut
          off or loads its append-only file.
      minor_changes:
        - AWX - ``setup.yml`` names the job templates that lack the credential which
          others have.
        - AWX - every job template and workflow says when to launch it, and a Limit
          is enough to launch one whose variables are in the inventory.
        - AWX - in an outage, the jobs of ``status`` and ``recover`` name the workflow
          to launch.
        - Printed ad-hoc commands have ``brief=true``.
        - The manual has a page on changing a setting, a password and a certificate,
          and working steps to roll back an upgraded replica.
        - check_lines, topology_lines - the filters are documented as public.
        - cordon - a node that needs no change no longer rewrites its configuration
          file.
        - failover - the new option ``save_roles`` makes a run that moves nothing
          save every changed role, for use after a killed run.
        - failover, drain - a move warns of a Sentinel that could not save the new
          master.
        - failover, drain, rolling roles - a refused pre-check or plan is printed
          by the last task only.
        - health_check, status_info - the new check ``sentinel_links`` finds Sentinels
          that cannot log in to a node. ``sentinel_votes``, ``certificates`` and ``included_users``
          warn of Sentinels that may not vote, of certificates that end within 14
          days, and of users in included files. ``failover``, ``drain`` and ``recover``
          repeat these warnings.
        - modules - a master name that no Sentinel knows is answered with the names
          that exist.
        - move_back role - without targets, it undoes the move of an earlier ``failover``
          job of the same workflow.
        - recover - a refusal says if the master is nearly empty, and if Sentinel
          may soon promote a replica.
        - recover - new result keys ``growing`` and ``nodes[].write_count``.
        - report role - the report says in a sentence what was asked for, and leaves
          out options that have their defaults. The result key ``understood`` is unchanged.
        - roles - ``ROLE_result is failed`` is true after a failure, and ``failover_result.msg``
          is set after a success, too.
        - roles - every host of a batch has its own options. The hosts of one deployment
          act once, the hosts that they want to leave are joined, and each gets the
          result and the failure. The page "In your own play" describes each keyword.
        - rolling role - a refusal by the pre-check shows the remedies.
        - rolling role - the headline of a dry run names the hosts and the masters.
        - topology_info - each node has a ``process_id``.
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
        - AWX - ``collections/requirements.yml`` names a Git repository. It asked
          Galaxy, where the collection is not.
        - AWX - a failback node of a workflow no longer calls the answers to the workflow's
          survey possible secrets.
        - AWX - a workflow that was launched while ``setup.yml`` was still making
          it ran its job without an approval. Now a new workflow runs nothing until
          it is whole.
        - cordon - a run with ``rewrite_config`` saves the priority that an earlier
          run has set without it. The cordon was gone after a restart.
        - drain - ``coordinated`` moves run one at a time. In parallel most of them
          lost their election, and failed.
        - drain - a rerun counts an interrupted move on the host that it goes to,
          so the other masters are spread evenly, and ``masters_planned`` is right.
        - drain - a rerun saves the roles that a killed run has left unsaved, where
          the statistics of a node show them.
        - drain - the message says so if ``targets`` keeps a master on the hosts.
        - drill role - an ``expected_master`` that only DNS resolves is refused with
          the address to use. The run said that the master had moved.
        - drill role - with a shared history file, it compares with no switchover
          of another deployment.
        - drill role, watch_failover - the write pause includes the wait for ``min-replicas-to-write``,
          and is null if its end was not seen.
        - failover - a run for a second name that a failover has left behind only
          tells the Sentinels, even if they have a ``client-reconfig-script``. It
          could promote a third node.
        - failover - a task with a blank guard, such as ``avoid`` from an unset variable,
          moves the master once. It moved it once for each host.
        - failover - if a replica is the master already, a ``client-reconfig-script``
          no longer makes the run trigger a failover. That could promote a third node,
          and lose writes.
        - failover - it warns if ``target`` is the master already, and is on a host
          of ``avoid``.
        - failover and replace_host roles - the message of a hook's task with ``no_log``
          stays out of the result and the report.
        - failover role - a replica whose checks are waived is no longer reported
          as following.
        - failover, drain - a Sentinel that falls silent as a ``coordinated`` move
          begins gives ``sentinel_unreachable``, not ``sentinel_not_permitted``.
        - failover, drain - a ``coordinated`` move steers Sentinel away from replicas
          that are seen to be unfit.
        - failover, drain - a master that alone answers too slowly is refused with
          ``too_far``. It was demoted, and the run ended without a master.
        - failover, drain - a move whose old master restarts before its demotion is
          no longer called lossless.
        - failover, drain - after ``catch_up_timeout`` the run notices a failover
          that somebody has begun meanwhile, and demotes the replaced master. It left
          two masters.
        - failover, drain - an old master that restarts as a master during the run
          is demoted even if it needs a while to load its data.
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
        - failover, drain, recover - a blocking read on a replica that is pointed
          to another master is closed, and no longer fails with ``UNBLOCKED``.
        - failover, drain, recover - a promotion closes the connections that the node
          had as a replica, as Sentinel does. Before, an application with StackExchange.Redis
          could not write for up to a minute after a successful move, and readers
          of replicas stayed on the new master.
        - failover, status_info - if all replicas of a dead master are cordoned, the
          remedy no longer says that Sentinel cannot replace it.
        - failover, status_info - they notice a replica that was cut off just before
          its master died, even if the Sentinels have not read that yet.
        - fleet playbook - with ``confirm``, the answer counts for every deployment
          of the batch. All but the first failed as not confirmed.
        - fleet role - a deployment that becomes unreachable is reported as failed,
          not as never begun.
        - fleet role - an entry names the role that ran.
        - fleet_report playbook - if ``fleet_hosts`` is a pattern, a deployment that
          was never begun fails the report. It went unnoticed.
        - health_check - ``certificates`` says that it reads no certificate of a CA.
        - health_check - ``included_users`` also finds ``loadmodule`` in an included
          file, which keeps a node from starting after a move.
        - health_check - ``min_replicas`` says ``not known`` if it cannot read the
          setting.
        - health_check - ``move_possible`` promises no move that a failed replication
          login would refuse.
        - health_check - ``sentinel_votes`` judges the user as which the Sentinels
          are really connected, and so finds an outdated ``sentinel-pass``.
        - inventory plugin - braces that a server announces in its name become underscores
          in the name of its host. Up to ansible-core 2.18 they were evaluated.
        - inventory plugin - the error of a server without ``AUTH`` no longer quotes
          the password.
        - modules - a closed SSH connection no longer kills a move during its write
          pause.
        - modules - in ``hosts``, ``avoid`` and ``prefer``, a name covers all its
          IP addresses and every ``redis_ha_address``. A drain could leave a master
          on such a host, and succeed.
        - modules - no message claims that a Sentinel reaches a node which has stopped
          answering it.
        - modules - remedies name the cause or the way out for a replica in protected
          mode, a master before Redis 6.0, masters with different passwords, and hosts
          with two sets of Sentinels.
        - modules - up to Redis 6.0, a link that was never up no longer counts as
          down since 1970. A replica that syncs again and again no longer counts as
          many.
        - move_back role - a master can go back to another node of the same host.
        - playbooks - an unknown format in ``report_formats``, and most numbers of
          the post-check that are out of range, are refused before the move. They
          failed the run after it.
        - playbooks - if a run is refused between its plan and its first move, as
          with ``plan_changed``, its headline begins with the reason.
        - playbooks - under ``--limit``, ``--start-at-task`` works again, a hook can
          read a variable of localhost of which a part is undefined, and ``status``
          names each of several deployments.
        - recover - a master that has started empty is recognised even if clients
          have deleted or expired keys on it since.
        - recover - a master that loads a snapshot is waited for if the replicas were
          cut off before, or if it has only one replica before Redis 7.0.
        - recover - a run that is killed after it has reset a single Sentinel leaves
          no replica following itself.
        - recover - a run that is rolled back no longer leaves a replica following
          itself, to which Sentinel could not fail over later.
        - recover - after ``FLUSHALL`` on a new master, the old one is no longer made
          the master again, which brought the keys back.
        - recover - after a killed run, the rerun lists the nodes that it overwrites
          in ``discarded``, and claims neither a proof nor a restart.
        - recover - an aborted run leads the replicas back to their silent master.
          They followed themselves, so the next failover lost that master's later
          writes.
        - recover - an old master that returns while the replicas still synchronize
          is held at once. Sentinel could overwrite it first.
        - recover - every printed command says what it gives up, a recent restart
          of the master is named with its age, and an ``incomplete`` run begins with
          what its holds cost.
        - recover - if Sentinel has demoted the target of a killed run, the rerun
          lifts the master's fence, and prints the command that finishes.
        - recover - it demotes an old master that returns during the run, and keeps
          that node's writes. It could end without an error beside that node.
        - recover - it no longer promotes a replica on the first refused connection.
          That lost writes when the master or its host was only restarting.
        - recover - the remedy of ``another_run`` names the node that has the lock.
          It sent ``CLIENT KILL ID`` to the master, where that id may be another client's.
        - recover - with ``keep_diverged``, a refusal also holds the best replica
          of a dead master, or reports it as ``endangered``.
        - recover - with a single Sentinel, too, an old master that returns during
          the run is demoted, and keeps its writes.
        - recover - without a quorum, a master that its replica lost a few seconds
          earlier gets time to restart, even if the Sentinels have not read that yet.
        - recover, status_info - a replica that has restarted with keys that were
          deleted long ago is no longer taken for newer than the working master.
        - roles - a drill or an interrupted move offers no failback to a version that
          is known to be older, and an interrupted recovery offers none.
        - 'roles - these plays are no longer refused: one with ``strategy: free``
          and a deployment for each host; one whose hosts differ in a time limit or
          another harmless option; one with a host that names no master; one with
          its own ``-e expected_master``, ``avoid`` or ``not_after``, unless the run
          could break that guard; one with ``accept_loss`` in ``module_defaults``,
          which is ignored; and an import of ``failover`` whose ``when`` uses the
          lookup ``master``.'
        - rolling role - a closing note on settings that differ says that it speaks
          of the time before the old master's maintenance.
        - rolling role - a refused login says where the variables with the password
          must lie.
        - rolling role - a resumed ``restart`` or ``reboot`` repeats a finished host
          whose configuration has changed since.
        - rolling role - if a loop of your tasks fails, the summary has the messages
          of its items. The message of a task with ``no_log`` stays out of the summary
          and the report.
        - rolling role - if only some replicas lack a user of the master, the master
          goes to one that has it. The run could stop there.
        - rolling role - pending edits are kept where Ansible's temporary folder is
          mounted ``noexec``.
        - rolling role - the file of every maintained node is put back after a move.
          An edit of a relative or nested include, and a deleted include, were erased.
        - rolling role - the same edit after an interrupted move no longer demands
          a merge by hand.
        - rolling role - up to ansible-core 2.18, a missing ``sudo`` password no longer
          ends the run with an unexpected failure. The plan says that no edits are
          kept.
        - rolling_maintenance playbook - an import that ``when`` skips prints no error.
        - status_info - for a dead master, the first command now waits for Sentinel.
          The one that promotes at once says what it may lose.
        - status_info - it finds a master that has restarted from an old snapshot
          with more than half of the keys.
        - status_info - it names the restart and ``recover`` also if the restarted
          master refuses writes because of ``min-replicas-to-write``.
        - wait_for_servers - it no longer waits for the Sentinels to list a replica
          with ``replica-announced no``.
        - wait_for_servers - on Redis 6.0 it settles if a Sentinel is named by an
          address that it does not announce.
        - watch_failover - a master that restarts within a second is reported as ``master_came_back``,
          not as ``master_not_stopped``.
      deprecated_features:
        - The option ``align`` and the variable ``failover_align``, the module name
          ``health_info``, ``timeline[].what`` and the keys ``align``, ``await_tick``
          and ``release`` of ``phases_ms`` are deprecated. They keep working, cause
          no warning, and have no date of removal.
      minor_changes:
        - The folder ``examples`` has a site to copy, with plays that configure, patch,
          and change the password and the certificates.
        - The manual has a list of all variables, and a glossary.
        - drain, replace_host_info - the rows of the former and the result of the
          latter have ``server_versions``.
        - failover, drain - if only Lettuce is in use, the write pause is up to 45
          ms shorter.
        - failover, drain - the plan warns if Redisson seems to wait for a blocking
          queue, because ``take()`` can hang in a move.
        - failover, drain - the plan's table of clients and ``client_libraries`` know
          StackExchange.Redis, Redisson, rueidis and Vert.x.
        - failover, drain, rolling role - the plan warns if ``min-replicas-to-write``
          cannot be met while a host is down.
        - health_check, precheck role - the new checks ``persistence`` and ``sentinel_placement``
          warn of a master that saves nothing, and of a host whose loss would stop
          failover. The plan of a move repeats the latter. Both can be waived, change
          no exit status, and are left out by ``status``.
        - history playbook - shows the newest 80 rows. With ``-v`` it shows all.
        - master lookup - where neither an option nor the environment says anything,
          it takes the ``redis_ha_`` variables of the roles.
        - rolling role - the plan names the included settings that an earlier rewrite
          overrides, and the hosts outside ``rolling_hosts`` whose files a move rewrites.
        - rolling role, wait_for_servers - the result names a node that came back
          as a second master. The module's key is ``second_masters``.
      release_summary: A promotion closes the node's connections, as Sentinel does.
        ``recover`` waits for Sentinel first, and holds fewer nodes. The folder ``examples``
        has an example project. ``docs/guides/upgrade.md`` lists the few changes that
        most users must act on; the porting guide below also has the rare ones.
    fragments:
      - 1.2.0.yml
      - messages.yml
    release_date: '2026-12-30'
  1.3.0:
    changes:
      breaking_changes:
        - examples - ``password.yml`` could lock out a Sentinel that logs in with
          its own ACL user, and now refuses in that case. Update your copy before
          you next change the password.
        - recover - if connections to the master time out and the Sentinels cannot
          elect a leader, the run is refused with ``master_heard``, because the master
          may only be cut off. Confirm the promotion with the printed command, or
          with ``target``, ``accept_loss`` or ``min_sentinels``.
        - rolling role - it stops at the first replica that the maintenance has made
          unable to take over, for example with too small a ``maxmemory``, if the
          run would be refused later anyway. That host stays cordoned until you resume.
          If the change is meant for that host only, add ``fit_replicas`` to ``waivers``.
      bugfixes:
        - Remedies fit nodes that only Sentinel can reach, that Sentinel lists twice,
          or that have no writable configuration file.
        - Replicas that follow a host name which the controller cannot resolve are
          no longer reported as chained or foreign.
        - cordon - if ``CONFIG REWRITE`` fails, the next run tries again.
        - examples - ``configure.yml`` shows a true diff, writes the append-only file
          before the restart that turns it on, and reports the server's own error.
          ``patch.yml`` reboots after a kernel upgrade without ``unattended-upgrades``.
          ``certificate.yml`` accepts a server-only certificate with ``tls-auth-clients
          no``.
        - failover - if the run is killed, Sentinel prefers the old master to a lagging
          replica.
        - failover role - ``failover_target`` moves the master even if ``module_defaults``
          name other hosts in ``avoid``.
        - failover, status - a run right after a switchover waits for Sentinel to
          catch up, instead of reporting a fault.
        - forget - it no longer fails after it has removed a healthy replica's second
          address.
        - move_back, rolling and drill roles - ``redis_ha_address`` wins over an ``ansible_host``
          that is a port forward.
        - recover - it leaves replicas with an append-only file or a delayed full
          resync attached to an unreachable master, so that a killed run does not
          strand them.
        - recover - it waits for Sentinel's own failover if that is due within ``timeout``,
          and waits longer for a dead master if the best replica is stale.
        - roles - each host keeps the value that a hook gives it with ``delegate_facts``.
        - rolling role - a corrected play can undo a change that left no replica able
          to take over. With ``min_sentinels``, a dead Sentinel outside the inventory
          only causes a warning. A stopped or resumed run reports only what it did.
        - status_info - it no longer warns after a clean restart of a master. Before
          Redis 7.0, a crash with an old snapshot looks the same once the replicas
          have resynced, so only ``recover`` mentions that case.
      minor_changes:
        - For contributors, ``pytest``, ``ansible-lint``, ``mypy`` and ``molecule
          test`` work in a fresh clone without ``make``.
        - The check ``announced_name`` warns if Sentinel reports the master by a host
          name that the master does not announce. It does not trigger ``fail_on``.
        - The connection option ``tls_check_hostname=false`` checks a certificate's
          CA but not its host name.
        - The manual's ACL line for the nodes has ``+acl|list +acl|dryrun +module|list``.
          Without them, a switchover cannot notice that a replica lacks an application's
          user.
        - The terminal shows a root cause once, merges identical findings, and counts
          the checks that passed; ``-v`` lists them. The summary of a refused run
          has the outcome and the error code.
        - examples - ``examples/compose`` is a deployment for Docker Compose. The
          example plays also support Valkey, and have an untested variant for RHEL.
        - failover - it warns if it uses ``coordinated`` after a node has rejected
          its login, if ``avoid`` keeps it from moving to ``target``, and if node-redis
          could apply pipelined writes twice.
        - health_check, status_info - new result keys are ``servers`` and ``caused_by``
          in each check, ``promotion_blockers`` in ``health_check``, and ``candidates``
          and ``refusal_cause`` in the ``details`` of ``status_info``.
        - rolling role - ``rolling_resume_with_new_hosts`` resumes a maintenance with
          a changed ``rolling_hosts``.
      release_summary: The first run now works on ordinary deployments, including
        Docker Compose, and a refusal names its cause once. ``recover``, rolling maintenance
        and the example plays are safer. The manual has guides, runbooks and a full
        reference. ``docs/guides/upgrade.md`` lists what to check when you upgrade.
    fragments:
      - 1.3.0.yml
    release_date: '2026-12-30'
  1.4.0:
    changes:
      breaking_changes:
        - recover - it replaces an unreachable master only if a replica is shown to
          be current and the master is shown to be gone. It used to promote a replica
          that had lost its link earlier, and to replace a master whose name did not
          resolve or whose firewall rejected connections, which lost acknowledged
          writes. It now refuses with ``loss_not_accepted`` or ``master_heard``, and
          prints the command that gives consent. Runs with ``target`` or ``accept_loss``
          are not affected.
      bugfixes:
        - A switchover prefers a replica that is not rewriting its append-only file,
          and warns if it promotes one that is. A crash of that replica could lose
          earlier writes.
        - AWX - ``setup.yml`` explains a refusal to create credential types, and warns
          if there is no Galaxy credential.
        - AWX - ``setup.yml`` refuses an unknown organization, inventory or credential
          before it changes anything.
        - AWX - a refused recovery warns before it names answers that can give up
          writes.
        - AWX - a second run of ``setup.yml`` reports no change.
        - AWX - a waiting approval no longer blocks the workflow for other deployments.
        - AWX - if the project update fails, ``setup.yml`` puts the earlier repository
          and branch back, so that jobs still start.
        - Older replicas are no longer assumed to read the data of Redis 8.10, which
          has a new RDB format. A master that is newer than Redis 8.10 or Valkey 9.1
          gets a warning if a replica runs an older version.
        - The ACL roles of Valkey 9.2 are compared as roles. They were read as disabled
          users.
        - The example ``configure.yml`` refuses a misspelled setting on Redis 8 too.
          The node could not start with it.
        - cordon - after lifting a cordon that could not be saved, a dry run no longer
          reports a change.
        - drain, failover, cordon - an inventory name in ``hosts``, ``avoid`` or ``prefer``
          now also covers the node on its ``ansible_host`` if its ``redis_ha_address``
          has only a Sentinel. A drain used to leave the master on such a host.
        - failover - a run that is killed just after it has repointed a replica no
          longer leaves the old master in that replica's ``redis.conf``.
        - failover - a run that only saves the roles no longer says that it has repaired
          something.
        - failover - if Sentinel replaces the new master before it has reached it,
          the run reports ``moved_on``. It used to report success. This can happen
          if ``down-after-milliseconds`` is 1000 or less.
        - failover - if nodes cannot rewrite ``redis.conf``, the headline says so.
          If none can, the printed failback has ``rewrite_config=false``, and succeeds.
        - failover - if the new master refuses writes because no replica can connect
          to it, the run says so within seconds, instead of after ``timeout``.
        - failover - the forecast says that a proxy adds its own delay, and the summary
          names the clients that were not seen on the new master.
        - failover role - a dry run that would save the roles no longer says that
          there was nothing to do.
        - fleet - a blank answer for ``report_formats`` stands for the default. It
          used to fail the run when the report was due.
        - master lookup - a list of Sentinels no longer causes deprecation warnings
          on ansible-core 2.22.
        - modules - the first refusal by servers that accept only TLS names ``tls``,
          the CA and the client certificate.
        - move_back - the failback command names a master that has moved within one
          host.
        - one_address check - the remedy keeps the address at which the old master
          was monitored, so that the printed failback works afterwards.
        - playbooks - ``status`` and the summary of ``failover`` no longer repeat
          warnings, and the refusal for protected mode has no advice on variables.
        - precheck - after an interrupted run has left no master, the replicas' idle
          links no longer block the run that repairs it.
        - recover - a function library counts as data. A node without keys is no longer
          said to have nothing to lose.
        - recover - if the Sentinels ignore the announcement of the new master, the
          remedy now says how to finish with documented commands, and keep their settings.
          It used to advise a rerun, which could not help.
        - recover - if the ``target`` lacks writes that another node has, the first
          printed command names that node.
        - recover - it answers within seconds if a firewall rejects its connections
          to a master that other servers reach.
        - recover - it holds the replicas of a master that has restarted empty, also
          if they notice the closed link only after the master has started. It used
          to report that no recovery was needed, and the replicas then lost their
          data.
        - recover - with ``target`` or ``accept_loss``, it replaces a dead master
          behind a forwarded TLS port, instead of blaming the client certificate.
        - recover - without a quorum, its wait for a dead master fits into a short
          ``timeout``, so that it still promotes.
        - roles - if a hook sets a fact, and delegates another value to some hosts,
          the remaining hosts get the fact again.
        - roles - with ansible-core 2.18 or older, a play no longer fails if it asks
          whether ``precheck_result`` or ``postcheck_result`` is defined before that
          check has run.
        - rolling - a resumed run no longer stops at a replica that could not take
          over before the maintenance began. The state file now lists such replicas.
        - rolling - the master now leaves a host whose ``ansible_host`` is also the
          address of another inventory host. If the host had a ``redis_ha_address``,
          1.3.0 could maintain it with the master still on it.
        - rolling - waits until a node has written its append-only file before it
          restarts or promotes that node, and stops before the host after ``rolling_timeout``.
          After a full resync, such a node ignores the signal to stop.
        - status - it advises starting an unreachable master if the replicas have
          missed writes, and adding ``replicaof`` before a replaced master is started.
          It says "No node takes writes" only if the master's port is closed, and
          does not call a Sentinel dead that the others still hear.
        - takeover_replication check - a replica that announces a host name no longer
          causes a false warning of a second listing.
      minor_changes:
        - AWX - ``setup.yml`` can grant their roles to a team of operators and a team
          of approvers.
        - AWX - a job gives its failback as survey answers, and names the artifact
          that has its report.
        - AWX - a missing master name or a wrong password names the question or the
          field of the credential.
        - AWX - the workflow ``Sentinel switchover`` moves a master after an approval,
          with a survey of eight questions.
        - The check ``module_arguments`` warns if a node gets ``--loadmodule`` on
          its command line, as in the official Redis 8 image. Such a node cannot start
          again once a switchover or a failover has rewritten its file. The warning
          does not trigger ``fail_on``.
        - failover - the module warns, also in a dry run, if the old master would
          be listed at a second address, so that the failback would be refused. That
          was only a note.
        - failover role - ``failover_save_roles`` saves the roles after a killed run,
          so that AWX can finish a cancelled job.
        - recover - while it waits, it says why and for how long, at growing intervals.
          It states an error that all nodes share only once. With ``brief``, ``notes``
          repeats the cause of a refusal, so that it is on the last screen.
        - topology_info - ``aof_rewriting`` says whether a node is writing its append-only
          file anew.
      release_summary: '``recover`` replaces an unreachable master only on proof,
        and otherwise asks for your decision. A team can run a switchover from AWX
        without a shell. Rolling maintenance waits for append-only files. ``docs/guides/upgrade.md``
        lists what to check when you upgrade.'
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
        - roles - if a hook sets a fact with ``delegate_facts`` for only some hosts,
          the others keep their value, and never get the first host's ``true``. Set
          such a fact for every host.
      bugfixes:
        - AWX - errors name the execution environment or the credential, and ``collections/requirements.yml``
          no longer asks for a tag that does not exist.
        - Remedies that lead to ``CONFIG REWRITE`` include the step for ``--loadmodule``,
          and none copies a replica's refused ``masterauth`` to the master.
        - drain - if every switchover failed, the summary showed the planned number
          of masters on each host.
        - failover - a replica is no longer passed over for a routine rewrite of its
          append-only file.
        - failover, drain - a chosen replica that restarts as an empty master is demoted.
          If it stops answering for 3 s just before its promotion, the switchover
          is rolled back.
        - failover, drain - a master that has run ``FT.DICTADD``, ``FT.DICTDEL`` or
          an ``FT.ALIAS`` command of RediSearch 2 refuses writes instead of pausing
          them, because the pause could crash it.
        - failover, drain - before Redis 6.2.6, a round trip of 150 ms no longer aborts
          the switchover.
        - failover, drain - clients that return to the old master to ``PUBLISH`` are
          disconnected, and named if they stay.
        - failover, drain - if the controller stalls, Sentinel is kept from a replica
          that does more harm than the chosen one, such as one without persistence.
          After a long stall, ``lossless`` accounts for a further failover.
        - recover - keep Sentinel from promoting a stale replica while a master that
          was started as advised loads its data.
        - recover role - without an approval, wait for an unreachable master as the
          module does.
        - recover, failover - refuse with ``loss_not_accepted`` to replace a dead
          master by a replica that is known to be behind.
        - recover, status_info - advise correctly after a slow shutdown, in a crash
          loop, at ``maxclients`` or ``maxmemory``, and without a route to the master's
          IPv6 address.
        - roles - ``failover``, ``precheck``, ``postcheck`` and the ``status`` playbook
          run on ansible-core 2.14 and 2.15.
        - roles - a fact that a hook sets host by host no longer replaces a host's
          value. ``is_master`` could become true on a replica.
        - rolling role - a ``restart`` goes on if the only eligible replica shares
          the master's ``ansible_host``.
        - rolling role - the wait for an append-only file goes on once one rewrite
          has succeeded.
      minor_changes:
        - Many messages are reworded to say what was seen, and to name a possible
          cause as such. Error codes and the names of checks are unchanged.
        - failover - the forecast of the write pause includes the measured round trips.
        - failover, drain - the module promotes the replica itself up to a round trip
          of 90 ms instead of 35 ms. From 25 ms on it first raises the other replicas'
          priorities, which takes up to 10 s.
        - recover, status_info - read an unreachable master's last ``INFO`` from Sentinel.
          Give an ACL user ``+sentinel|info-cache``; without it, they judge by the
          replicas' links as before.
        - status playbook - the artifact ``redis_ha_status`` has a ``headline`` for
          notifications.
        - topology_info - nodes have ``aof_rewrite_time_s`` and ``aof_last_rewrite_status``.
      release_summary: A switchover pauses writes more briefly from a distant controller,
        and sends publishers on to the new master. ``recover`` asks Sentinel what
        a dead master had. ``docs/guides/upgrade.md`` lists what to check when you
        upgrade.
    fragments:
      - 1.5.0.yml
    release_date: '2027-01-02'
  1.6.0:
    changes:
      bugfixes:
        - A replica that replicates but accepts no connection, as with ``bind 127.0.0.1``,
          is no longer said to be down.
        - The remedies for ``replica-read-only no``, missing permissions and disabled
          commands now say to fix every node. After a fix of the master alone, the
          failback was refused.
        - The terminal and the reports no longer count a check as passed, or a replica
          as out of sync, if the node could not be asked.
        - drain - a distant server no longer counts as overloaded, which made the
          drain move one master at a time.
        - drain - with a Sentinel 25 ms away or more, up to 16 masters now share one
          wait for their raised priorities, instead of waiting up to 10 s each, unless
          ``max_parallel`` is 1. The roles ``move_back``, ``replace_host`` and ``rolling``
          gain the same.
        - failover - a run that chooses another replica because the first is stuck
          now heeds a near ``not_after`` like the first plan, and keeps the true ``promotion_reason``.
        - failover, drain - if the replica restarted while Sentinel promoted it, the
          run could demote that replica and still take it for the new master, which
          left no master for a minute. The run now rolls back to the old master.
        - failover, drain - on Redis 8, writes pause again, instead of being refused,
          on a master that has changed a search alias or dictionary. The ACL user
          does not need ``+command|info`` for that.
        - recover - warn of a master that restarts twice while it loads, and wait
          for it until ``timeout`` instead of refusing at once.
        - roles - a fact that a hook sets for all hosts replaces an earlier small
          number or boolean again, even if the hook delegates another value to one
          host.
        - roles - every host gets a fact from a role that a hook includes, even if
          the hook also copies it to ``localhost``.
        - status_info, health_check, failover - advise waiting if Sentinel will replace
          a dead master with a current replica. Starting that master kept Sentinel
          from failing over while it loaded, and after a crash of its host lost the
          writes that its append-only file lacked.
      minor_changes:
        - A failed run tells its cause once, in its last error, with the likeliest
          fix for the way in which it was started. Rarer causes are in the reference.
        - A run warns if ``-e`` has another word for an option, such as ``new_master``
          for ``target``, or if an ad-hoc command has an option outside ``-a``.
        - A successful run repeats less. A dry run lists the clients once, says that
          it could not test ``redis.conf``, and leaves the usual steps to ``-v`` and
          the report.
        - failover, drain - a note says why Sentinel promotes the replica, for example
          because of a ``client-reconfig-script``.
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
      bugfixes:
        - A dry run no longer says that ``redis.conf`` is untested. If every ``CONFIG
          REWRITE`` on the master has failed, it reports that, and the plan of a rolling
          maintenance names the files that the servers may not replace.
        - If the controller cannot reach a Sentinel at 127.0.0.1 and there is an inventory,
          the error names ``redis_ha_delegate_to`` again.
        - Rolling maintenance writes no ``replicaof`` into a file that the node itself
          may not replace. The node could not have changed that role again.
        - The manual said that every backup goes on during a switchover. One with
          ``redis-cli --rdb`` is aborted, and the plan now warns of it.
        - failover - a resumed switchover no longer says that the old master still
          has its data if it has already resynced from a restarted node.
        - failover and replace_host roles - The summary is also shown if Ansible ends
          the run in ``failover_after_tasks``, ``failover_failure_tasks`` or ``replace_host_stop_sentinel_tasks``.
        - failover, drain - If the replica to promote crashes during ``SENTINEL FAILOVER``
          and comes back empty, a distant run no longer lets Sentinel promote it,
          which could cost all data. The run promotes another replica that has every
          write, or makes the old master the master again.
        - failover, drain - a client that was disconnected before any of its writes
          was refused, such as ioredis from Redis 7.2 on, no longer stays at the old
          master if its DNS name or virtual address follows late. The run gives busy
          writers up to half a second to show up on either master, so it also no longer
          reports them as missing too early.
        - failover, drain - if every Sentinel refuses the failover because the target
          has just restarted as an empty master, the run rolls back. It used to leave
          the old master following that node, which erased the data.
        - health_check, status - If all Sentinels answer but do not reach each other,
          the check ``quorum`` says so once, and no longer advises starting one.
        - move_back - a failback within one host no longer causes a deprecation warning
          on ansible-core 2.22.
        - playbooks - A refused run no longer prints the private key ``defer_remedy``.
        - recover - If the master dies in its third start and no replica is current,
          the run ends at once, names the restarts, and says to keep it stopped. It
          used to wait, and then advise another start.
        - roles, playbooks - a number as a key in a file of variables no longer causes
          a Python error.
        - rolling - a default service that a host neither has nor needs is left out,
          so Sentinels may run on hosts of their own.
        - rolling - a run that stops says only of its switchovers that they lost no
          write.
        - rolling role - If a host becomes unreachable, Ansible rejects a task file,
          or the operator presses Ctrl-C, the run still ends with its summary, the
          failback and the command to resume.
        - rolling, move_back - errors about the state file show its path.
        - status, recover - A Sentinel in TILT no longer counts for the quorum that
          replaces a dead master. The advice names TILT, and ``recover`` steps in.
        - status, recover - The warning that Sentinel may promote a stale replica
          now also considers priorities that a killed run has left raised.
      minor_changes:
        - Commands start faster, because modules on the controller keep their bytecode
          in ``~/.ansible/redis_ha_bytecode``. You can delete that folder at any time.
          Build AWX's image again to get the same gain there.
        - The refusal of a misspelt host names the nearest host of the inventory.
        - cordon, failover and forget roles - A task that only plans says so, and
          the task of the last hook names its variable.
        - failover, drain - if writers were not seen on the new master, a note says
          how to close their connections once more.
        - failover, drain - the plan's table of clients and the manual know valkey-glide
          and valkey-go.
        - failover, drain, status_info - a plan that expects a write pause of over
          a second says why.
        - playbooks - a warning says that ``--limit`` only selects the deployment,
          if a node outside the limit changes roles.
        - rolling - the plan and the report warn of what may fail on a host, such
          as ``become``, a missing Python or package, a service that does not start
          at boot, a login that ends on another host's machine, or a node that may
          restart as a second master.
        - rolling role - A host without a master needs three module processes fewer.
        - rolling role - The tasks are named after what they do, and a run prints
          about a fifth fewer lines. A task reports ``changed`` only for a change
          on a server or host, no longer for progress in the state file.
        - rolling, drill and move_back roles - an inventory of DNS names needs no
          ``ansible_host``. Names are resolved only if the run would otherwise be
          refused.
        - status_info - the warning ``refused_clients`` reports writes that a replica
          is refusing now. It does not trigger ``fail_on``. If a replica has refused
          any write since its start, the status takes up to 1.5 s longer.
      release_summary: A rolling maintenance checks its hosts and task files before
        anything moves, and says how to resume wherever it stops. Deployments with
        a read-only ``redis.conf`` get a green switchover, and commands start faster.
        Some runs that used to fail halfway are now refused in the plan, so read ``docs/guides/upgrade.md``.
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
        - rolling - ``restart``, ``reboot`` and ``upgrade`` are now refused if the
          login for one host ends on the machine of another host's node. Correct ``ansible_host``,
          or your SSH configuration.
        - rolling - the plan and the dry run now refuse a host with an invalid variable.
          For ``restart``, ``reboot`` and ``upgrade``, they also refuse a ``become``
          that fails, unless you have ``rolling_before_tasks``. Give the dry run the
          same options as the real run.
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
        versions could end green without restarting a node, so read ``docs/guides/upgrade.md``.
    fragments:
      - manual.yml
      - move.yml
      - names.yml
      - remedies.yml
      - rolling.yml
      - summary.yml
      - waits.yml
    release_date: '2027-01-04'
