# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Fail if a task file does not exist
  redis_ha.sentinel.say:
    failure: "{{ __failover_missing | join(' ') }} Nothing was changed."
    error: option_invalid
    remedy: Correct the path, or add the file to the project.
  vars:
    __failover_missing: "{{ [__failover_hooks.missing.after_tasks, __failover_hooks.missing.failure_tasks] | select | list }}"
  when: __failover_missing | length > 0

# If the module is interrupted, only the state before the move tells whether it has moved the master.
- name: Take a topology snapshot in place of the pre-check
  ansible.builtin.import_tasks: snapshot_before.yml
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
  ansible.builtin.include_tasks: plan.yml
  when:
    - __failover_options.confirm or __failover_options.before_tasks | length > 0
    - not __failover_guard.check_mode

- name: Record the planned moves
  redis_ha.sentinel.record_moves:
    window: "{{ __failover_run | combine({'before': __failover_before}) }}"
    planned:
      - old_master: "{{ __failover_before.snapshot.master | default('') }}"
  when: __failover_keeps_history
