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
# Whoever accepts a loss has waived the check that foresees it.
__rolling_waivers: "{{ __rolling_options.waivers + (['takeover_data'] if __rolling_options.move_accept_loss else []) }}"
__rolling_hooks: "{{ __rolling_options | redis_ha.sentinel.task_files('rolling', ansible_search_path) }}"

# The input of the plan: the options, and the results gathered before the first host is maintained.
__rolling_asked:
  maintenance: "{{ __rolling_options.maintenance_tasks }}"
  missing: "{{ __rolling_hooks.missing.values() | select | list }}"
  sentinels: "{{ lookup('redis_ha.sentinel.connection_options').sentinels | default([]) }}"
  address_map: "{{ lookup('redis_ha.sentinel.connection_options').address_map | default({}) }}"
  wanted: "{{ __rolling_options.hosts }}"
  hosts: "{{ hostvars | redis_ha.sentinel.host_addresses }}"
  shared: "{{ hostvars | redis_ha.sentinel.host_addresses(shared=true) }}"
  groups: "{{ groups }}"
  selected: "{{ __redis_ha_selection.limit | default([]) }}"
  serial: "{{ __rolling_options.serial }}"
  is_dry_run: "{{ __rolling_guard.check_mode }}"
  give_back: "{{ __rolling_options.give_back }}"
  min_replicas: "{{ __rolling_options.min_replicas }}"
  waivers: "{{ __rolling_waivers }}"
  state: "{{ __rolling_state }}"
  now: "{{ __rolling_now }}"
  not_after: "{{ __rolling_options.not_after }}"
  cordon: "{{ __rolling_options.cordon }}"
  rewrite_config: "{{ __rolling_options.rewrite_config }}"
  resume: "{{ __rolling_options.resume }}"
  resume_with_new_hosts: "{{ __rolling_options.resume_with_new_hosts }}"
  state_path: "{{ __rolling_path }}"
  lacks_state_folder: "{{ __rolling_path | ansible.builtin.dirname is not ansible.builtin.directory }}"
  job_folders: >-
    {{ ['/runner', '/tmp', '~' | ansible.builtin.expanduser | ansible.builtin.realpath, '.' | ansible.builtin.realpath]
       if awx_job_id is defined else [] }}
  has_state_file: "{{ __rolling_path is ansible.builtin.exists }}"
  masters: "{{ __rolling_topology.masters | default({}) }}"
  failure: "{{ '' if 'masters' in __rolling_topology else __rolling_topology.msg }}"
  health: "{{ __rolling_health.health | default([]) }}"
# What the plan has then seen on the hosts.
__rolling_looks:
  looks: "{{ dict(rolling_plan.hosts | zip(rolling_plan.hosts | map('extract', hostvars) | map(attribute='__rolling_host', default={}))) }}"
# The plan, as the hosts read it.
__rolling_plan: "{{ hostvars[__rolling_start.planner | default(inventory_hostname)].rolling_plan | default({}) }}"
__rolling_servers:
  servers: "{{ __rolling_plan.servers[inventory_hostname] }}"
  unmatched_pids: "{{ __rolling_plan.unmatched_pids }}"
__rolling_old_dependents: "{{ __rolling_plan.state.dependents[inventory_hostname] | default([]) }}"
__rolling_has_containers: "{{ __rolling_host.facts.container | default([]) | length > 0 }}"
__rolling_old_versions: "{{ __rolling_plan.state.packages[inventory_hostname] | default({}) }}"

# The steps of a batch, in their order.
__rolling_steps_to_finish: [copy_to_finish, finish, put_back] # What an interrupted run has left.
# A switchover rewrites redis.conf, which would erase the edits that are waiting for the restart. So the file is copied.
__rolling_steps_to_check: [check, copy_without_hook]
# The drain also cordons the host, if that is asked for. If the run stops, the cordon stays.
__rolling_steps_to_drain: [drain, put_back_with_role, join_save_lines, wait_for_aof, watch]
# These also lift the run's cordon, and take out the role that the run has lent to a read-only redis.conf.
__rolling_steps_to_release: [prove, restore_sentinel_edits, check_folders, check_takeover, copy_to_uncordon, uncordon, put_back, release]
# If one host of a batch has further tasks, all of them wait for these.
__rolling_has_before_tasks: >-
  {{ ansible_play_batch | default([]) | map('extract', hostvars) | map(attribute='__rolling_guard.options.before_tasks', default='') is any }}
__rolling_has_after_tasks: >-
  {{ ansible_play_batch | map('extract', hostvars) | map(attribute='__rolling_guard.options.after_tasks', default='') is any
     or ansible_play_batch | map('extract', hostvars) | map(attribute='__rolling_host.facts.container', default=[]) is any }}

# What is known about a batch of hosts before its first step.
__rolling_batch:
  hosts: "{{ ansible_play_batch }}"
  addresses: "{{ hostvars | redis_ha.sentinel.host_addresses | combine(__rolling_plan.resolved) }}"
  shared: "{{ hostvars | redis_ha.sentinel.host_addresses(shared=true) }}"
  min_replicas: "{{ __rolling_options.min_replicas }}"
  min_sentinels: "{{ __rolling_options.min_sentinels }}"
  waivers: "{{ __rolling_waivers }}"
  state_path: "{{ __rolling_path }}"
  run_began_s: "{{ __rolling_start.began_s }}"
  began_at: "{{ __rolling_now }}"
  not_after: "{{ __rolling_of_the_run.not_after }}"
  servers: "{{ ansible_play_batch | map('extract', __rolling_plan.servers) | flatten | map(attribute='address') | list }}"
  edits: "{{ __rolling_plan.edits }}"
  sound: "{{ __rolling_plan.sound }}"
  unjudged: "{{ __rolling_plan.unjudged }}"
# Before ansible-core 2.19, an import in that file evaluates this again without the host's variables, hence the first test.
__rolling_maintenance_file: >-
  {{ __rolling_hooks.files.maintenance_tasks
     if __rolling_options.maintenance_tasks is defined and __rolling_hooks.files.maintenance_tasks is not abs else 'redis_ha_hook.yml' }}

# The state and the results for the tasks that run after the last host.
__rolling_seen_at_the_end:
  state: "{{ __rolling_state }}"
  now: "{{ __rolling_now }}"
  masters: "{{ __rolling_topology.masters }}"
  finished: "{{ __rolling_finished }}"
  hosts: "{{ hostvars | redis_ha.sentinel.host_addresses | combine(rolling_plan.resolved | default({})) }}"
  shared: "{{ hostvars | redis_ha.sentinel.host_addresses(shared=true) }}"
  edits: "{{ rolling_plan.edits | default({}) }}"
  moved: "{{ move_back_result | default({}) }}"
__rolling_give_back: "{{ __rolling_seen_at_the_end | redis_ha.sentinel.decide('rolling_give_back') }}"
__rolling_keeps_state_file: "{{ rolling_plan.keeps_state_file | default(false) }}"
__rolling_last_state: "{{ rolling_plan.state if __rolling_keeps_state_file else __rolling_state }}"
__rolling_ended: "{{ __rolling_last_state | redis_ha.sentinel.decide('rolling_end', __rolling_now, __rolling_end_failure | length > 0) }}"
__rolling_end_failure: "{{ {} if __rolling_last_steps is skipped else __rolling_failure }}"
__rolling_progress: "{{ __rolling_last_state | redis_ha.sentinel.decide('rolling_end', __rolling_now) }}"
__rolling_left: "{{ __rolling_progress.hosts | difference(__rolling_progress.done) }}"

# The option "window" of the actions record_moves and close_window. The action rolling_steps reads it, too.
__rolling_run:
  role: rolling
  plan: "{{ rolling_plan | default({}) }}"
  title: "Rolling maintenance: {{ __rolling_of_the_run.maintenance_tasks }}{{ ', with failback' if __rolling_of_the_run.give_back else '' }}"
  notes: "{{ __rolling_plan.notes | default([]) }}"
  guard: "{{ __rolling_guard | combine({'options': __rolling_of_the_run}) }}"
