---
add object.playbook:
  - name: postcheck
    description: Wait until the Sentinels agree and all replicas are in sync, and check the deployment
minor_changes:
  - AWX - ``setup.yml`` also creates the job template ``Sentinel postcheck``.
  - >-
    The Markdown report counts the checks that have passed, and after a switchover without findings it leaves out the
    plan, the steps and the events. The HTML report still has them all.
  - >-
    After Ctrl-C or a lost host, every playbook that changes something prints what it has seen and the command to run
    next, and adds a line to the history. Only ``rolling_maintenance`` did.
  - >-
    The history's line for a whole run has ``master_names``, and fills ``started_at`` and ``lossless``. That of a rolling
    maintenance also has ``hosts``, ``versions`` and ``packages``. The playbook ``history`` shows the hosts, where a run
    has stopped, and its error.
  - >-
    ``rolling_maintenance`` has fewer tasks, and so prints a third less. If a step or a built-in restart or upgrade
    fails, only the run's last error has the cause.
bugfixes:
  - >-
    ``history`` - with a ``master_name``, also from the inventory, it hid the lines of whole runs, and with them the
    maintenances that had failed.
  - The history and the report take the operator from ``LOGNAME`` if ``USER`` is not set, as under cron.
  - >-
    ``status``, ``precheck`` and ``postcheck`` - if no Sentinel answers, the headline of the error is the cause, and not
    that a ``failed_when`` expression was true.
  - A printed command no longer refers to ``hostvars`` for a password that is in ``group_vars/all``.
