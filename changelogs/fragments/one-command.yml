# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - failover - a task without a guard that runs on several hosts of one deployment moves its master once.
  - failover, drain - a module that sees its controller gone does not begin the write pause.
  - modules - they run under Mitogen, and with an interpreter that clears the environment. An unsupported option names the module of the task.
