# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Record the planned moves
  redis_ha.sentinel.record_moves:
    window: "{{ __drill_run | combine({'before': precheck_result}) }}"
    planned: [{old_master: "{{ precheck_result.snapshot.master }}"}]

- name: Stop the master, and watch the failover
  # The master must be started again even if a host is lost.
  ignore_unreachable: true
  block:
    - name: Create a temporary directory
      ansible.builtin.tempfile:
        state: directory
        prefix: redis_ha_drill_
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        ansible_python_interpreter: "{{ lookup('redis_ha.sentinel.delegate', 'python') }}"
      register: __drill_folder
      ignore_errors: true

    - name: Start watching the Sentinels
      redis_ha.sentinel.watch_failover:
        master_name: "{{ __drill_options.master_name }}"
        expected_master: "{{ __drill_options.expected_master }}"
        stop_timeout: "{{ __drill_options.stop_timeout }}"
        timeout: "{{ __drill_options.timeout }}"
        ready_file: "{{ __drill_folder.path }}/told"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        # Ansible evaluates this with the variables of the delegate.
        ansible_async_dir: "{{ hostvars[inventory_hostname].__drill_folder.path }}"
      async: "{{ (__drill_options.stop_timeout + __drill_options.timeout + 120) | int }}"
      poll: 0
      register: __drill_job
      ignore_errors: true
      when: __drill_folder.path is defined

    - name: Wait until the Sentinels are being watched
      ansible.builtin.wait_for:
        path: "{{ __drill_folder.path }}/told"
        # The file says "over" and never "watching" if the module failed before it could watch.
        search_regex: (watching|over)
        timeout: 60
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        ansible_python_interpreter: "{{ lookup('redis_ha.sentinel.delegate', 'python') }}"
      register: __drill_ready
      ignore_errors: true
      when: __drill_job.ansible_job_id is defined

    - name: Stop {{ __drill_options.expected_master | default('') | redis_ha.sentinel.printable }}
      ansible.builtin.command:
        cmd: "{{ lookup('redis_ha.sentinel.variable', 'drill_stop_command') }}"
      no_log: true # The command may have a password. The role shows what it has printed if it fails.
      delegate_to: "{{ __drill_flow.host }}"
      become: "{{ __drill_options.become }}"
      changed_when: true
      register: __drill_stop
      ignore_errors: true
      when: "'watching' in __drill_ready.match_groups | default([])"

    - name: Wait until Sentinel has moved the master, and every replica follows
      ansible.builtin.wait_for:
        path: "{{ __drill_folder.path }}/told"
        search_regex: over
        timeout: "{{ (__drill_options.stop_timeout + __drill_options.timeout + 30) | int }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        ansible_python_interpreter: "{{ lookup('redis_ha.sentinel.delegate', 'python') }}"
      register: __drill_over
      ignore_errors: true
      when: __drill_stop.rc | default(1) == 0
  always:
    - name: Restart {{ __drill_options.expected_master | default('') | redis_ha.sentinel.printable }}
      ansible.builtin.command:
        cmd: "{{ lookup('redis_ha.sentinel.variable', 'drill_start_command') }}"
      no_log: true # The command may have a password. The role shows what it has printed if it fails.
      delegate_to: "{{ __drill_flow.host }}"
      become: "{{ __drill_options.become }}"
      changed_when: true
      vars:
        # Ansible does not repeat a task whose host cannot be reached.
        ansible_ssh_retries: 5
      register: __drill_start
      ignore_errors: true
      until: __drill_start is succeeded
      retries: 5
      delay: 5
      when: __drill_stop is not skipped

    - name: Collect the timing of the failover
      ansible.builtin.async_status:
        jid: "{{ __drill_job.ansible_job_id }}"
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        ansible_python_interpreter: "{{ lookup('redis_ha.sentinel.delegate', 'python') }}"
        ansible_async_dir: "{{ hostvars[inventory_hostname].__drill_folder.path }}"
      register: __drill_watch
      ignore_errors: true
      until: __drill_watch is finished
      # The watch goes on while the new master waits for the old one to meet min-replicas-to-write.
      retries: "{{ (__drill_options.timeout + 30) | int }}"
      delay: 1
      when: __drill_job.ansible_job_id is defined

    - name: Remove the temporary directory
      ansible.builtin.file:
        path: "{{ __drill_folder.path }}"
        state: absent
      delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
      become: false
      vars:
        ansible_python_interpreter: "{{ lookup('redis_ha.sentinel.delegate', 'python') }}"
      register: __drill_cleanup
      ignore_errors: true
      when: __drill_folder.path is defined

- name: Fail if a step has failed, or a host was lost
  ansible.builtin.fail:
    msg: "{{ __drill_flow.step_failure }}"
  when: __drill_flow.step_failure | length > 0

- name: Wait for the replicas
  ansible.builtin.import_role:
    name: redis_ha.sentinel.postcheck
    tasks_from: wait
  vars:
    __postcheck_options: "{{ __drill_guard.postcheck }}"

- name: Run the post-check
  ansible.builtin.import_role:
    name: redis_ha.sentinel.postcheck
    tasks_from: verify
  vars:
    __postcheck_options: "{{ __drill_guard.postcheck }}"

- name: Move the master back to {{ __drill_options.expected_master | default('') | redis_ha.sentinel.printable }}
  redis_ha.sentinel.failover:
    master_name: "{{ __drill_options.master_name }}"
    target: "{{ __drill_options.expected_master }}"
    expected_master: "{{ __drill_flow.new_master }}"
  delegate_to: "{{ lookup('redis_ha.sentinel.delegate') }}"
  become: false
  vars:
    __redis_ha_move_options: "{{ __drill_guard.move }}"
    __redis_ha_failback_waivers: "{{ precheck_result.failback_waivers }}"
  register: __drill_back
  when: __drill_options.give_back
