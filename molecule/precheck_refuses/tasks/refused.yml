# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Tests one state of each deployment, states[round]. Runs on every host. The first host of a deployment runs the check.
---
- name: Break it
  ansible.builtin.raw: set -eu; {{ states[round].broken[inventory_hostname] }}
  when: inventory_hostname in states[round].broken
  changed_when: true

- name: Wait until those who should have noticed it
  ansible.builtin.raw: timeout 60 sh -c {{ ('until ' ~ states[round].noticed[inventory_hostname] ~ '; do sleep 0.5; done') | quote }}
  when: inventory_hostname in states[round].noticed | default({})
  changed_when: false

- name: Look what the servers are
  ansible.builtin.import_tasks: ../shared/tasks/state.yml

- name: Keep it
  ansible.builtin.set_fact:
    states_before: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['state', 'stdout']))) }}"
  run_once: true

- name: Check, and expect that it fails
  when: drives
  block:
    - name: Check before
      ansible.builtin.include_role:
        name: redis_ha.sentinel.precheck
      vars:
        precheck_patience: 0
        precheck_min_fit_replicas: "{{ states[round].min_fit_replicas | default(1) }}"
        # These two limits are high, because the age of what was heard depends on how busy this machine is.
        precheck_max_info_age: 3600
        precheck_max_link_silence: 3600
        precheck_max_lag_bytes: "{{ states[round].max_lag_bytes | default(10485760) }}"
        precheck_check_config_writable: "{{ states[round].check_config_writable | default(false) }}"
        redis_ha_address_map: "{{ states[round].address_map | default(access.address_map | default({})) }}"

    - name: It should have failed
      ansible.builtin.fail:
        msg: "{{ precheck_result.checks | default(precheck_result) }}"
      when: true
  rescue:
    - name: It has said what is wrong, and what to do
      ansible.builtin.assert:
        that: said == states[round].said
        fail_msg: "{{ states[round].name }}, said: {{ said }}, expected: {{ states[round].said }}"
        quiet: true
      vars:
        # The message in one line, without numbers that differ each time and without the words of one resolver or another.
        # Two replicas share a sentence only if their numbers happen to be equal, so here they always do.
        said: >-
          {{ ansible_failed_result.msg | regex_replace('\s+', ' ') | trim
             | regex_replace('[0-9]+ (bytes|ms|checks)', 'N \1') | regex_replace('disconnected, ?', '')
             | regex_replace('(has no link to [^ ,)]+)( for [0-9]+ s|, and is connecting [(][a-z]+[)])', '\1')
             | regex_replace(', and no Sentinel that answers has reached it for [0-9]+ s', '')
             | regex_replace('but (Sentinel|node|replica) [^ ]+ reache(s it|d it just before)', 'but another server reaches it')
             | regex_replace('[(]([^ ]+): ([^()]+|[^()]+[(][^()]+[)][^()]+[(][^()]+[)]); ([^ ]+): \2[)]', '(\1, \3: \2)') | replace(': it is N', ': each is N')
             | regex_replace('Temporary failure in name resolution', 'Name or service not known') }}

- name: Look what the servers are now
  ansible.builtin.import_tasks: ../shared/tasks/state.yml

- name: Nothing was changed
  ansible.builtin.assert:
    that: (state.stdout | regex_replace(asked_for, '')) == (states_before[inventory_hostname] | regex_replace(asked_for, ''))
    quiet: true
  vars:
    # The check of the files lets each node write its own file. Nothing else may have changed.
    asked_for: "{{ 'cmdstat_config.rewrite:calls=[0-9]+\\n?' if states[round].check_config_writable | default(false) else '^$' }}"

- name: Fix it
  ansible.builtin.raw: set -eu; {{ states[round].fixed[inventory_hostname] | default(opened) }}
  when: inventory_hostname in states[round].broken
  changed_when: true

- name: Check again, as soon as all is well
  ansible.builtin.include_role:
    name: redis_ha.sentinel.precheck
  when: drives
  vars:
    precheck_patience: 90
    precheck_min_fit_replicas: 2
    precheck_check_config_writable: true
    redis_ha_address_map: "{{ access.address_map | default({}) }}"
