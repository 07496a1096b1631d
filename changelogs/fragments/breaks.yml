---
bugfixes:
  - >-
    On Valkey 8.1.0 and 8.1.1, ``included_users`` refuses a switchover and warns in the status if a rewrite would spoil a
    password with a backslash or a double quote. Change the password, or upgrade Valkey with that waiver.
  - roles - pending edits of redis.conf are kept over connections that cannot pipe, such as ``paramiko``, and under Mitogen.
  - roles - the comparison of a node with its files uses Ansible's Python on the host, so ``python3`` need not be on the ``PATH``.
  - modules - a switchover on the controller is finished after ``killall -9 ansible-playbook``, as in 3.0.
  - modules - on the controller, they find a redis-py that the same play has installed with ``pip install --user``.
  - On Valkey 8.1.0 and 8.1.1, no module sends a ``CONFIG REWRITE`` that would spoil a password with a backslash or a double quote.
  - failover, drain - ``write_gap_ms`` and the summary include a slow ``CONFIG REWRITE`` on the new master, for which writers wait.
