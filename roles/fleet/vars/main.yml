# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The role's options, as validated by its first task, the guard.
__fleet_options: "{{ __fleet_guard.options }}"
# The role that ran for this deployment and its results, from which the exported summary is built.
__fleet_seen:
  deployment: "{{ inventory_hostname }}"
  role: "{{ __fleet_options.role }}"
  # If the variable cannot be evaluated, this deployment's role has reported that. The other deployments continue.
  master_name: "{{ lookup('redis_ha.sentinel.variable', 'redis_ha_master_name', errors='ignore') | default('', true) }}"
  failure: "{{ __fleet_failure.msg | default('') }}"
  failover: "{{ failover_result | default({}) }}"
  drain: "{{ drain_result | default({}) }}"
  drain_plan: "{{ drain_plan | default({}) }}"
  precheck: "{{ precheck_result | default({}) }}"
  waivers: "{{ __precheck_guard.options.waivers | default([]) }}"
  report_files: "{{ report_files | default({}) }}"
__fleet_artifact: "{{ __fleet_seen | redis_ha.sentinel.decide('fleet') }}"
__fleet_remedy: "{{ fleet_result.masters | map(attribute='remedy') | select | unique | join(' ') }}"
__fleet_is_refused: >-
  {{ __fleet_remedy | length > 0 and (__fleet_failure.msg | default('')).endswith(__fleet_remedy)
     and fleet_result.masters | map(attribute='outcome') is subset(['refused', 'not_fit']) }}
__fleet_unfinished: "{{ inventory_hostname | redis_ha.sentinel.decide('fleet_unfinished', __fleet_options.role) }}"
__fleet_entries: "{{ ansible_play_hosts_all | map('extract', hostvars) | map(attribute='fleet_result', default={}) }}"
# The first host of the batch chooses the role for all. That must not cause a switchover in a deployment that only asked
# for a check.
__fleet_wants_other_role: >-
  {{ lookup('redis_ha.sentinel.variable', 'fleet_role', errors='ignore') | default('precheck', true) | trim | lower != __fleet_options.role }}
__fleet_would_change: "{{ __fleet_options.role != 'precheck' and not __fleet_guard.check_mode }}"
__fleet_other_role: >-
  {{ inventory_hostname }} has another fleet_role than the first deployment of its batch, which has {{ __fleet_options.role }}.
  Give fleet_role with -e, and choose the deployments with --limit.
__fleet_no_sentinels: >-
  {{ '' if 'sentinels' in lookup('redis_ha.sentinel.connection_options')
     else inventory_hostname ~ ' has no Sentinels of its own. Give it the variable redis_ha_sentinels.' }}
