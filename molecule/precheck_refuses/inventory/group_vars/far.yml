# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
states:
  - name: the host of a replica and a Sentinel is lost
    broken:
      far-3: "{{ all_dropped }}"
    noticed:
      far-1: "{{ sees_down | format(2) }}"
      far-2: "{{ sees_down | format(2) }}"
    min_fit_replicas: 2
    said: >-
      mymaster is not ready for a switchover: 2 of N checks failed.
      FAILED sentinels_reachable: 2 of the 3 known Sentinels answer, 3 are required; Sentinel {{ sentinels[2] }}: the connection timed out
      What to do: Start it, or check its bind and firewall. {{ remedies.accept_two }} {{ remedies.forget }}
      FAILED fit_replicas: 1 of 2 replicas is eligible, 2 are required ({{ nodes[2] }}: Sentinel {{ sentinels[0] }} sees it down (s_down,slave);
      it does not answer (the connection timed out))
      What to do: {{ remedies.dead }}
  - name: a host is cut off from the others
    broken:
      far-3: >-
        {{ dropped | format(peer=hostvars['far-1'].address, only='') }} {{ dropped | format(peer=hostvars['far-2'].address, only='') }}
    noticed:
      far-1: "{{ sees_down | format(2) }}"
      far-2: "{{ sees_down | format(2) }}"
      far-3: "{{ sees_down | format(4) }}"
    said: >-
      mymaster is not ready for a switchover: 7 of N checks failed.
      FAILED master_seen: Sentinel {{ sentinels[2] }} sees the master {{ nodes[0] }} as s_down
      What to do: {{ remedies.master_seen }}
      FAILED quorum: {{ no_quorum | format(sentinels[2]) }} (it sees the master down, but others do not)
      What to do: Sentinel {{ sentinels[2] }} may be unable to reach the master or log in to it,
      and Sentinels discover each other through the master.
      Check this Sentinel's auth-user and auth-pass (SENTINEL SET mymaster auth-pass PASSWORD), then its network.
      FAILED known_sentinels: Sentinel {{ sentinels[0] }} does not reach Sentinel {{ sentinels[2] }} (s_down), although this run can reach both
      What to do: {{ remedies.known_sentinels }}
      FAILED known_sentinels: Sentinel {{ sentinels[1] }} does not reach Sentinel {{ sentinels[2] }} (s_down), although this run can reach both
      What to do: as above.
      FAILED known_sentinels: Sentinel {{ sentinels[2] }} does not reach Sentinel {{ sentinels[0] }} (s_down), although this run can reach both
      What to do: as above.
      FAILED known_sentinels: Sentinel {{ sentinels[2] }} does not reach Sentinel {{ sentinels[1] }} (s_down), although this run can reach both
      What to do: as above.
      FAILED fit_replicas: 0 of 2 replicas are eligible, 1 is required
      ({{ nodes[1] }}: Sentinel {{ sentinels[2] }} sees it down (s_down,slave);
      {{ nodes[2] }}: Sentinel {{ sentinels[0] }} sees it down (s_down,slave))
      What to do: {{ remedies.target_down }}
  - name: the way from the master is slow
    broken:
      far-1: >-
        tc qdisc add dev eth0 root tbf rate 8mbit burst 64k latency 200ms;
        head -c 40000000 /dev/urandom | redis-cli -x SET big
    fixed:
      far-1: tc qdisc del dev eth0 root; redis-cli DEL big
    # The answers of the Sentinel on this host have to wait in the same queue.
    connect_timeout: 20
    max_lag_bytes: 100000
    said: >-
      mymaster is not ready for a switchover: 0 of 2 replicas are eligible, 1 is required
      ({{ nodes[1] }}, {{ nodes[2] }}: each is N bytes behind the master, 100000 are allowed) (check fit_replicas).
      Wait until it has caught up, or raise max_lag_bytes.
      If it makes no progress, look for a slow command, or a CLIENT PAUSE (CLIENT UNPAUSE ends it).
