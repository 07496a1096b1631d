# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make the hosts
  hosts: all
  tasks:
    - name: Start the container
      ansible.builtin.import_tasks: ../shared/tasks/container.yml

- name: Make the certificates
  hosts: tls[0]
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    names: "{{ deployment_hosts | map('extract', hostvars, 'address') }}"
  tasks:
    - name: Make a CA and what it signs, good and bad
      ansible.builtin.command:
        argv: "{{ [ansible_playbook_python, '-m', 'lab.servers.certificates', certificates] + names + ['127.0.0.1'] }}"
        creates: "{{ certificates }}"

    - name: Make another deployment's, which nobody here has reason to trust
      ansible.builtin.command:
        argv: "{{ [ansible_playbook_python, '-m', 'lab.servers.certificates', certificates ~ '-foreign'] + names }}"
        creates: "{{ certificates }}-foreign"

- name: Make the deployment
  hosts: tls
  tasks:
    - name: Put the certificates there
      ansible.builtin.raw: >-
        tar -C {{ certificates }} -c . | docker exec --interactive {{ container }}
        sh -c 'mkdir -p {{ tls_folder }} && tar -C {{ tls_folder }} -x && chown -R redis:redis {{ tls_folder }} && chmod 755 {{ tls_folder }}'
      changed_when: true
      delegate_to: localhost
      vars:
        ansible_connection: local

    - name: Configure and start the servers
      ansible.builtin.import_tasks: ../shared/tasks/servers.yml
