# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Lets a node show a certificate that is not valid. The move to the replica `tls-3` must be refused. Then the node shows its own certificate again.
---
- name: Let the node show the certificate
  ansible.builtin.raw: "{{ node_cli | join(' ') }} CONFIG SET tls-cert-file {{ file }}.crt tls-key-file {{ file }}.key"
  register: set
  changed_when: true
  failed_when: set.stdout_lines != ['OK']
  vars:
    ansible_host: "{{ hostvars[shown.host].container }}"
    file: "{{ tls_folder }}/{{ shown.certificate }}"

- name: Be refused
  redis_ha.sentinel.failover:
    sentinels: "{{ sentinels }}"
    master_name: "{{ master_name }}"
    target: "{{ replica }}"
  args: "{{ access }}"
  delegate_to: localhost
  register: refused
  failed_when: >-
    refused.outcome | default('') != 'refused' or refused.changed or refused.error != 'node_tls' or
    refused.msg != 'node ' ~ shown.address ~ ': ' ~ failed ~ ' ' ~ problems[shown.certificate] ~ '. ' ~ remedies[shown.certificate]
  vars: &controller
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: See that it is the certificate alone
  redis_ha.sentinel.failover:
    sentinels: "{{ sentinels }}"
    master_name: "{{ master_name }}"
    target: "{{ replica }}"
    validate_certs: false
  args: "{{ access }}"
  check_mode: true
  delegate_to: localhost
  register: planned
  failed_when: planned.outcome | default('') != 'planned'
  vars: *controller

- name: Let the node show its own again
  # Without --insecure, redis-cli would refuse the certificate, too.
  ansible.builtin.raw: "{{ node_cli | join(' ') }} --insecure CONFIG SET tls-cert-file {{ file }}.crt tls-key-file {{ file }}.key"
  register: set
  changed_when: true
  failed_when: set.stdout_lines != ['OK']
  vars:
    ansible_host: "{{ hostvars[shown.host].container }}"
    file: "{{ tls_folder }}/server"
