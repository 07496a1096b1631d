---
add object.playbook:
  - name: postcheck
    description: Wait until the Sentinels agree and all replicas are in sync, and check the deployment
minor_changes:
  - AWX - ``setup.yml`` also creates the job template ``Sentinel postcheck``.
  - >-
    The Markdown report counts the checks that have passed, and after a switchover without findings it leaves out the
    plan, the steps and the events. The HTML report still has them all.
bugfixes:
  - >-
    ``status``, ``precheck`` and ``postcheck`` - if no Sentinel answers, the headline of the error is the cause, and not
    that a ``failed_when`` expression was true.
  - A printed command no longer refers to ``hostvars`` for a password that is in ``group_vars/all``.
