---
bugfixes:
  - roles - pending edits of redis.conf are kept over connections that cannot pipe, such as ``paramiko``, and under Mitogen.
  - roles - the comparison of a node with its files uses Ansible's Python on the host, so ``python3`` need not be on the ``PATH``.
  - modules - a switchover on the controller is finished after ``killall -9 ansible-playbook``, as in 3.0.
  - modules - on the controller, they find a redis-py that the same play has installed with ``pip install --user``.
