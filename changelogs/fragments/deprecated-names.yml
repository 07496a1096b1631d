---
removed_features:
  - health_info - the alias ``health_info`` is removed. Use ``health_check``, which has the same options and results.
  - >-
    failover - the option ``align``, the variable ``failover_align`` and their survey question are removed. They had no
    effect. Remove them from your plays, and from the schedules and launches in AWX.
  - failover - the result ``timeline[].what`` is removed. Read the entry's kind and step instead.
  - >-
    failover - phases_ms no longer has ``align`` and ``await_tick``, which were always 0, or ``release``, which
    repeated the time of the step disconnect.
  - failover - the error ``give_back_failed`` is no longer listed. Since 1.0.0 its name is roll_back_failed.
breaking_changes:
  - >-
    failover and drill roles - if a condition skips the role, precheck_result and postcheck_result stay undefined. Test
    whether the role's own result is skipped.
minor_changes:
  - health_check - the module runs with ``async``.
