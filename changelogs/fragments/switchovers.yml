---
bugfixes:
  - >-
    A full cache is no longer refused because its replica needs more memory for the same keys. If the master evicts
    already, and both nodes have the same limit, policy, version and encodings, a warning says how much will be evicted.
  - >-
    Before Redis 7.2, the checks no longer block every node for seconds if it has many ACL users. With ACLs, give the
    collection's user on the nodes ``+acl|users +acl|getuser``. Without these, one node at a time gets ``ACL LIST``.
  - >-
    No failback is printed to an old master with ``replica-priority 0``. The dry run and the result say why there is no
    failback, also after a switchover to a newer version, and warn if no node could replace the new master.
  - The plan warns of applications on the master's Unix socket, which stay on that node.
  - After a switchover from a version before Redis 7.2 to a later one, the count of the hosts that have arrived is true.
  - >-
    A replaced master that is stuck in a script is not waited for, and its remedy names ``SHUTDOWN NOSAVE``.
  - >-
    The remedy for a node that Sentinel lists twice sets no value that the node has, keeps the master's IP version, and
    names Valkey's dual channel.
  - >-
    A held second master is copied and released even if it is saving, or has ``replica-serve-stale-data no``. A release
    that does not reach its configuration file is reported.
  - A Valkey that follows a newer Redis is no longer called an older version.
  - >-
    Before Redis 7.2, a switchover with hundreds of users in redis.conf saves the old master's role after the promotion.
    That rewrite takes seconds, and could leave no master until Sentinel failed over.
minor_changes:
  - >-
    The collection knows the formats of Redis 8.12 and Valkey 9.2. It names ``sentinel tls-verify-hostnames`` if a
    Sentinel of Redis 8.12 may be refusing a certificate, and explains a Sentinel of Valkey 9.2 that does not start
    because its folder is read-only.
breaking_changes:
  - >-
    With Valkey's fix for CVE-2026-125944, the check ``sentinel_votes``, and so ``status``, warns if the Sentinels' ACL
    user may not publish to ``__sentinel__:hello``. Add the rule that it prints, or writes can pause 10 s longer.
