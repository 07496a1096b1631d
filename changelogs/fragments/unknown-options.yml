---
security_fixes:
  - >-
    modules - the value of an unknown option, such as ``password`` in place of ``redis_password``, is no longer shown
    with ``-vvv``. Nor is a password in a URL, if Ansible refuses another option of the task.
  - >-
    modules - with ansible-core 2.19 and later, a failed ad-hoc command no longer repeats its options, which could
    include ``redis_password``.
