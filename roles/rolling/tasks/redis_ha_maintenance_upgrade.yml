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

    # The packages of Redis and Valkey would restart their services, and wait for ever for a node that cannot stop.
    # SYSTEMD_OFFLINE makes systemctl ignore them. Unlike a policy-rc.d, it leaves nothing behind if the run is killed.
    - name: Install the new version
      ansible.builtin.package:
        name: "{{ item.names }}"
        # An upgrade wants the latest version. The repositories of the host decide which one that is.
        state: latest # noqa: package-latest
      become: true
      environment: "{{ item.environment }}"
      loop: "{{ (rolling_packages | redis_ha.sentinel.decide('rolling_packages')).installs }}"
      loop_control:
        label: "{{ item.names | join(', ') }}"

    - name: Restart the services
      redis_ha.sentinel.rolling_steps:
        steps: [restart]
      become: true
      register: __rolling_restart
  rescue:
    - name: Save the error
      ansible.builtin.import_tasks: redis_ha_task_failure.yml
