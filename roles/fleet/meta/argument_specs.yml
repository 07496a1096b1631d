# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Run a role on many deployments in one play, with a combined report
    version_added: 1.0.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Checks, switches over or drains many deployments, and writes one report. Each host of the play represents one
        deployment and holds its variables, such as C(redis_ha_sentinels). Nothing runs on those hosts themselves.
      - Deployments run in parallel, up to Ansible's C(forks). If one fails, the others in its batch still finish. The
        role then fails the hosts whose deployment failed.
      - Sets C(fleet_result) to the result of each host's deployment. It has the keys C(deployment), C(role), C(failure)
        (a message), C(report) (a path), and C(masters), a list with each master's C(name), C(outcome), C(old_master),
        C(new_master), C(write_gap_ms), C(lossless), C(msg) and C(remedy).
    options:
      fleet_role:
        description:
          - The role to run for each deployment, P(redis_ha.sentinel.failover#role), P(redis_ha.sentinel.drain#role) or P(redis_ha.sentinel.precheck#role).
            Its variables apply.
        type: str
        choices: [failover, drain, precheck]
        default: precheck
      fleet_report:
        description:
          - Whether to write a combined report. The variables of P(redis_ha.sentinel.report#role) set its location.
        type: bool
        default: true
      fleet_set_stats:
        description:
          - Whether to export each deployment's result with M(ansible.builtin.set_stats). In check mode nothing is
            exported.
          - The name is C(redis_ha_fleet_of_) followed by the host name. The playbook C(redis_ha.sentinel.fleet_report)
            uses these to combine sliced AWX jobs.
        type: bool
        default: true
