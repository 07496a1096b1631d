# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The package tasks for RHEL 9 and its relatives. UNTESTED: try them on a staging deployment first.
# Installs all upgrades if `install_upgrades` is true, and otherwise only looks for them.
# Sets `has_upgrades` and `needs_reboot`. The hosts need the package dnf-plugins-core.
---
# Only at the start of the run, so that all hosts get the same versions. update_cache keeps lists that have not expired.
- name: Refresh the package lists
  ansible.builtin.command: dnf makecache --refresh # noqa: command-instead-of-module - the module cannot force that
  changed_when: false
  when: not install_upgrades

- name: Upgrade the servers' package without a restart, which upgrade.yml does
  ansible.builtin.dnf:
    name: "{{ redis_flavor }}"
    state: latest
    update_only: true
  environment:
    SYSTEMD_OFFLINE: "1"
  when: install_upgrades

- name: Let systemd read the packages' new units
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: install_upgrades and ansible_facts.service_mgr | default('') == 'systemd'

- name: Find or install the upgrades
  ansible.builtin.dnf:
    name: "*"
    state: latest
    update_only: true
  check_mode: "{{ ansible_check_mode or not install_upgrades }}"
  register: upgrades

# Exit status 1 means either "reboot" or an error, so the text decides.
- name: Check whether the host needs a reboot
  ansible.builtin.command: dnf needs-restarting --reboothint
  environment:
    LC_ALL: C
  register: reboot_hint
  check_mode: false
  changed_when: false
  failed_when: reboot_hint.rc != 0 and 'Reboot is required' not in reboot_hint.stdout

- name: Record what is left to do
  ansible.builtin.set_fact:
    has_upgrades: "{{ upgrades is changed and not install_upgrades }}"
    needs_reboot: "{{ reboot_hint.rc != 0 }}"
