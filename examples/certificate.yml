# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Gives every host the files certificates/HOST.crt and certificates/HOST.key. A Sentinel loads them only at its start, so the hosts that still
# serve another certificate are restarted in turn. Run it while the old one is valid.
---
- name: Replace the certificates
  hosts: redis
  become: true
  any_errors_fatal: true
  vars:
    chore: certificate
    files: certificates/{{ inventory_hostname }}
    certified_name: "{{ redis_address }}"
  tasks:
    # Servers also use their certificate as clients.
    - name: Verify the new certificate against the CA of the host
      ansible.builtin.shell:
        cmd: |
          set -eo pipefail
          pem=$(cat)
          for purpose in sslserver sslclient; do
            openssl verify -CAfile {{ tls_folder | quote }}/ca.crt -untrusted <(echo "$pem") -purpose $purpose \
              -verify_{{ 'ip' if certified_name is search('^[0-9.]+$|:') else 'hostname' }} {{ certified_name | quote }} <<<"$pem" >&2
          done
          openssl x509 <<<"$pem"
        stdin: "{{ lookup('ansible.builtin.file', files ~ '.crt') }}"
        executable: /bin/bash
      register: leaf
      check_mode: false
      changed_when: false

    - name: Read the public key of both files
      ansible.builtin.command:
        cmd: openssl {{ item.command }}
        stdin: "{{ lookup('ansible.builtin.file', files ~ item.ending, errors='ignore') or 'missing' }}"
      loop: [{ending: .crt, command: x509 -noout -pubkey}, {ending: .key, command: "pkey -pubout -passin pass:"}]
      register: public
      check_mode: false
      changed_when: false
      failed_when: false
      no_log: true

    - name: See that the key belongs to the certificate
      ansible.builtin.assert:
        that: public.results[0].stdout == public.results[1].stdout
        fail_msg: "{{ files }}.key is missing, has a passphrase, or is not the key of {{ files }}.crt. Nothing was changed."
        quiet: true

    - name: Copy both files
      ansible.builtin.copy:
        src: "{{ files }}.{{ item }}"
        dest: "{{ tls_folder }}/server.{{ item }}"
        owner: "{{ redis_user }}"
        mode: "{{ '0600' if item == 'key' else '0644' }}"
      loop: [crt, key]
      diff: false

    - name: See what the servers serve
      ansible.builtin.import_tasks: tasks/served.yml

    - name: Choose the hosts
      ansible.builtin.import_tasks: tasks/due.yml

- name: Restart these hosts in turn
  ansible.builtin.import_playbook: redis_ha.sentinel.rolling_maintenance
  when: groups.due_certificate is defined
  vars:
    chore: certificate
    rolling_hosts: due_certificate
    rolling_maintenance_tasks: restart
    rolling_resume: true
    rolling_resume_with_new_hosts: true

- name: Check what runs
  hosts: redis
  gather_facts: false
  tasks:
    - name: See what the servers serve
      ansible.builtin.import_tasks: tasks/served.yml

    - name: Fail if that is not the new certificate
      ansible.builtin.fail:
        msg: A server of this host does not serve the new certificate. See whether its tls-cert-file is {{ tls_folder }}/server.crt.
      when: is_due and not ansible_check_mode

    - name: Check the deployment
      ansible.builtin.import_role:
        name: redis_ha.sentinel.postcheck
