# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Sets `is_due` if a host with Debian or Ubuntu needs a reboot.
---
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

- name: Decide
  ansible.builtin.set_fact:
    is_due: "{{ reboot_required.stat.exists or new_kernels.stdout | length > 0 }}"
