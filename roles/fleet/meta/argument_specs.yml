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
      - Each host of the play represents one deployment and holds its variables, such as C(redis_ha_sentinels). Nothing runs on the hosts themselves.
      - Runs one role for each deployment, in parallel up to Ansible's forks. A failure does not stop the others. At the end it writes a combined report, and
        fails the hosts whose deployment failed.
      - Stores each deployment's result in its host variable C(fleet_result), and exports it with M(ansible.builtin.set_stats) as C(redis_ha_fleet_of_) plus
        the host name, so that C(redis_ha.sentinel.fleet_report) can combine sliced AWX jobs.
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
          - Whether to export each deployment's result with M(ansible.builtin.set_stats). In check mode nothing is exported.
        type: bool
        default: true
