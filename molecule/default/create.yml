# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Create three hosts in containers
  hosts: localhost
  gather_facts: false
  vars:
    checkout: "{{ playbook_dir | dirname | dirname }}"
    namespace_folder: "{{ checkout }}/.cache/collections/ansible_collections/redis_ha"
    containers: "{{ groups['redis'] | map('extract', hostvars, 'container') }}"
    # By this label, `make molecule` finds the containers of a run that was killed.
    label: redis-ha-sentinel.run={{ lookup('ansible.builtin.env', 'LAB_RUN', default=network) }}
  tasks:
    - name: Look for Docker
      ansible.builtin.command: docker version
      register: docker
      changed_when: false
      failed_when: false

    - name: Stop without Docker
      ansible.builtin.fail:
        msg: |-
          This scenario needs Docker, but `docker version` failed: {{ docker.stderr | default(docker.msg, true) }}
          Install and start Docker, and make sure that your user may use it (for example, by joining the group docker).
          To watch a switchover without Docker, run `make demo`.
      when: docker.rc != 0

    - name: Create the folder for the collection
      ansible.builtin.file:
        path: "{{ namespace_folder }}"
        state: directory
        mode: u+rwx

    - name: Link the checkout as redis_ha.sentinel
      ansible.builtin.file:
        path: "{{ namespace_folder }}/sentinel"
        src: ../../../..
        state: link
        follow: false

    - name: Build the image from tests/images/Dockerfile
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, lab.containers.images, redis-7.0]
      environment:
        PYTHONPATH: "{{ checkout }}/tests"
      register: built
      changed_when: "'nothing' not in built.stdout"

    - name: Create the network
      ansible.builtin.command: docker network create --label {{ label }} {{ network }}
      changed_when: true

    # With rootless Docker or Docker Desktop, the controller can reach a container only through published ports.
    - name: Start the containers
      ansible.builtin.command: >-
        docker run --detach --init --name {{ item }} --label {{ label }} --network {{ network }}
        --publish 127.0.0.1::6379 --publish 127.0.0.1::26379 redis-ha-sentinel-test:redis-7.0
      loop: "{{ containers }}"
      changed_when: true

    - name: Read their addresses and ports
      ansible.builtin.command: docker container inspect {{ containers | join(' ') }}
      register: inspected
      changed_when: false

    - name: Add them to the inventory
      ansible.builtin.template:
        src: addresses.yml.j2
        dest: "{{ molecule_ephemeral_directory }}/inventory/addresses.yml"
        mode: "0644"
