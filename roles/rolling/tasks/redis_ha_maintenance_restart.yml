# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Maintain the host with a restart
  block:
    - name: Restart the services
      ansible.builtin.service:
        name: "{{ item }}"
        state: restarted
      become: true
      loop: "{{ rolling_services | redis_ha.sentinel.name_list | reject('in', __rolling_plan.skipped_services[inventory_hostname] | default([])) | list }}"
  rescue:
    - name: Save the error
      ansible.builtin.import_tasks: redis_ha_task_failure.yml
