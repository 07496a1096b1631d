# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__rolling_options: "{{ __rolling_guard.options }}"
# The options that apply to the whole run, such as the deadline, as they were read at its start.
__rolling_of_the_run: "{{ __rolling_options if __redis_ha_on_the_controller is defined else __rolling_start.options | default(__rolling_options) }}"

# The content of the state file, which is the only record of progress for this run and earlier ones.
__rolling_state: "{{ query('ansible.builtin.file', __rolling_path, errors='ignore') | first | default(__rolling_no_state) }}"
__rolling_no_state: "{{ 'unreadable' if __rolling_path is ansible.builtin.exists else '' }}"
# A relative path begins in the folder where Ansible was started. A task on the controller would begin in the folder of
# the playbook.
__rolling_path: "{{ __rolling_of_the_run.state_file | ansible.builtin.expanduser | ansible.builtin.realpath }}"
__rolling_now: "{{ now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') }}"
__rolling_hooks: "{{ __rolling_options | redis_ha.sentinel.task_files('rolling', ansible_search_path) }}"

# The input of the plan: the options, and the results gathered before the first host is maintained.
__rolling_asked:
  maintenance: "{{ __rolling_options.maintenance_tasks }}"
  missing: "{{ __rolling_hooks.missing.values() | select | list }}"
  sentinels: "{{ lookup('redis_ha.sentinel.connection_options').sentinels | default([]) }}"
  wanted: "{{ __rolling_options.hosts }}"
  hosts: "{{ hostvars | redis_ha.sentinel.host_addresses }}"
  shared: "{{ hostvars | redis_ha.sentinel.host_addresses(shared=true) }}"
  groups: "{{ groups }}"
  selected: "{{ __redis_ha_selection.limit | default([]) }}"
  serial: "{{ __rolling_options.serial }}"
  give_back: "{{ __rolling_options.give_back }}"
  min_replicas: "{{ __rolling_options.min_replicas }}"
  waivers: "{{ __rolling_options.waivers }}"
  state: "{{ __rolling_state }}"
  now: "{{ __rolling_now }}"
  not_after: "{{ __rolling_options.not_after }}"
  cordon: "{{ __rolling_options.cordon }}"
  resume: "{{ __rolling_options.resume }}"
  resume_with_new_hosts: "{{ __rolling_options.resume_with_new_hosts }}"
  state_path: "{{ __rolling_path }}"
  lacks_state_folder: "{{ __rolling_path | ansible.builtin.dirname is not ansible.builtin.directory }}"
  settings: "{{ __rolling_own.settings | default({}) }}"
  has_state_file: "{{ __rolling_path is ansible.builtin.exists }}"
  masters: "{{ __rolling_topology.masters | default({}) }}"
  failure: "{{ '' if 'masters' in __rolling_topology else __rolling_topology.msg }}"
  health: "{{ __rolling_health.results }}"
  answers: "{{ __rolling_answers }}"

# Up to ansible-core 2.18, a become failure on one host ends the whole loop. Its error then counts for all hosts.
__rolling_answers: "{{ __rolling_edits.results | default([{'msg': __rolling_edits.msg | default('')}] if __rolling_edits.failed | default(false) else []) }}"

# The options and results for the batch of hosts that is being maintained.
__rolling_batch:
  hosts: "{{ hostvars | redis_ha.sentinel.host_addresses | combine(__rolling_start.resolved) }}"
  shared: "{{ hostvars | redis_ha.sentinel.host_addresses(shared=true) }}"
  min_replicas: "{{ __rolling_options.min_replicas }}"
  min_sentinels: "{{ __rolling_options.min_sentinels }}"
  waivers: "{{ __rolling_options.waivers }}"
  state: "{{ __rolling_state }}"
  state_path: "{{ __rolling_path }}"
  now: "{{ __rolling_now }}"
  not_after: "{{ __rolling_of_the_run.not_after }}"
  began_s: "{{ __rolling_start.began_s }}"
  edits: "{{ __rolling_start.edits }}"
  blocked_before: "{{ __rolling_start.blocked_before }}"
# What is due after the latest steps. Before ansible-core 2.19, an import below redis_ha_next.yml evaluates this without the host's
# variables, so each of them has a default.
__rolling_next: >-
  {{ 'stop' if __rolling_visit.stop | default('')
     else 'due_hook' if __rolling_visit.is_hook_due | default(false)
     else 'between_steps' if __rolling_visit.goes_on | default(true)
     else 'maintenance' if __rolling_phase == 'before' else 'nothing' }}
__rolling_next_file: "{{ __rolling_maintenance_file if __rolling_next == 'maintenance' else 'redis_ha_' ~ __rolling_next ~ '.yml' }}"
__rolling_maintenance_file: >-
  {{ __rolling_hooks.files.maintenance_tasks if __rolling_options.maintenance_tasks in ['restart', 'reboot', 'upgrade'] else 'redis_ha_hook.yml' }}

# The names of the tasks that serve several steps. Ansible keeps a task's first name for all batches, unless the task is
# included anew. So only included tasks have a name that depends on the host.
__rolling_step_names:
  finish: Finish any switchover of the interrupted run
  check: Check that the deployment can do without the host
  copy_to_drain: Find the configuration files to copy
  drain: "{{ 'Cordon the host, and move any master off it' if __rolling_options.cordon | default(false) else 'Move any master off the host' }}"
  wait_for_aof: Wait for any append-only file that is being rewritten
  check_takeover: Check that the host's replicas can take over
  uncordon: Lift the cordon of the host
  release: Record the host as done
__rolling_edit_names:
  look: Look at each host and its redis.conf
  copy: Copy redis.conf, because saving a role would erase pending edits
  put_back: Restore redis.conf from its copy, with the node's new role
  copy_or_set_role: Copy redis.conf before a switchover, or else make sure that it names the master
  set_role: Make sure that redis.conf names the master
# The result if a task outside the maintenance steps has failed.
__rolling_unknown_end: {state: {}, done: [], left: [], stage: "", msg: ""}

# The state and the results for the tasks that run after the last host.
__rolling_seen_at_the_end:
  state: "{{ __rolling_state }}"
  now: "{{ __rolling_now }}"
  masters: "{{ __rolling_topology.masters }}"
  finished: "{{ __rolling_finished }}"
  hosts: "{{ hostvars | redis_ha.sentinel.host_addresses | combine(rolling_plan.resolved | default({})) }}"
  shared: "{{ hostvars | redis_ha.sentinel.host_addresses(shared=true) }}"
  edits: "{{ rolling_plan.edits | default({}) }}"
  answers: "{{ __rolling_answers }}"
  moved: "{{ move_back_result | default({}) }}"
__rolling_give_back: "{{ __rolling_seen_at_the_end | redis_ha.sentinel.decide('rolling_give_back') }}"
__rolling_ended: "{{ __rolling_state | redis_ha.sentinel.decide('rolling_end', __rolling_now, __rolling_end_failure | length > 0) }}"
__rolling_end_failure: "{{ {} if __rolling_last_steps is skipped else __rolling_failure }}"
__rolling_progress: "{{ __rolling_state | redis_ha.sentinel.decide('rolling_end', __rolling_now) }}"
__rolling_left: "{{ __rolling_progress.hosts | difference(__rolling_progress.done) }}"

# The option "window" of the actions record_moves and close_window.
__rolling_run:
  role: rolling
  plan: "{{ rolling_plan | default({}) }}"
  title: Rolling maintenance
  notes: "{{ rolling_plan.notes | default(__rolling_start.notes | default([])) }}"
  guard: "{{ __rolling_guard | combine({'options': __rolling_of_the_run}) }}"
