# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# A host on which the tasks fail waits for the rest of its batch. Then the whole batch stops.
- name: Run a task file
  block:
    - name: Include the task file
      ansible.builtin.include_tasks: "{{ __rolling_hooks.files[__rolling_stage ~ '_tasks'] }}"

    # Otherwise handlers would run at the end of the play, after the host is marked as done. As in any play, none runs
    # after a failure, because it could restart a half-configured server.
    - name: Run the notified handlers
      ansible.builtin.meta: flush_handlers
      when: __rolling_stage != 'failure'
  rescue:
    - name: Save the error of the task file
      ansible.builtin.set_fact:
        __rolling_task_failures: >-
          {{ ansible_failed_result | redis_ha.sentinel.decide('rolling_hook', __rolling_stage, ansible_failed_task.no_log | default(false)) }}
