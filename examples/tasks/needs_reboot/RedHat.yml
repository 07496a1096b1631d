# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Sets `is_due` if a host with RHEL 9 or a relative needs a reboot. It needs the package dnf-plugins-core.
# UNTESTED: try it on a staging deployment first.
---
# Exit status 1 means either "reboot" or an error, so the text decides.
- name: Check whether the host needs a reboot
  ansible.builtin.command: dnf needs-restarting --reboothint
  environment:
    LC_ALL: C
  register: reboot_hint
  check_mode: false
  changed_when: false
  failed_when: reboot_hint.rc != 0 and 'Reboot is required' not in reboot_hint.stdout

- name: Decide
  ansible.builtin.set_fact:
    is_due: "{{ reboot_hint.rc != 0 }}"
