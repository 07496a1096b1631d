---
breaking_changes:
  - >-
    rolling - a run stops at the first host whose restart has harmfully dropped a value that was set with ``CONFIG SET``
    and never saved, or an address of ``bind`` that clients use. Put the value into redis.conf, or add
    ``takeover_settings`` to ``waivers``. If a restart that may have dropped such a value leaves a replica unable to take
    over, the run now stops even if another replica could. If that was your edit, waive ``fit_replicas``.
  - >-
    rolling - the run fails if a switchover has erased an edit of ``sentinel.conf``, and it may not send ``SENTINEL SET``.
    Give the collection's user on the Sentinels ``+sentinel|set``, or send the printed command and resume.
  - >-
    rolling - without ``python3`` on a host's ``PATH``, a resumed run does not see a new edit of redis.conf, and leaves the
    copy of a killed run for you to merge. The connection ``paramiko`` cannot keep the files; use ``ssh``.
  - >-
    rolling - the waiver ``takeover_users`` no longer covers a user who is logged in, and whose login was never saved.
    Put that user into the files.
  - >-
    failover, drain, move_back - in your own play, a redis.conf that ``chmod`` has touched since its node started counts as
    possibly edited. The run then names the unsaved values instead of saving them. Put them into the file.
minor_changes:
  - >-
    rolling - the plan shows what each restart will change, and whether that is a pending edit or an unsaved value. A real
    run leaves a note beside each redis.conf for that, as ``redis.conf.redis_ha_note``.
  - rolling - a restarted Sentinel gets the edits of its quorum and timeouts that a switchover has erased from its file.
bugfixes:
  - >-
    failover, drain, move_back - in your own play, a switchover saves values from ``CONFIG SET`` and ``ACL SETUSER`` also
    after an earlier one, or else names them.
  - >-
    failover, drain, move_back - in your own play, a warning names the hosts outside the play whose pending edits are
    erased. With ``connection`` set to ``local``, the roles run neither ssh nor sudo for a node on another machine.
  - cordon - in your own play, the role keeps the pending edits, owner and mode of redis.conf.
  - The run after a killed one decides by the content of redis.conf, and not by its time, whether to restore the copy.
  - The advice for a replica with other settings or users than its master no longer undoes a rollout.
  - If a disk is full, the remedy says so, and no half-written file stays.
