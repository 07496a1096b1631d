---
breaking_changes:
  - failover, drain - a target on a host to avoid or drain is refused with ``target_avoided`` even if it is already the
    master. Such a run used to end ``ok``, and the play went on to take the master down. Remove the target from it.
  - roles - since 1.6.0, if a hook sets a fact for all hosts and then overrides it with a templated ``delegate_to``, a
    host can get the default if the override is a boolean or a small number that it already had. Set the fact for each
    host in one loop, without the default.
