# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
container_tmpfs: ["/etc/redis:size=128k"]
states:
  - name: the disk of a Sentinel is full
    broken:
      disk-2: head -c 200000 /dev/zero > /etc/redis/filler || true
    fixed:
      disk-2: rm /etc/redis/filler
    check_config_writable: true
    said: >-
      mymaster is not ready for a switchover: 2 of N checks failed.
      FAILED sentinel_config_writable: Sentinel {{ sentinels[1] }} did not confirm that it can save its configuration:
      ERR Failed to save config file. Check server logs.
      What to do: Check that its disk is not full, and that it may write its configuration file and directory.
      Then send it SENTINEL FLUSHCONFIG. Until it can save, a restart gives it the master address in that file, which may be outdated.
      FAILED node_config_writable: {{ nodes[1] }} did not confirm that it can save its configuration:
      ERR Rewriting config file: No space left on device
      What to do: Check that its disk is not full, and that it may write its configuration file and directory.
      Until it can save, a restart gives it the role that is in that file.
  - name: a Sentinel is behind a firewall that lets no other Sentinel through
    broken:
      disk-3: >-
        {{ dropped | format(peer=hostvars['disk-1'].address, only='-p tcp -m multiport --ports 26379') }}
        {{ dropped | format(peer=hostvars['disk-2'].address, only='-p tcp -m multiport --ports 26379') }}
    noticed:
      disk-1: "{{ sees_down | format(1) }}"
      disk-2: "{{ sees_down | format(1) }}"
      disk-3: "{{ sees_down | format(2) }}"
    said: >-
      mymaster is not ready for a switchover: 5 of N checks failed.
      FAILED quorum: {{ no_quorum | format(sentinels[2]) }}
      What to do: {{ remedies.apart }}
      FAILED known_sentinels: Sentinel {{ sentinels[0] }} does not reach Sentinel {{ sentinels[2] }} (s_down), although this run can reach both
      What to do: {{ remedies.known_sentinels }}
      FAILED known_sentinels: Sentinel {{ sentinels[1] }} does not reach Sentinel {{ sentinels[2] }} (s_down), although this run can reach both
      What to do: as above.
      FAILED known_sentinels: Sentinel {{ sentinels[2] }} does not reach Sentinel {{ sentinels[0] }} (s_down), although this run can reach both
      What to do: as above.
      FAILED known_sentinels: Sentinel {{ sentinels[2] }} does not reach Sentinel {{ sentinels[1] }} (s_down), although this run can reach both
      What to do: as above.
  - name: the way from a replica's host to the master is closed
    broken:
      disk-3: "{{ dropped | format(peer=hostvars['disk-1'].address, only='-p tcp -m multiport --ports 6379') }} redis-cli CLIENT KILL TYPE master"
    noticed:
      disk-1: "{{ sees_down | format(1) }}"
      # The replica has lost its link to the master. The Sentinel of this host learns that with its next INFO.
      disk-2: redis-cli -p 26379 SENTINEL REPLICAS mymaster | grep -q '^err$'
      disk-3: "{{ sees_down | format(1) }}"
    min_fit_replicas: 2
    said: >-
      mymaster is not ready for a switchover: 2 of N checks failed.
      FAILED master_seen: Sentinel {{ sentinels[2] }} sees the master {{ nodes[0] }} as s_down
      What to do: {{ remedies.master_seen }}
      FAILED fit_replicas: 1 of 2 replicas is eligible, 2 are required
      ({{ nodes[2] }}: Sentinel {{ sentinels[0] }} sees it down (s_down,slave); it has no link to {{ nodes[0] }})
      What to do: {{ remedies.target_down }}
      Read its log and the master's: most often masterauth or masteruser is wrong, or the connection to the master is blocked.
