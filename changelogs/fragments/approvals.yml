# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
bugfixes:
  - roles - every plan binds its run, after ``confirm`` and after a dry run in an AWX workflow. A run that would do something else is refused.
  - failover role - a successful move clears the artifact ``expected_master``, so that a failback node can follow it in a workflow.
  - recover role - examines the named ``nodes`` also if the Sentinels see no fault.
minor_changes:
  - recover role - takes ``keep_diverged`` and ``recover_plan_only``, holds nodes before it asks for ``confirm``, and shows a planned loss in the headline.
  - AWX - ``setup.yml`` creates the workflow ``Sentinel recovery``, and lets a launch set the limit.
