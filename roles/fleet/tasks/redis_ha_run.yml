# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the variables
  redis_ha.sentinel.guard:
    role: fleet
  register: __fleet_guard
  run_once: true # The role that runs for each deployment checks the names again.
  ignore_errors: false

# Every batch uses these values, because one report and one deadline cover all deployments.
- name: Name the report
  ansible.builtin.set_fact:
    __fleet_name: "{{ hostvars[ansible_play_hosts_all[0]].__fleet_name | default(__fleet_wanted ~ __fleet_job) }}"
    __fleet_began_s: "{{ hostvars[ansible_play_hosts_all[0]].__fleet_began_s | default(__fleet_guard.began_s) }}"
  vars:
    __fleet_wanted: "{{ __fleet_guard.report.name | default(report_name | default('', true)) or 'fleet-' ~ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
    # AWX runs job slices as the jobs of a workflow. They start in the same second, and only their job ids differ.
    __fleet_job: "{{ '-job' ~ awx_job_id if awx_workflow_job_id is defined else '' }}"
  run_once: true

- name: Reset the results
  ansible.builtin.set_fact:
    __fleet_failure: {}

- name: Save that the deployment has begun
  redis_ha.sentinel.keep:
    value: "{{ __fleet_unfinished.entry }}"
  register: fleet_result

- name: Export that the deployment has begun
  ansible.builtin.set_stats:
    data: "{{ {__fleet_unfinished.handed_on_as: __fleet_unfinished.entry} }}"
    aggregate: false
  when:
    - __fleet_options.set_stats
    - not __fleet_guard.check_mode

# If the whole batch becomes unreachable, no later task runs, and the report would not show that the batch has begun.
- name: Record in the fleet report that this batch has begun
  ansible.builtin.include_role:
    name: redis_ha.sentinel.report
    tasks_from: fleet
    rolespec_validate: false # The task that writes the report checks the variables.
  vars:
    report_fleet_entries: "{{ __fleet_entries }}"
    report_fleet_expected: "{{ ansible_play_hosts_all }}"
    __report_instead: "{{ __fleet_guard.report | combine({'name': __fleet_name}) }}"
    __report_is_provisional: true
  when:
    - __fleet_options.report
    - ansible_play_hosts_all[0] not in ansible_play_batch

- name: Process this deployment
  ignore_errors: false
  block:
    - name: Verify that the deployment has Sentinels
      redis_ha.sentinel.say:
        warning: "{{ __fleet_other_role if __fleet_wants_other_role and not __fleet_would_change else '' }}"
        failure: "{{ __fleet_other_role if __fleet_wants_other_role and __fleet_would_change else __fleet_no_sentinels }}"

    - name: Run the role for this deployment
      ansible.builtin.include_role:
        name: redis_ha.sentinel.{{ __fleet_options.role }}
        rolespec_validate: false # The first task checks the variables, and accepts a blank answer.
      vars:
        redis_ha_run_once: false
        __redis_ha_joined: {} # Each host stands for a deployment.
        __report_name: "{{ __fleet_name }}"
        __redis_ha_began_s: "{{ __fleet_began_s }}"
  rescue:
    - name: Save the error
      redis_ha.sentinel.keep:
        value: "{{ ansible_failed_result }}"
      register: __fleet_failure

- name: Save the result
  redis_ha.sentinel.keep:
    value: "{{ __fleet_artifact.entry }}"
  register: fleet_result

- name: Export the result
  ansible.builtin.set_stats:
    data: "{{ {__fleet_artifact.handed_on_as: __fleet_artifact.entry} }}"
    aggregate: false
  # Do not export a dry run, because a later job would mistake it for a real move.
  when:
    - __fleet_options.set_stats
    - not __fleet_guard.check_mode

# The deployment's role exported the plan as a per-host stat, which AWX does not pass to the next job.
- name: Export the plan
  ansible.builtin.set_stats:
    data: "{{ __window_end.plan }}"
    aggregate: false
  when: __window_end.plan | default({}) | length > 0

- name: Write the fleet report
  ansible.builtin.include_role:
    name: redis_ha.sentinel.report
    tasks_from: fleet
    rolespec_validate: false # The task that writes the report checks the variables.
  vars:
    report_fleet_entries: "{{ __fleet_entries }}"
    report_fleet_expected: "{{ ansible_play_hosts_all }}"
    __report_instead: "{{ __fleet_guard.report | combine({'name': __fleet_name}) }}"
  when: __fleet_options.report

- name: Fail if this deployment has failed
  ansible.builtin.fail:
    # The table has just told why it was refused. Only a user's own play can have a rescue that needs that again.
    msg: >-
      {{ inventory_hostname ~ ' has failed, as shown above. ' ~ __fleet_remedy if redis_ha_playbook is defined and __fleet_is_refused
         else __fleet_failure.msg | default('no message was returned', true) }}
  when: __fleet_failure | length > 0
