# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later


---
- name: Begin to write to every master
  hosts: masters
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml
      vars:
        sentinels: "{{ (groups['worn'] + groups['fresh']) | map('extract', hostvars, 'address') | map('regex_replace', '$', ':' ~ sentinel_port) }}"

- name: Replace one host after the other
  hosts: fresh
  serial: 1
  vars:
    old_host: "{{ inventory_hostname | replace('fresh', 'worn') }}"
    is_last: "{{ inventory_hostname == 'fresh-3' }}"
    redis_ha_sentinels: ["{{ address }}:{{ sentinel_port }}"]
    replace_host_old: "{{ hostvars[old_host].address }}"
    replace_host_new: "{{ address }}"
    replace_host_stop_sentinel_tasks: "{{ playbook_dir }}/tasks/stop_sentinel.yml"
  tasks:
    - name: Start empty servers, and a Sentinel that monitors the present masters
      ansible.builtin.raw: |
        set -eu
        cd /var/lib/redis
        common='daemonize yes\nbind 0.0.0.0\nprotected-mode no\nport %s\n'
        printf "$common" {{ sentinel_port }} >sentinel.conf
        {% for name in groups['masters'] %}
        printf "$common"'dbfilename {{ name }}.rdb\nsave ""\nrepl-diskless-sync-delay 0\n' {{ hostvars[name].node_port }} >{{ name }}.conf
        valkey-server ./{{ name }}.conf
        master=$(redis-cli -h {{ replace_host_old }} -p {{ sentinel_port }} SENTINEL GET-MASTER-ADDR-BY-NAME {{ name }} | paste -sd' ')
        printf 'sentinel monitor {{ name }} %s 2\nsentinel down-after-milliseconds {{ name }} 20000\n' "$master" >>sentinel.conf
        {% endfor %}
        valkey-server ./sentinel.conf --sentinel
        timeout 60 sh -c 'until [ "$(redis-cli -p {{ sentinel_port }} INFO sentinel | grep -c slaves=2,sentinels=4)" = 4 ]; do sleep 0.3; done'
        redis-cli -p {{ sentinel_port }} SENTINEL DEBUG info-period 1000 tilt-trigger 20000
      changed_when: true

    - name: Replace the old host
      ansible.builtin.include_role:
        name: redis_ha.sentinel.replace_host

    - name: Ask where the masters are
      ansible.builtin.raw: redis-cli -p {{ sentinel_port }} INFO sentinel
      register: told
      changed_when: false

    - name: They stay on Redis until the last host
      ansible.builtin.assert:
        that:
          - places | length == 4
          - places | difference(groups['fresh' if is_last else 'worn'] | map('extract', hostvars, 'address')) == []
          - replace_host_old not in places
        fail_msg: "{{ told.stdout }}"
        quiet: true
      vars:
        places: "{{ told.stdout | regex_findall('address=([0-9.]+):') }}"

- name: End the writing
  hosts: masters
  tasks:
    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: replace_host {{ master_name }}
        load_master: "{{ hostvars['fresh-3'].told.stdout | regex_findall('name=' ~ master_name ~ ',status=ok,address=([0-9.:]+)') | first }}"
        load_longest_gap_s: 5
