---
bugfixes:
  - >-
    examples - ``password.yml`` now always refuses if Sentinel logs in to the nodes with its own ACL user. It could miss that
    user and lock Sentinel out. If you have copied the example project, update your copy before you next change the password.
