---
bugfixes:
  - >-
    rolling - a resumed run repeats a finished host if you have corrected a file whose name has a variable, such as
    ``src: "{{ item }}"``, or a role that another role includes or depends on. That host used to keep the wrong file.
  - >-
    rolling - a run that finds no host due keeps the state file, so ``move_back`` still undoes the last maintenance.
  - >-
    rolling - ``upgrade`` names a hold of apt and the command that lifts it. It no longer calls a host up to date if
    ``exclude`` or a pin may hide an update.
  - >-
    rolling - the plan of a ``reboot`` warns of a container with ``unless-stopped``, which Podman before 5.8 does not start
    at boot.
minor_changes:
  - >-
    rolling - a run that finds no host due names any stopped server in its summary and report, and in the key
    ``down_servers`` of its result and history.
  - >-
    rolling - after a ``reboot``, the run starts the servers whose unit or container does not start at boot.
breaking_changes:
  - >-
    rolling - ``upgrade`` is refused if dnf has a newer version of the servers' packages that it cannot install. With
    ``best=False``, such a host used to count as up to date. Enable the repository with the missing dependency, or
    ``exclude`` that version.
