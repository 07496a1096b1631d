# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
minor_changes:
  - AWX - the workflow ``Sentinel switchover`` moves a master after an approval, with a survey of eight questions.
  - AWX - ``setup.yml`` can grant their roles to a team of operators and a team of approvers.
  - AWX - a job gives its failback as survey answers, and names the artifact that has its report.
  - AWX - a missing master name or a wrong password names the question or the field of the credential.
  - failover role - ``failover_save_roles`` saves the roles after a killed run, so that AWX can finish a cancelled job.
bugfixes:
  - AWX - a waiting approval no longer blocks the workflow for other deployments.
  - AWX - a second run of ``setup.yml`` reports no change.
  - AWX - ``setup.yml`` explains a refusal to create credential types, and warns if there is no Galaxy credential.
  - AWX - ``setup.yml`` refuses an unknown organization, inventory or credential before it changes anything.
  - AWX - if the project update fails, ``setup.yml`` puts the earlier repository and branch back, so that jobs still start.
  - AWX - a refused recovery warns before it names answers that can give up writes.
  - precheck - after an interrupted run has left no master, the replicas' idle links no longer block the run that repairs it.
  - failover role - a dry run that would save the roles no longer says that there was nothing to do.
  - move_back - the failback command names a master that has moved within one host.
  - failover - a run that only saves the roles no longer says that it has repaired something.
