# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - >-
    examples - ``password.yml`` now always refuses if Sentinel logs in to the nodes with its own ACL user. It could miss that
    user and lock Sentinel out. If you have copied the example project, update your copy before you next change the password.
  - >-
    rolling role - a resumed run no longer repeats the refusal of an earlier run, a stopped run no longer says that masters
    were moved when none was, and the output no longer shows a raw template in place of a host's address.
  - >-
    examples - ``configure.yml --diff`` compares with the live ``redis.conf`` and shows the changes to Sentinel. The play
    writes the append-only file before the restart that turns it on, warns about a new ``dir``, and reports a typo with the
    server's own error. The sample settings are commented out.
  - examples - ``patch.yml`` reboots after a kernel upgrade even if ``unattended-upgrades`` is not installed.
  - examples - ``certificate.yml`` accepts a server-only certificate if the servers have ``tls-auth-clients no``.
minor_changes:
  - examples - ``redis_flavor`` selects Redis or Valkey, and ``redis_os_family`` selects Debian or RHEL. RHEL is untested.
  - >-
    rolling role - the new variable ``rolling_resume_with_new_hosts`` resumes an unfinished maintenance with a changed
    ``rolling_hosts``.
