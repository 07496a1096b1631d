---
bugfixes:
  - >-
    A full cache is no longer refused because its replica needs more memory for the same keys. If the master evicts
    already, and both nodes have the same limit, policy, version and encodings, a warning says how much will be evicted.
  - >-
    Before Redis 7.2, the checks no longer block every node for seconds if it has many ACL users. With ACLs, give the
    collection's user on the nodes ``+acl|users +acl|getuser``. Without these, one node at a time gets ``ACL LIST``.
