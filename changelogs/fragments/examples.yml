---
bugfixes:
  - >-
    examples - ``password.yml`` now always refuses if Sentinel logs in to the nodes with its own ACL user. It could miss that
    user and lock Sentinel out. If you have copied the example project, update your copy before you next change the password.
  - >-
    rolling role - a resumed run no longer repeats the refusal of an earlier run, a stopped run no longer says that masters
    were moved when none was, and the output no longer shows a raw template in place of a host's address.
minor_changes:
  - >-
    rolling role - the new variable ``rolling_resume_with_new_hosts`` resumes an unfinished maintenance with a changed
    ``rolling_hosts``.
