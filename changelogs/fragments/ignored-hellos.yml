# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
---
bugfixes:
  - recover - if the Sentinels ignore the announcement of the new master, the remedy now says how to finish with
    documented commands, and keep their settings. It used to advise a rerun, which could not help.
