# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# With a quorum of 2, two Sentinels that come back at once could agree that the master is down before they have asked it again.
quorum: 3
states:
  - name: the majority of the hosts is lost
    broken:
      lost-2: "{{ all_dropped }}"
      lost-3: "{{ all_dropped }}"
    noticed:
      lost-1: "{{ sees_down | format(4) }}"
    said: >-
      mymaster is not ready for a switchover: 3 of N checks failed.
      FAILED sentinels_reachable: 1 of the 3 known Sentinels answer, 3 are required; Sentinels {{ sentinels[1:] | join(', ') }}: the connection timed out
      What to do: Start each, or check its bind and firewall. {{ remedies.forget }}
      FAILED quorum: {{ no_quorum | format(sentinels[0]) }}
      What to do: {{ remedies.no_quorum }}
      FAILED fit_replicas: 0 of 2 replicas are eligible, 1 is required
      ({{ nodes[1] }}, {{ nodes[2] }}: Sentinel {{ sentinels[0] }} sees it down (s_down,slave); it does not answer (the connection timed out))
      What to do: {{ remedies.dead }}
  - name: the controller does not reach a replica, the Sentinels do
    broken:
      lost-3: "{{ dropped | format(peer=controller_address, only='-p tcp -m multiport --ports 6379') }}"
    min_fit_replicas: 2
    said: >-
      mymaster is not ready for a switchover: 1 of 2 replicas is eligible, 2 are required
      ({{ nodes[2] }}: it cannot be reached from here (the connection timed out), but another server reaches it) (check fit_replicas).
      {{ remedies.heard }}
  - name: the controller reaches no Sentinel
    broken:
      lost-1: &no_sentinel "{{ dropped | format(peer=controller_address, only='-p tcp -m multiport --ports 26379') }}"
      lost-2: *no_sentinel
      lost-3: *no_sentinel
    said: >-
      Sentinels {{ sentinels | join(', ') }}: the connection timed out. {{ remedies.unreachable }}
