# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Check the task files
  redis_ha.sentinel.say:
    warning: "{{ __failover_hooks.warnings | join(' ') }}"
    failure: "{{ __failover_faults ~ ' Nothing was changed.' if __failover_faults else '' }}"
    error: option_invalid
    remedy: Correct the task file or its path.
  vars:
    __failover_faults: >-
      {{ [__failover_hooks.missing.after_tasks, __failover_hooks.rejected.after_tasks,
          __failover_hooks.missing.failure_tasks, __failover_hooks.rejected.failure_tasks] | select | join(' ') }}
  when: __failover_faults | length > 0 or __failover_hooks.warnings | length > 0

# If the module is interrupted, only the state before the move tells whether it has moved the master.
- name: Take a topology snapshot in place of the pre-check
  ansible.builtin.import_tasks: redis_ha_snapshot_before.yml
  when: not __failover_options.precheck

# An unreadable task file aborts the whole run. Find that out now: after the move, it would hide the result.
- name: Verify that the hook task files can be loaded
  ansible.builtin.include_tasks:
    file: "{{ item }}"
    apply:
      # Ansible then drops the tasks before it looks at anything in them, unless they have the tag "always".
      tags: [never]
      when: false
  loop: "{{ __failover_later_hooks }}"

- name: Plan the move first
  ansible.builtin.include_tasks: redis_ha_plan.yml
  when:
    - __failover_options.confirm or __failover_options.before_tasks | length > 0
    # A dry run goes there only to be refused as the real run would be.
    - not __failover_guard.check_mode or __failover_before_fault | length > 0
