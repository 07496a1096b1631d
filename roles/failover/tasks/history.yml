# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Write the history
  block:
    # tee appends in one write, so that two runs side by side do not lose each other's line.
    - name: Add a line to the history
      ansible.builtin.command:
        argv: [tee, -a, "{{ failover_history_file | ansible.builtin.expanduser | ansible.builtin.realpath }}"]
        # Without the filter string, ansible-core up to 2.18 may turn the text into a dictionary.
        stdin: "{{ failover_result | redis_ha.sentinel.history_addition(failover_master_name, failover_history_file, __failover_run) | string }}"
      delegate_to: localhost
      become: false
      changed_when: false
      vars:
        # The inventory may set these for all hosts. The file is for the user who has started Ansible, and another host may have Python elsewhere.
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        # It is one expression, so that a number stays one with every ansible-core.
        __failover_run: >-
          {{ {'report_files': report_files,
              'by': awx_user_name | default(tower_user_name | default(lookup('ansible.builtin.env', 'USER'))),
              'job': awx_job_id | default(tower_job_id | default(none)),
              'now': now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ')} }}
  rescue:
    - name: Note that the history lacks this run
      ansible.builtin.set_fact:
        __failover_unwritten: "{{ [__failover_unwritten, __failover_no_history] | select | join('\n') }}"
      vars:
        __failover_no_history: "{{ __failover_came }}. The history has no line on it: {{ __failover_said }}"
        __failover_said: "{{ ansible_failed_result.stderr | default(ansible_failed_result.msg, true) }}"
