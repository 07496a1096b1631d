---
security_fixes:
  - >-
    rolling - a failed start no longer shows a password that systemd repeats from a bad line of a unit, as it does for
    one with a ``%``. If a run has shown such a line, change that password, and delete the run's reports.
