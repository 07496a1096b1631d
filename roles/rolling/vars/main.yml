# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The options as the first task has read them.
__rolling_options: "{{ __rolling_guard.options }}"
# The window is that of the whole run, which was read on localhost when it began.
__rolling_of_the_run: "{{ hostvars['localhost'].__rolling_guard.options | default(__rolling_options) }}"

# What earlier runs and this one have done so far. Only this file counts, whichever run has written it.
__rolling_state: "{{ query('ansible.builtin.file', __rolling_path, errors='ignore') | first | default(__rolling_no_state) }}"
__rolling_no_state: "{{ 'unreadable' if __rolling_path is ansible.builtin.exists else '' }}"
# A relative path begins in the folder where Ansible was started. A task on the controller would begin in the folder of the playbook.
__rolling_path: "{{ __rolling_options.state_file | ansible.builtin.expanduser | ansible.builtin.realpath }}"
__rolling_now: "{{ now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') }}"

# The files of the hooks. Those of the role always exist, so nobody has to look for them.
__rolling_files: >-
  {{ [__rolling_options.maintenance_tasks, __rolling_options.before_tasks, __rolling_options.after_tasks, __rolling_options.failure_tasks]
     | select | map('redis_ha.sentinel.rolling_file') | select('ansible.builtin.abs') }}

# All that was asked for and seen before the first host. The filter decides what follows from it.
__rolling_asked:
  maintenance: "{{ __rolling_options.maintenance_tasks }}"
  missing: "{{ __rolling_files | reject('ansible.builtin.file') | list }}"
  wanted: "{{ __rolling_options.hosts }}"
  hosts: "{{ hostvars | redis_ha.sentinel.host_addresses }}"
  groups: "{{ groups }}"
  serial: "{{ __rolling_options.serial }}"
  give_back: "{{ __rolling_options.give_back }}"
  min_replicas: "{{ __rolling_options.min_replicas }}"
  waivers: "{{ __rolling_options.waivers }}"
  state: "{{ __rolling_state }}"
  now: "{{ __rolling_now }}"
  not_after: "{{ __rolling_options.not_after }}"
  cordon: "{{ __rolling_options.cordon }}"
  resume: "{{ __rolling_options.resume }}"
  has_state_file: "{{ __rolling_path is ansible.builtin.exists }}"
  masters: "{{ __rolling_topology.masters }}"
  health: "{{ __rolling_health.results }}"

# The same for the hosts that are away now.
__rolling_seen:
  batch: "{{ __rolling_batch }}"
  lost: "{{ __rolling_batch | difference(ansible_play_batch) }}"
  hosts: "{{ hostvars | redis_ha.sentinel.host_addresses }}"
  min_replicas: "{{ __rolling_options.min_replicas }}"
  min_sentinels: "{{ __rolling_options.min_sentinels }}"
  waivers: "{{ __rolling_options.waivers }}"
  state: "{{ __rolling_state }}"
  now: "{{ __rolling_now }}"
  began_at: "{{ __rolling_began_at }}"
  not_after: "{{ __rolling_of_the_run.not_after }}"
  look: "{{ __rolling_topology }}"
  cordon: "{{ __rolling_cordon }}"
  uncordon: "{{ __rolling_uncordon }}"
  drain: "{{ __rolling_drain }}"
  wait: "{{ __rolling_wait }}"
  health: "{{ __rolling_health }}"
  hurt: "{{ dict(__rolling_batch | zip(__rolling_batch | map('extract', hostvars, '__rolling_task_failures'))) }}"
__rolling_flow: "{{ __rolling_seen | redis_ha.sentinel.rolling_course }}"

# What the tasks of the role window need.
__rolling_window:
  role: rolling
  deployment: ""
  history_file: "{{ __rolling_of_the_run.history_file }}"
  report: "{{ __rolling_of_the_run.report }}"
  report_instead: "{{ __rolling_guard.report }}"
  check_mode: "{{ __rolling_guard.check_mode }}"
  sentinels: "{{ redis_ha_sentinels | default([]) }}"
  waivers: "{{ __rolling_options.waivers }}"
  rewrite_config: "{{ __rolling_options.rewrite_config }}"
  recorded: "{{ __rolling_record.moves | default([]) }}"
  recorded_results: "{{ __rolling_given_back | default([]) }}"
  visits: "{{ __rolling_record.visits | default([]) }}"
  hosts: "{{ __rolling_record.hosts | default([]) }}"
  done: "{{ __rolling_record.done | default([]) }}"
  failure: "{{ __rolling_why }}"
