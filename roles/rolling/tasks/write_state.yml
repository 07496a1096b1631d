# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Write the state file
  ansible.builtin.copy:
    content: "{{ __rolling_note | to_json }}"
    dest: "{{ __rolling_path }}"
    mode: "0600"
  delegate_to: localhost
  become: false
  vars:
    # The inventory may set these for all hosts. The file is for the user who has started Ansible, and another host may have Python elsewhere.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
