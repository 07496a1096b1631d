# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Starts the Sentinel of a host with a certificate. If the certificate is not valid, the move must be refused.
---
- name: Start the Sentinel with the certificate
  ansible.builtin.raw: |
    set -eu
    pid=$(cat /run/redis/sentinel.pid)
    kill $pid
    timeout 60 sh -c "while kill -0 $pid 2>/dev/null; do sleep 0.1; done"
    sed -i -E 's|^(tls-(cert\|key)-file ).*[.]|\1"{{ file }}.|; /^tls-(cert\|key)-file/s/"?$/"/' /etc/redis/sentinel.conf
    runuser -u redis -- redis-server /etc/redis/sentinel.conf --sentinel
    grep -c '{{ file }}' /etc/redis/sentinel.conf
  register: started
  changed_when: true
  failed_when: started.rc != 0 or started.stdout_lines | last != '2'
  vars:
    ansible_host: "{{ hostvars[shown.host].container }}"
    file: "{{ tls_folder }}/{{ shown.certificate }}"

- name: Be refused
  redis_ha.sentinel.failover:
    sentinels: "{{ sentinels }}"
    master_name: "{{ master_name }}"
  args: "{{ access }}"
  delegate_to: localhost
  register: refused
  failed_when: >-
    refused.outcome | default('') != 'refused' or refused.changed or refused.error != 'sentinel_tls' or
    refused.msg != 'Sentinel ' ~ last_sentinel ~ ': ' ~ failed ~ ' ' ~ problems[shown.certificate] ~ '. ' ~ remedies[shown.certificate]
  when: shown.certificate in problems
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
