# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Run a task file
  block:
    # Up to ansible-core 2.18, an import in the user's file evaluates the name again, without facts. A loop's item stays.
    - name: Run {{ 'rolling_' ~ __rolling_stage ~ '_tasks' }}
      ansible.builtin.include_tasks: "{{ __rolling_file }}"
      loop: ["{{ __rolling_hooks.files[__rolling_stage ~ '_tasks'] }}"]
      loop_control:
        loop_var: __rolling_file

    # Otherwise handlers would run at the end of the play, after the host is marked as done. As in any play, none runs
    # after a failure, because it could restart a half-configured server.
    - name: Run the notified handlers
      ansible.builtin.meta: flush_handlers
      when: __rolling_stage != 'failure'
  rescue:
    - name: Save the error
      ansible.builtin.import_tasks: redis_ha_task_failure.yml
