---
security_fixes:
  - >-
    rolling - a failed start no longer shows a password that systemd repeats from a bad line of a unit, as it does for
    one with a ``%``. If a run has shown such a line, change that password, and delete the run's reports.
  - >-
    rolling - a failed start no longer shows a password that an engine has taken for the name of an image, or the part
    after a ``$`` that Compose has taken for a variable.
breaking_changes:
  - >-
    rolling, drill - the look at a host needs Python 3.6 or later there. With ansible-core 2.16, a host with only
    Python 2.7 worked too. Install Python 3 on such a host, and name it in ``ansible_python_interpreter``.
  - >-
    rolling - ``restart`` refuses a container whose unit might delete or replace it and cannot be restarted instead,
    as with a supervisor. Name a task file of your own in ``rolling_maintenance_tasks``.
bugfixes:
  - >-
    rolling - ``restart`` no longer gets a container deleted whose unit runs it through a script or with
    ``docker compose up``, and no longer leaves a unit inactive that has adopted a Podman container. It restarts that
    unit. If a unit may act on the container but cannot be restarted safely, as with a supervisor, the plan refuses.
  - rolling - a new image in a drop-in of a Quadlet takes effect, and a Quadlet that systemd cannot load is not stopped.
  - rolling - an unrelated container in a restart loop no longer gets the plan refused, and an engine that does not answer is named.
  - >-
    rolling - the run waits for a container that is created again later. It stops early, and says why, if a container
    returns at another address, or after three starts that did not last.
  - wait_for_servers - it gives up on a node that has started three times without becoming ready. Each load counted as progress.
  - >-
    rolling - the plan of a ``reboot`` names the other Redis servers of a host, a node that was started in an SSH session,
    and a Podman container that nothing starts. It no longer warns of a Quadlet with ``WantedBy=default.target``.
  - >-
    rolling - a failed start shows the headline of a crash, and the cause in Valkey's other log formats, in another time
    zone, beside bytes that are no UTF-8, and in a ``logfile`` that an included file sets.
  - rolling - a host is found at the address to which ``address_map`` leads, unless that is loopback or shared.
