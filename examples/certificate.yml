# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Installs certificates/HOST.crt and certificates/HOST.key on every host. Run it while the old certificate is valid.
# Sentinel loads its certificate only when it starts, so the hosts are restarted one at a time.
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
    - name: Check the new certificate and key
      ansible.builtin.import_tasks: tasks/check_certificate.yml

    - name: Copy both files
      ansible.builtin.copy:
        src: "{{ files }}.{{ item }}"
        dest: "{{ tls_folder }}/server.{{ item }}"
        owner: "{{ redis_user }}"
        mode: "{{ '0600' if item == 'key' else '0644' }}"
      loop: [crt, key]
      diff: false

    - name: Find the hosts that still serve another certificate
      ansible.builtin.set_fact:
        is_due: "{{ handshakes | reject('contains', leaf.stdout) | list | length > 0 }}"

    - name: Choose the hosts
      ansible.builtin.import_tasks: tasks/due.yml

- name: Restart these hosts one at a time
  ansible.builtin.import_playbook: redis_ha.sentinel.rolling_maintenance
  when: groups.due_certificate is defined
  vars:
    chore: certificate
    rolling_hosts: due_certificate
    rolling_maintenance_tasks: restart
    rolling_resume: true
    rolling_resume_with_new_hosts: true

- name: Verify the result
  hosts: redis
  gather_facts: false
  tasks:
    - name: Fetch the certificates that are served now
      ansible.builtin.import_tasks: tasks/served.yml

    - name: Fail if a server still has another certificate
      ansible.builtin.fail:
        msg: >-
          A server on this host does not serve the new certificate.
          Check that its tls-cert-file is {{ tls_folder }}/server.crt.
      when:
        - not ansible_check_mode
        - handshakes | reject('contains', leaf.stdout) | list | length > 0

    - name: Check the deployment
      ansible.builtin.import_role:
        name: redis_ha.sentinel.postcheck
