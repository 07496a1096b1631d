# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Maintain the host with a reboot
  block:
    - name: Reboot the host
      ansible.builtin.reboot:
        reboot_timeout: "{{ rolling_reboot_timeout | int }}"
      become: true
  rescue:
    - name: Save the error
      ansible.builtin.import_tasks: redis_ha_task_failure.yml

- name: Start the servers that do not start at boot
  redis_ha.sentinel.rolling_steps:
    steps: [start_servers]
  become: true
