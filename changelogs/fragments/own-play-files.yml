minor_changes:
  - failover, drain and move_back roles - in a play on the nodes' hosts, they keep the pending edits, owner and mode of each
    ``redis.conf`` across a switchover.
breaking_changes:
  - failover, drain and move_back roles - if a master moves, they log in with ``become`` to those hosts of the play that have
    its nodes. If they cannot, they warn and go on. A value from ``CONFIG SET`` is no longer saved in a ``redis.conf`` that
    has changed since its node started, or that has ``include``. Put such values into the file.
bugfixes:
  - rolling - a rerun right after Ctrl-C no longer puts an old copy of ``redis.conf`` over what its own earlier plays have edited.
