# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Move masters back to where they were
    version_added: 0.1.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Moves every master that is not where it is to be, several at once, as M(redis_ha.sentinel.drain) does. The others stay.
      - In check mode it plans.
      - Leaves what the module returned, for each host that masters leave, in the variable C(move_back_result), under C(results).
    options:
      move_back_targets:
        description:
          - Where each master is to be, as C(host:port), by its name.
        type: dict
      move_back_state_file:
        description:
          - Where there are no O(move_back_targets), the file on the controller that the role P(redis_ha.sentinel.rolling#role) has written.
          - A relative path begins in the folder in which Ansible was started.
        type: path
      move_back_max_parallel:
        description:
          - How many masters are moved at once, at most.
        type: int
        default: 4
      move_back_min_sentinels:
        description:
          - How many Sentinels must answer. V(0) stands for all that are known. If left out, the variable C(redis_ha_min_sentinels).
        type: int
        default: 0
      move_back_max_lag_bytes:
        description:
          - How far behind the master a replica may be, in bytes. If left out, the variable C(redis_ha_max_lag_bytes).
        type: int
        default: 10485760
      move_back_waivers:
        description:
          - Names of checks whose critical finding is accepted; a text separated by commas will do. Those of C(redis_ha_waivers) count, too.
        type: list
        elements: str
      move_back_rewrite_config:
        description:
          - Whether the nodes save their new roles in their files; see O(redis_ha.sentinel.failover#module:rewrite_config).
          - If left out, the variable C(redis_ha_rewrite_config).
        type: bool
        default: true
      move_back_disconnect_clients:
        description:
          - When the connections to the old master are closed; see O(redis_ha.sentinel.failover#module:disconnect_clients).
          - If left out, the variable C(redis_ha_disconnect_clients).
        type: str
        choices: [auto, late]
        default: "auto"
      move_back_confirm:
        description:
          - Whether to show the plan and ask a person before anything is changed. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      move_back_not_after:
        description:
          - The end of the window, in the forms of O(redis_ha.sentinel.failover#module:not_after). A duration counts from the start of the role.
        type: str
      move_back_history_file:
        description:
          - File on the controller to which a line is added for each master that the run moves or fails to move. Empty for none.
        type: path
      move_back_report:
        description:
          - Whether to write a report. The variables of P(redis_ha.sentinel.report#role) say where.
        type: bool
        default: true
      move_back_set_stats:
        description:
          - Whether to export the result as C(redis_ha_move_back) with M(ansible.builtin.set_stats), for the next node of a workflow.
        type: bool
        default: true
      move_back_delegate_to:
        description:
          - >-
            Host on which the modules run: the controller, or a host from which Sentinels and nodes can be reached.
          - If left out, the variable C(redis_ha_delegate_to). Environment variables reach the modules on the controller only.
        type: str
        default: "localhost"
      move_back_python_interpreter:
        description:
          - Python that runs the modules; it needs redis-py.
          - If left out, the variable C(redis_ha_python_interpreter), then Ansible's own Python if O(move_back_delegate_to=localhost) (a C(localhost) in
            the inventory would use the system's), else what the inventory says of that host.
        type: str
      redis_ha_other_variables:
        description:
          - Names of variables that belong to something else, although they look like variables of this collection. They are not refused.
            A text separated by commas will do.
        type: list
        elements: str
      # BEGIN generated: role variables. Edit plugins/module_utils/_ansible/connection_options.py, and run make generate.
      redis_ha_sentinels:
        description:
          - Sentinels to begin with, each as C(host:port) or C(host); a text separated by commas will do. One is enough, the others are discovered.
          - If left out or empty, the environment variable E(REDIS_SENTINELS), then V(127.0.0.1:26379).
        type: list
        elements: raw
      redis_ha_sentinel_username:
        description:
          - User name for the Sentinels. Sentinel knows user names since Redis 6.2; leave it out for a password alone.
          - If left out or empty, the environment variable E(REDIS_SENTINEL_USERNAME).
        type: str
      redis_ha_sentinel_password:
        description:
          - Password for the Sentinels.
          - If left out or empty, the environment variable E(REDIS_SENTINEL_PASSWORD).
          - Keep it in Ansible Vault.
        type: str
        no_log: true
      redis_ha_redis_username:
        description:
          - User name for the data nodes; leave it out for a password alone.
          - If left out or empty, the environment variable E(REDIS_USERNAME).
        type: str
      redis_ha_redis_password:
        description:
          - Password for the data nodes.
          - If left out or empty, the environment variable E(REDIS_PASSWORD).
          - Keep it in Ansible Vault.
        type: str
        no_log: true
      redis_ha_tls:
        description:
          - Whether to speak TLS to the data nodes, and to the Sentinels unless O(redis_ha_sentinel_tls) says otherwise.
          - If left out, the environment variable E(REDIS_TLS), then V(false).
        type: bool
      redis_ha_sentinel_tls:
        description:
          - Whether to speak TLS to the Sentinels, where that differs from O(redis_ha_tls).
          - If left out, the environment variable E(REDIS_SENTINEL_TLS).
        type: bool
      redis_ha_validate_certs:
        description:
          - Whether a server's certificate must be signed by a trusted CA and name the host that is connected to.
          - If left out, the environment variable E(REDIS_VALIDATE_CERTS), then V(true).
        type: bool
      redis_ha_ca_certs:
        description:
          - File with the CA certificates to trust, in PEM form. Without it, those of the system are trusted.
          - If left out or empty, the environment variable E(REDIS_CA_CERTS).
        type: path
      redis_ha_client_cert_file:
        description:
          - File with the client certificate, in PEM form. Needs O(redis_ha_client_key_file).
          - If left out or empty, the environment variable E(REDIS_CLIENT_CERT_FILE).
        type: path
      redis_ha_client_key_file:
        description:
          - File with the key of the client certificate, in PEM form. Needs O(redis_ha_client_cert_file).
          - If left out or empty, the environment variable E(REDIS_CLIENT_KEY_FILE).
        type: path
      redis_ha_connect_timeout:
        description:
          - How many seconds a connection, and a reply, may take. From 0.1 to 60.
          - If left out, V(3.0).
        type: float
      redis_ha_address_map:
        description:
          - Where servers are reached from here, if not at the address that Sentinel announces (NAT, containers). Maps C(host:port) or C(host), as Sentinel
            announces it, to C(host:port) or C(host).
        type: dict
      redis_ha_renamed_commands:
        description:
          - What the data nodes call commands that C(rename-command) renamed there. Maps, for example, C(CONFIG) to C(ADMINCONFIG).
          - Keep it in Ansible Vault.
        type: dict
        no_log: true
      # END generated
