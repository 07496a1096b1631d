---
minor_changes:
  - >-
    Modules on a Linux controller run in a fork of Ansible's worker instead of a new Python, so the playbooks need less
    processor time.
