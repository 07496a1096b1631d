# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Sets `handshakes`: the log of a TLS handshake with each server of this host. It includes the server's certificate.
---
- name: Connect to each server
  ansible.builtin.command:
    cmd: timeout 30 openssl s_client -msg -host {{ redis_address }} -port {{ ports[item] }}
    stdin: Q
  loop: "{{ servers }}"
  register: served
  check_mode: false
  changed_when: false
  failed_when: false

- name: Keep the handshakes
  ansible.builtin.set_fact:
    handshakes: "{{ served.results | map(attribute='stdout') | list }}"
