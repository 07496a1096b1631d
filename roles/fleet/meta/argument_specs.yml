# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Act on many deployments in one play, with one report on all of them
    version_added: 0.1.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Each host of the play stands for a deployment of its own, and has the variables of it, C(redis_ha_sentinels) for one. Nothing is done on the hosts
        themselves.
      - Runs one role for each, in parallel as far as Ansible's forks go. One that fails does not stop the others. At the end there is one report on all of
        them, and those fail that have failed.
      - Leaves what became of a deployment in the variable C(fleet_result) of its host, and exports it with M(ansible.builtin.set_stats) as
        C(redis_ha_fleet_of_) and the name of the host, so that jobs that AWX has sliced can be put together by C(redis_ha.sentinel.fleet_report).
    options:
      fleet_role:
        description:
          - The role to run for each deployment, P(redis_ha.sentinel.failover#role), P(redis_ha.sentinel.drain#role) or P(redis_ha.sentinel.precheck#role).
            Its variables count.
        type: str
        choices: [failover, drain, precheck]
        default: precheck
      fleet_report:
        description:
          - Whether to write one report on all of them, as P(redis_ha.sentinel.report#role) writes that on one, whose variables say where.
        type: bool
        default: true
      fleet_set_stats:
        description:
          - Whether to export what became of each with M(ansible.builtin.set_stats). In check mode nothing is exported.
        type: bool
        default: true
