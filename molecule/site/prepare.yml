# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Make the inner network
  import_playbook: ../shared/inner_network.yml

- name: Make the deployments
  import_playbook: ../shared/prepare.yml

- name: Let an operator in
  hosts: site
  tasks:
    - name: Add a user with sudo and the services, and start sshd
      ansible.builtin.raw: |
        set -eu
        useradd --create-home --password '*' deploy
        echo 'deploy ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/deploy
        for name in server sentinel; do
          printf '%s\n' {{ lookup('ansible.builtin.file', 'service.sh') | quote }} | install /dev/stdin /etc/init.d/redis-$name
        done
        mkdir -p /run/sshd /home/deploy/.ssh
        /usr/sbin/sshd -o UsePAM=no
      changed_when: true

    - name: Count the connections that come from outside the deployment
      ansible.builtin.raw: |
        set -eu
        iptables -N strangers
        iptables -A INPUT -s 127.0.0.1,{{ groups.prod | map('extract', hostvars, 'inner_address') | join(',') }} -j ACCEPT
        iptables -A INPUT -p tcp --syn -j strangers
      changed_when: true
      when: deployment == 'prod'
