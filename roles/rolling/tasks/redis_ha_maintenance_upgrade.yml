# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Maintain the host with an upgrade
  block:
    - name: Detect the package manager
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", pkg_mgr]

    # apt learns of new versions only when its list is updated. Other package managers look by themselves.
    - name: Update the package cache
      ansible.builtin.apt:
        update_cache: true
      become: true
      when: ansible_facts.pkg_mgr == 'apt'

    - name: Install the new version
      ansible.builtin.package:
        name: "{{ rolling_packages | redis_ha.sentinel.name_list }}"
        # An upgrade wants the latest version. The repositories of the host decide which one that is.
        state: latest # noqa: package-latest
      become: true

    # Some packages restart the server themselves. Others leave the old program running.
    - name: Restart the services
      ansible.builtin.import_tasks: redis_ha_maintenance_restart.yml
  rescue:
    - name: Save the error
      ansible.builtin.import_tasks: redis_ha_task_failure.yml
