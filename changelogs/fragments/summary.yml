---
release_summary: >-
  A run compares each node with its redis.conf, and so tells a pending edit from an unsaved value. ``restart_if_needed``
  restarts only the hosts that need it, ``postcheck`` is a playbook, and plays take less time. A rolling restart that
  harmfully drops an unsaved value now stops. ``docs/guides/upgrade.md`` has what most users must know.
