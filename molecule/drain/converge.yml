# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Begin to write to every master
  hosts: masters
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

- name: Use the inventory of the plugin
  hosts: drain[0]
  tasks:
    - name: Write its source
      ansible.builtin.import_tasks: ../shared/tasks/inventory_source.yml

    - name: It shows who is where
      ansible.builtin.import_tasks: ../shared/tasks/by_inventory.yml

- name: Empty a host that carries two masters
  hosts: drain[0]
  vars:
    drain_hosts: ["{{ address }}"]
  tasks:
    - name: Drain it
      ansible.builtin.include_role:
        name: redis_ha.sentinel.drain

    - name: Drain it again
      redis_ha.sentinel.drain:
        sentinels: "{{ sentinels }}"
        hosts: "{{ drain_hosts }}"
      delegate_to: localhost
      register: again
      vars:
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Its masters are spread over the others, and the second time nothing moves
      ansible.builtin.assert:
        that:
          - drain_result.counts == dict(switched=2, unchanged=2)
          - moved | map(attribute='name') | sort == ['cart', 'jobs']
          - moved | map(attribute='lossless') | unique == [true]
          - moved | map(attribute='old_master') | map('split', ':') | map('first') | unique == [address]
          - moved | map(attribute='new_master') | map('split', ':') | map('first') | sort == others | sort
          - again.counts == dict(unchanged=4)
          - again is not changed
        fail_msg: "{{ [drain_result, again] | to_nice_json }}"
        quiet: true
      vars:
        moved: "{{ drain_result.masters | selectattr('outcome', 'equalto', 'switched') }}"
        others: "{{ ['drain-2', 'drain-3'] | map('extract', hostvars, 'address') }}"

    - name: Drain all hosts at once, and expect that it fails
      block:
        - name: Drain them
          ansible.builtin.include_role:
            name: redis_ha.sentinel.drain
          vars:
            drain_hosts: "{{ deployment_hosts | map('extract', hostvars, 'address') }}"

        - name: It should have failed
          ansible.builtin.fail:
            msg: "{{ drain_result }}"
          when: true
      rescue:
        - name: It is refused for each master, and nothing is touched
          ansible.builtin.assert:
            that:
              - drain_plan.masters | map(attribute='outcome') | unique == ['refused']
              - drain_plan.masters | map(attribute='error') == ['avoid_leaves_nobody'] * 4
              - not drain_plan.changed
              - not drain_result.changed | default(false)
            fail_msg: "{{ [ansible_failed_result.msg, drain_plan, drain_result] | to_nice_json }}"
            quiet: true

    - name: The inventory shows who is where now
      ansible.builtin.import_tasks: ../shared/tasks/by_inventory.yml

- name: Let a Sentinel die as soon as it sees that the first of two masters has left a host
  hosts: drain[0]
  tasks:
    - name: See to it
      ansible.builtin.raw: |
        still() { redis-cli -p {{ sentinel_port }} INFO sentinel | grep -c 'address={{ hostvars["drain-2"].address }}:'; }
        [ "$(still)" = 2 ]
        (
          while [ "$(still)" = 2 ]; do sleep 0.02; done
          kill -9 "$(cat /run/redis/sentinel.pid)"
          touch /tmp/killed
        ) </dev/null >/dev/null 2>&1 &
      changed_when: true

    - name: Empty the host meanwhile
      block:
        - name: Drain it
          ansible.builtin.include_role:
            name: redis_ha.sentinel.drain
          vars:
            drain_hosts: ["{{ hostvars['drain-2'].address }}"]
            drain_max_parallel: 1
      rescue:
        - name: Not all of them need have left
          ansible.builtin.debug:
            msg: "{{ ansible_failed_result.msg }}"

    - name: Keep what was said of each master
      ansible.builtin.set_fact:
        said: "{{ drain_result.masters }}"

    - name: See who is master, by redis-cli, and start the Sentinel again
      ansible.builtin.raw: |
        set -eu
        test -e /tmp/killed
        {% for row in said %}
        for host in {{ deployment_hosts | map('extract', hostvars, 'address') | join(' ') }}; do
          address=$host:{{ hostvars[row.name].node_port }}
          role=$(redis-cli -h $host -p ${address#*:} ROLE | head -n 1)
          [ "$role" != master ] || echo {{ row.name }} $address
        done
        {% endfor %}
        rm /run/redis/sentinel.pid
        /etc/init.d/redis-sentinel start
      register: found
      changed_when: true

    - name: What was said of each master is true, and no two masters of one name are there
      ansible.builtin.assert:
        that:
          - found.stdout_lines | select('match', item.name ~ ' ') == [item.name ~ ' ' ~ item[is_moved | ternary('new_master', 'old_master')]]
          - is_moved or item.outcome in ['refused', 'aborted', 'not_begun', 'unchanged']
          # If the leading Sentinel dies, another replica may have been promoted, too. Then nobody can show that nothing was written there.
          - not is_moved or item.lossless or item.lossless_reason is search(of_a_second_master)
        fail_msg: "{{ [found.stdout_lines, said] | to_nice_json }}"
        quiet: true
      loop: "{{ said }}"
      loop_control:
        label: "{{ item.name }}: {{ item.outcome }}"
      vars:
        is_moved: "{{ item.outcome in ['switched', 'incomplete'] }}"

    - name: The first of them was moved
      ansible.builtin.assert:
        that: said | selectattr('outcome', 'in', ['switched', 'incomplete']) | length > 0
        quiet: true

- name: Wait until the Sentinels have met again
  hosts: drain
  tasks:
    - name: Wait for it
      ansible.builtin.import_tasks: ../shared/tasks/fleet_ready.yml

- name: Move what is left
  hosts: drain[0]
  tasks:
    - name: Drain the host once more
      ansible.builtin.include_role:
        name: redis_ha.sentinel.drain
      vars:
        drain_hosts: ["{{ hostvars['drain-2'].address }}"]

    - name: Nobody is there any more
      ansible.builtin.assert:
        that: drain_result.masters | map(attribute='new_master') | select('match', hostvars['drain-2'].address ~ ':') == []
        fail_msg: "{{ drain_result | to_nice_json }}"
        quiet: true

- name: End the writing
  hosts: masters
  tasks:
    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: drain {{ master_name }}
        load_master: "{{ (hostvars['drain-1'].drain_result.masters | selectattr('name', 'equalto', master_name) | first).new_master }}"
        # If the leading Sentinel is killed, Sentinel itself promotes, in 1.4 s.
        load_longest_gap_s: 5

    - name: Nobody had to read everything again
      ansible.builtin.assert:
        that: recording.resynchronizations.full == 0
        fail_msg: "{{ recording | to_json }}"
        quiet: true
