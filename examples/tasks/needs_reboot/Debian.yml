# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The package tasks for Debian and Ubuntu.
# Installs all upgrades if `install_upgrades` is true, and otherwise only looks for them.
# Sets `has_upgrades` and `needs_reboot`.
---
# Only at the start of the run, so that all hosts get the same versions.
- name: Refresh the package lists
  ansible.builtin.apt:
    update_cache: true
  changed_when: false
  when: not install_upgrades

# These packages would restart their servers, which upgrade.yml then does again. SYSTEMD_OFFLINE makes systemctl ignore them.
- name: Upgrade the servers' packages without a restart
  ansible.builtin.apt:
    name: ["{{ redis_flavor }}-server", "{{ redis_flavor }}-sentinel"]
    state: latest
    only_upgrade: true
  environment:
    SYSTEMD_OFFLINE: "1"
  failed_when: false # A package may be held. The next task reports any other error.
  when: install_upgrades

- name: Let systemd read the packages' new units
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: install_upgrades and ansible_facts.service_mgr | default('') == 'systemd'

- name: Find or install the upgrades
  ansible.builtin.apt:
    upgrade: safe
  check_mode: "{{ ansible_check_mode or not install_upgrades }}"
  register: upgrades

- name: Check whether a package has asked for a reboot
  ansible.builtin.stat:
    path: /run/reboot-required
  register: reboot_required

# On Debian, a new kernel creates that file only if unattended-upgrades is installed.
- name: Look for a kernel that was installed after the last boot
  ansible.builtin.shell: |
    booted_at=$(awk '$1 == "btime" { print $2 }' /proc/stat)
    find /boot -maxdepth 1 -type f -name 'vmlinu[xz]-*' -newerct "@$booted_at"
  register: new_kernels
  check_mode: false
  changed_when: false

- name: Record what is left to do
  ansible.builtin.set_fact:
    has_upgrades: "{{ upgrades is changed and not install_upgrades }}"
    needs_reboot: "{{ reboot_required.stat.exists or new_kernels.stdout | length > 0 }}"
