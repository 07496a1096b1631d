---
bugfixes:
  - >-
    failover, drain - a run that made a demoted master the master again, seconds before Sentinel's own failover, lost
    the writes until that failover. The run now resets Sentinel's timers first. A ``client-reconfig-script`` then sees
    two changes of the master.
  - >-
    failover, drain - a master that follows itself is restored without a failover, and a Sentinel that also lists it as
    a replica is reset. If it has restarted with less data than a replica, it is no longer promoted, which erased the
    replicas' data.
