# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Begin to write to every master
  hosts: masters
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

- name: Look who is there before
  hosts: rolling
  tasks:
    - name: Ask redis-cli for everything
      ansible.builtin.import_tasks: ../shared/tasks/fleet_seen.yml

    - name: Keep it
      ansible.builtin.set_fact:
        run_ids_before: "{{ seen_run_ids }}"

    - name: Let a server of the last host not come back from its restart
      ansible.builtin.raw: echo program=/nowhere >>/etc/default/redis-user
      changed_when: true
      when: inventory_hostname == 'rolling-3'

- name: Restart every server of each host
  hosts: rolling[0]
  tasks:
    - name: Write the source of the inventory
      ansible.builtin.import_tasks: ../shared/tasks/inventory_source.yml

    - name: Run it
      ansible.builtin.import_tasks: tasks/roll.yml
      vars:
        purpose: restart
        asked: {rolling_maintenance_tasks: restart}
        expected_rc: 2

    - name: It has stopped there, and says so
      ansible.builtin.assert:
        that:
          - rolled.done == [hostvars['rolling-2'].address]
          - told is search('Stopped at ' ~ hostvars['rolling-3'].address ~ ', during the maintenance itself')
        fail_msg: "{{ told }}"
        quiet: true
      vars:
        told: "{{ operated.stderr | regex_replace('\\s+', ' ') }}"

- name: Fix it
  hosts: rolling
  tasks:
    - name: Let the server start
      ansible.builtin.raw: sed -i '/nowhere/d' /etc/default/redis-user && /etc/init.d/redis-user start
      changed_when: true
      when: inventory_hostname == 'rolling-3'

    - name: Wait until it is back
      ansible.builtin.import_tasks: ../shared/tasks/fleet_ready.yml

    - name: Ask redis-cli for everything
      ansible.builtin.import_tasks: ../shared/tasks/fleet_seen.yml

    - name: Every server of the first two hosts was restarted, and the third was left alone
      ansible.builtin.assert:
        that:
          - inventory_hostname == 'rolling-1' or seen_run_ids.values() | intersect(run_ids_before.values()) == []
          - inventory_hostname != 'rolling-1' or seen_run_ids == run_ids_before
        fail_msg: "{{ [run_ids_before, seen_run_ids] | to_json }}"
        quiet: true

- name: Upgrade every server of each host
  hosts: rolling[0]
  tasks:
    # A new version can read the data of an old one, but not the other way round. So no master moves to a new version before both replicas have it.
    - name: Gather the masters on one host
      ansible.builtin.import_tasks: ../shared/tasks/ansible.yml
      vars:
        playbook: redis_ha.sentinel.drain
        extra:
          sentinels: "{{ sentinels[:1] }}"
          drain_hosts: "{{ ['rolling-2', 'rolling-3'] | map('extract', hostvars, 'address') }}"

    - name: Run it
      ansible.builtin.import_tasks: tasks/roll.yml
      vars:
        purpose: upgrade
        asked:
          rolling_maintenance_tasks: "{{ lookup('ansible.builtin.env', 'LAB_ROOT') }}/molecule/rolling_maintenance/tasks/upgrade.yml"
          services: "{{ services }}"
          upgrades: "{{ dict(deployment_hosts | map('extract', hostvars, 'address') | zip(deployment_hosts | map('extract', hostvars, 'upgrade'))) }}"

    - name: Every host is done, that with the masters last
      ansible.builtin.assert:
        that: rolled.done == ['rolling-2', 'rolling-3', 'rolling-1'] | map('extract', hostvars, 'address')
        fail_msg: "{{ operated.stdout }}"
        quiet: true

- name: See what became of it
  hosts: rolling
  tasks:
    - name: Ask redis-cli for everything
      ansible.builtin.import_tasks: ../shared/tasks/fleet_seen.yml

- name: End the writing
  hosts: masters
  tasks:
    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: rolling_maintenance {{ master_name }}
        load_master: "{{ hostvars['rolling-1'].seen_masters[master_name] }}"
        # Writes stand still once for each move: 1.4 s at most where Sentinel promotes, and longer if other hosts start their servers meanwhile.
        load_longest_gap_s: 4
