---
security_fixes:
  - >-
    rolling - a failed start no longer shows a password that systemd repeats from a bad line of a unit, as it does for
    one with a ``%``. If a run has shown such a line, change that password, and delete the run's reports.
breaking_changes:
  - >-
    rolling, drill - the look at a host needs Python 3.6 or later there. With ansible-core 2.16, a host with only
    Python 2.7 worked too. Install Python 3 on such a host, and name it in ``ansible_python_interpreter``.
