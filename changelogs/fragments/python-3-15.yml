minor_changes:
  - The controller may run Python 3.15, with ansible-core 2.22. ``make demo`` and ``make test`` now need Python 3.15.
