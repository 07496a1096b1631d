# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# Makes the __window_calls that script_calls in plugin_utils/_roles/pending_edits.py has built, each on its host.
# For an unreachable host, Ansible quotes the task's first line and the two above, so the template is on the next.
#
# This task never fails, and the role evaluates its results. A host whose files are inaccessible is still maintained.
- name: >-
    {{ __window_edit_name }}
  ansible.builtin.script:
    cmd: ../../window/files/redis_ha_pending_edits.sh {{ item.arguments }}
    executable: /bin/sh # Ansible's temporary folder may be mounted noexec.
  environment:
    RUN_AGE_S: "{{ ({} | redis_ha.sentinel.decide('run_age')).seconds }}"
  loop: "{{ __window_calls }}"
  loop_control:
    label: "{{ item.files }}"
  delegate_to: "{{ item.host | default('localhost') }}"
  vars:
    # A delegated task keeps its own inventory_hostname. An address that is made from it would lead to another host.
    # These variables override ansible_host. If we set that one, Ansible would print its template in every result line.
    ansible_ssh_host: "{{ hostvars[__window_file_host].ansible_ssh_host | default(__window_address) }}"
    ansible_docker_host: "{{ hostvars[__window_file_host].ansible_docker_host | default(__window_address) }}"
    ansible_podman_host: "{{ hostvars[__window_file_host].ansible_podman_host | default(__window_address) }}"
    ansible_lxd_host: "{{ hostvars[__window_file_host].ansible_lxd_host | default(__window_address) }}"
    ansible_incus_host: "{{ hostvars[__window_file_host].ansible_incus_host | default(__window_address) }}"
    # A rolling maintenance has looked at each host, and knows its name, its address and whether it grants a terminal.
    __window_address: "{{ __rolling_host.address | default(hostvars[__window_file_host].ansible_host | default(__window_file_host)) }}"
    __window_file_host: "{{ __rolling_start.name | default(inventory_hostname) }}"
    # Unlike a module with pipelining, a script asks for a terminal, which a restricted SSH key does not get.
    ansible_ssh_use_tty: "{{ __rolling_host.has_tty | default(true) }}"
  become: true
  run_once: true
  check_mode: false # In check mode it only looks.
  register: __window_edits
  changed_when: __window_edits.stdout | default('') is search('(?m)^written ')
  failed_when: false
  ignore_errors: true
  ignore_unreachable: true
