# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
all:
  vars:
    scenario_number: 1
    # The reason that a result gives if this machine was too slow for the module to promote in time. Then Sentinel promotes, in its own time.
    host_too_slow: >-
      ^the promotion was left to Sentinel: (this host was not ready|each poll of all|.* (not report its epoch|(not confirm|accepted) the announcement))
    # How long writes may have stood still, in seconds. `load_moves` has the results of the moves in question.
    longest_gap_s: "{{ 0.5 if load_moves | map(attribute='promotion') | unique == ['program'] else 4 }}"
    read_the_state: |
      sh -s -- {{ node_port }} {{ sentinel_port }} {{ master_name }} <<'END'
      {{ lookup('ansible.builtin.file', lookup('ansible.builtin.env', 'LAB_ROOT') ~ '/molecule/failover/files/state.sh') }}
      END
failover:
  hosts:
    failover-1:
    failover-2:
    failover-3:
