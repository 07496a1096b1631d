# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Stops certificate.yml before its first change if the host's new certificate or key would not work.
# Sets `handshakes`, and `leaf.stdout`: the new certificate without its chain.
---
- name: Find out whether the servers ask for client certificates
  ansible.builtin.import_tasks: served.yml

# Replicas and Sentinels also present their certificate when they connect to another server. So it must be valid for
# clients too, unless every server has `tls-auth-clients no`.
- name: Verify the new certificate against the host's CA
  ansible.builtin.shell:
    cmd: |
      set -eo pipefail
      pem=$(cat)
      for purpose in sslserver {{ 'sslclient' if needs_client_purpose else '' }}; do
        openssl verify -CAfile {{ tls_folder | quote }}/ca.crt -untrusted <(echo "$pem") -purpose $purpose \
          {{ name_option }} {{ certified_name | quote }} <<<"$pem" >&2
      done
      openssl x509 <<<"$pem"
    stdin: "{{ lookup('ansible.builtin.file', files ~ '.crt') }}"
    executable: /bin/bash
  vars:
    all_handshakes: "{{ ansible_play_hosts | map('extract', hostvars, 'handshakes') | flatten | join }}"
    needs_client_purpose: "{{ 'CertificateRequest' in all_handshakes }}"
    name_option: "{{ '-verify_ip' if certified_name is search('^[0-9.]+$|:') else '-verify_hostname' }}"
  register: leaf
  check_mode: false
  changed_when: false

- name: Read the public key from both files
  ansible.builtin.command:
    cmd: "{{ item.command }}"
    stdin: "{{ lookup('ansible.builtin.file', item.file, errors='ignore') or 'missing' }}"
  loop:
    - file: "{{ files }}.crt"
      command: openssl x509 -noout -pubkey
    - file: "{{ files }}.key"
      command: "openssl pkey -pubout -passin pass:"
  register: public_keys
  check_mode: false
  changed_when: false
  failed_when: false
  no_log: true

- name: Check that the key belongs to the certificate
  ansible.builtin.assert:
    that: public_keys.results[0].stdout == public_keys.results[1].stdout
    fail_msg: "{{ files }}.key is missing, has a passphrase, or is not the key of {{ files }}.crt. Nothing was changed."
    quiet: true
