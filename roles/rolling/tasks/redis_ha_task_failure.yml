# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# A host on which the tasks fail waits for the rest of its batch. Then the next steps stop the whole batch.
- name: Save the error of the failed task
  ansible.builtin.set_fact:
    __rolling_task_failures: >-
      {{ ansible_failed_result | redis_ha.sentinel.decide('rolling_hook', __rolling_stage, ansible_failed_task.no_log | default(false)) }}
