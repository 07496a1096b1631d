# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Start one master, two replicas and three Sentinels
  hosts: redis
  gather_facts: false
  any_errors_fatal: true
  vars:
    master_address: "{{ hostvars['redis-1'].ansible_host }}"
    shell_in_container: docker exec --interactive --user redis {{ container }} sh -ec
  tasks:
    - name: Start Redis
      ansible.builtin.command:
        cmd: "{{ shell_in_container }} 'cat >/etc/redis/redis.conf; redis-server /etc/redis/redis.conf'"
        stdin: |
          daemonize yes
          dir /var/lib/redis
          logfile /var/log/redis/redis.log
          protected-mode no
          appendonly yes
          repl-diskless-sync-delay 0
          {% if inventory_hostname != 'redis-1' %}
          replicaof {{ master_address }} 6379
          {% endif %}
      changed_when: true

    - name: Wait until both replicas are in sync
      ansible.builtin.command: "{{ redis_cli }} INFO replication"
      register: replication
      until: replication.stdout.count('state=online') == 2
      retries: 60
      delay: 1
      changed_when: false
      when: inventory_hostname == 'redis-1'

    - name: Start Sentinel
      ansible.builtin.command:
        cmd: "{{ shell_in_container }} 'cat >/etc/redis/sentinel.conf; redis-server /etc/redis/sentinel.conf --sentinel'"
        stdin: |
          daemonize yes
          dir /tmp
          logfile /var/log/redis/sentinel.log
          protected-mode no
          sentinel monitor {{ redis_ha_master_name }} {{ master_address }} 6379 2
      changed_when: true

    - name: Write a key that has to survive the switchover
      ansible.builtin.command: "{{ redis_cli }} -e SET written before-the-switchover"
      changed_when: true
      when: inventory_hostname == 'redis-1'

    # A Sentinel that gets no processor time for two seconds stops acting for 30. That happens on busy test machines.
    - name: Keep Sentinel out of TILT mode
      ansible.builtin.command: "{{ redis_cli }} -e -p 26379 SENTINEL DEBUG tilt-trigger 30000"
      register: tilt
      until: tilt is succeeded
      retries: 60
      delay: 1
      changed_when: true

    - name: Wait until each Sentinel knows the replicas and the other Sentinels
      ansible.builtin.command: "{{ redis_cli }} -p 26379 INFO sentinel"
      register: sentinel
      until: "'slaves=2,sentinels=3' in sentinel.stdout and 'sentinel_tilt:0' in sentinel.stdout"
      retries: 60
      delay: 1
      changed_when: false
