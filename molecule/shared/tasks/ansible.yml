# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Runs a playbook as an operator does, with the inventory of `inventory_source`. Wants: playbook, extra (variables), and expected_rc if it is to fail.
# Leaves the result of the command, with its output, in `operated`.
---
- name: Run it
  ansible.builtin.raw: >-
    ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=true {{ ansible_playbook_python | dirname }}/ansible-playbook {{ playbook }}
    --inventory={{ inventory_source }} --extra-vars={{ extra | default({}) | combine({'report_directory': report_directory}) | to_json | quote }}
  register: operated
  changed_when: true
  failed_when: operated.rc != expected_rc | default(0)
  delegate_to: localhost
  vars:
    ansible_connection: local
