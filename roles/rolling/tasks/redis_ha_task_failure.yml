# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# The other hosts of the batch find this at their next step, and stop too.
- name: Save the error of the failed task
  ansible.builtin.set_fact:
    __rolling_task_failures: >-
      {{ ansible_failed_result | redis_ha.sentinel.decide('rolling_hook', __rolling_stage, ansible_failed_task.no_log | default(false)) }}

- name: Stop at this host
  ansible.builtin.fail:
    msg: A task has failed on {{ inventory_hostname }}. The last message of the run says why.
  when: __rolling_stage != 'failure'
