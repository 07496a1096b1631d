# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
- name: Move the master over TLS
  hosts: tls[0]
  vars:
    report_directory: "{{ lookup('ansible.builtin.env', 'LAB_RESULTS') }}/report-tls"
    # The target is named, so that verify.yml knows where the master has to be.
    failover_target: "{{ hostvars['tls-2'].address }}:{{ node_port }}"
  tasks:
    - name: Begin to write
      ansible.builtin.import_tasks: ../shared/tasks/load_started.yml

    - name: Check, move, check, report
      ansible.builtin.include_role:
        name: redis_ha.sentinel.failover

    - name: End the writing
      ansible.builtin.import_tasks: ../shared/tasks/load_stopped.yml
      vars:
        load_name: tls
        load_moves: ["{{ failover_result }}"]
        load_master: "{{ failover_target }}"

    - name: It was moved where it should go
      ansible.builtin.assert:
        that:
          - failover_result.outcome == 'switched'
          - failover_result.strategy == 'fenced'
          - failover_result.new_master.host == hostvars['tls-2'].address
        quiet: true

- name: See what there is before anything is refused
  hosts: tls
  tasks:
    - name: Read the state
      ansible.builtin.import_tasks: ../shared/tasks/state.yml

    - name: Keep it
      ansible.builtin.set_fact:
        before: "{{ state.stdout }}"

- name: Be refused
  hosts: tls[0]
  vars:
    master: "{{ hostvars['tls-2'].address }}:{{ node_port }}"
    replica: "{{ hostvars['tls-3'].address }}:{{ node_port }}"
    last_sentinel: "{{ sentinels | last }}"
    foreign: "{{ certificates }}-foreign"
    patient_port: 26380
    hasty_port: 26381
    only_ca: {tls: true, ca_certs: "{{ certificates }}/ca.crt"}
    check_tls: Set client_cert_file and client_key_file to a valid certificate from the servers' CA, and check ca_certs.
    also_client: Unless the servers have tls-auth-clients no, also set client_cert_file and client_key_file.
    no_tls: Use its TLS port, or turn off tls or sentinel_tls. If this is its TLS port, it may be stalled.
    check_option: Check that each option names the right file, on the host that runs the module.
    failed: "the TLS handshake failed:"
    unknown_authority: its certificate is not signed by a trusted CA (self-signed certificate in certificate chain)
    client_refused: it rejects the client certificate, or requires one
    problems:
      expired: its certificate has expired
      future: its certificate is not valid yet
      wrong-name: its certificate does not cover this address (IP address mismatch, certificate is not valid for '{{ hostvars[shown.host].address }}')
    remedies:
      expired: >-
        Renew the server's certificate, or that of its CA. To load the renewed file, send each node
        CONFIG SET tls-cert-file PATH, even if the path is the same, and restart the Sentinels one at a time.
        If no certificate has expired, correct the clock of the host that runs the module.
      future: Correct the clock of the host that runs the module, or wait until the certificate is valid.
      wrong-name: >-
        If the servers share a certificate that does not name them, set tls_check_hostname=false: the CA is still
        checked. Otherwise add this host to the certificate, or use address_map to connect by a name that the certificate has.
    closed: each closes the connection without an answer, so it may accept only TLS
  tasks:
    - name: Start Sentinels that do not speak TLS, one that waits for a first word and one that turns strangers away at once
      ansible.builtin.raw: |
        set -eu
        start() {
          install -o redis -g redis /dev/null /tmp/$1.conf
          runuser -u redis -- redis-server /tmp/$1.conf --sentinel --port $2 --protected-mode $3 --daemonize yes --pidfile /run/redis/$1.pid
          timeout 60 sh -c "until redis-cli -p $2 PING | grep -q PONG; do sleep 0.1; done"
        }
        start patient {{ patient_port }} no
        start hasty {{ hasty_port }} yes
      changed_when: true

    - name: Be wrong oneself
      redis_ha.sentinel.failover:
        sentinels: "{{ asked }}"
        master_name: "{{ master_name }}"
      args: "{{ item.access }}"
      delegate_to: localhost
      register: refused
      failed_when: >-
        refused.outcome | default('') != 'refused' or refused.changed or refused.error != item.error or
        said != expected ~ '. ' ~ item.remedy
      vars:
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        each: "{{ item.each | default('') }}"
        asked: "{{ item.sentinels | default(sentinels[:1] if 'or_closed' in item else sentinels) }}"
        expected: "{{ item.msg | default(('Sentinels ' if asked[1:] else 'Sentinel ') ~ asked | join(', ') ~ ': ' ~ each) }}"
        # The reason for which the server refuses the certificate may arrive, or only the end of the connection.
        # Several Sentinels would then share a sentence only by chance, so one is asked.
        said: "{{ refused.msg | replace('it closed the connection; perhaps ' ~ client_refused, client_refused ~ ' (' ~ item.or_closed | default('') ~ ')') }}"
      loop_control:
        label: "{{ item.name }}"
      loop:
        - name: The CA is another one
          access: "{{ access | combine({'ca_certs': certificates ~ '/other-ca.crt'}) }}"
          error: sentinel_tls
          each: "{{ failed }} {{ unknown_authority }}"
          remedy: Set ca_certs to the file of the servers' CA. {{ also_client }}
        - name: Without a client certificate
          access: "{{ only_ca }}"
          error: sentinel_tls
          each: "{{ failed }} {{ client_refused }} (certificate required)"
          or_closed: certificate required
          remedy: "{{ check_tls }}"
        - name: A client certificate that is signed by somebody else
          access: "{{ only_ca | combine({'client_cert_file': foreign ~ '/client.crt', 'client_key_file': foreign ~ '/client.key'}) }}"
          error: sentinel_tls
          each: "{{ failed }} {{ client_refused }} (unknown ca)"
          or_closed: unknown ca
          remedy: "{{ check_tls }}"
        - name: A client certificate that has expired
          access: "{{ only_ca | combine({'client_cert_file': certificates ~ '/expired.crt', 'client_key_file': certificates ~ '/expired.key'}) }}"
          error: sentinel_tls
          each: "{{ failed }} {{ client_refused }} (certificate expired)"
          or_closed: certificate expired
          remedy: "{{ check_tls }}"
        - name: A client certificate that is not valid yet
          access: "{{ only_ca | combine({'client_cert_file': certificates ~ '/future.crt', 'client_key_file': certificates ~ '/future.key'}) }}"
          error: sentinel_tls
          each: "{{ failed }} {{ client_refused }} (bad certificate)"
          or_closed: bad certificate
          remedy: "{{ check_tls }}"
        - name: TLS where nobody speaks it, and the server waits for a first word
          sentinels: ["{{ hostvars['tls-1'].address }}:{{ patient_port }}"]
          access: "{{ access | combine({'connect_timeout': 1}) }}"
          error: sentinel_unreachable
          each: the TLS handshake timed out; perhaps it does not use TLS
          remedy: "{{ no_tls }}"
        - name: TLS where nobody speaks it, and the server has the first word
          sentinels: ["{{ hostvars['tls-1'].address }}:{{ hasty_port }}"]
          access: "{{ access }}"
          error: sentinel_tls
          each: "{{ failed }} it does not use TLS"
          remedy: "{{ no_tls }}"
        - name: Without TLS
          access: {}
          error: sentinel_unreachable
          each: "{{ closed }}"
          remedy: Set tls=true and ca_certs. {{ also_client }}
        - name: A key behind a passphrase
          access: "{{ access | combine({'client_key_file': certificates ~ '/client-locked.key'}) }}"
          error: option_invalid
          msg: >-
            client_cert_file={{ certificates }}/client.crt and client_key_file={{ certificates }}/client-locked.key cannot be loaded as a
            certificate and key in PEM form without a passphrase
          remedy: "{{ check_option }}"

    - name: End the Sentinels that do not speak TLS
      ansible.builtin.raw: set -eu; kill $(cat /run/redis/patient.pid /run/redis/hasty.pid)
      changed_when: true

    - name: Meet a node whose certificate does not hold
      ansible.builtin.include_tasks: tasks/node_shows.yml
      loop_control:
        loop_var: shown
        label: "{{ shown.host }} shows {{ shown.certificate }}"
      loop:
        - {host: tls-2, certificate: expired, address: "{{ master }}"}
        - {host: tls-3, certificate: future, address: "{{ replica }}"}
        - {host: tls-3, certificate: wrong-name, address: "{{ replica }}"}

    - name: Meet a Sentinel whose certificate does not hold
      ansible.builtin.include_tasks: tasks/sentinel_shows.yml
      loop_control:
        loop_var: shown
        label: "{{ shown.host }} shows {{ shown.certificate }}"
      loop:
        - {host: tls-3, certificate: expired}
        - {host: tls-3, certificate: future}
        - {host: tls-3, certificate: wrong-name}
        - {host: tls-3, certificate: server}

- name: See that nothing was changed
  hosts: tls
  tasks:
    - name: Read the state again
      ansible.builtin.import_tasks: ../shared/tasks/state.yml

    - name: It is what it was
      ansible.builtin.assert:
        that: state.stdout == before
        fail_msg: "{{ before.splitlines() | symmetric_difference(state.stdout_lines) }}"
        quiet: true
