# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Keep the nodes on some hosts from being promoted
    version_added: 0.1.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Runs M(redis_ha.sentinel.cordon) in a maintenance window, with a report and a line in the history.
      - The module's result is in the variable C(cordon_result).
    options:
      cordon_hosts:
        description:
          - The hosts, by name or IP address. Hosts and groups of the inventory work, too.
        type: list
        elements: str
        required: true
      cordon_state:
        description:
          - V(present) cordons the nodes. V(absent) restores their priorities.
        type: str
        choices: [present, absent]
        default: present
      cordon_master_name:
        description:
          - Change only the nodes of this master. By default, those of every master.
          - C(redis_ha_master_name) counts only as an extra variable.
        type: str
      cordon_rewrite_config:
        description:
          - Whether the nodes save their priorities with C(CONFIG REWRITE). If left out, the variable C(redis_ha_rewrite_config).
        type: bool
        default: true
      cordon_timeout:
        description:
          - Seconds to wait until the Sentinels have read the priorities.
        type: float
        default: 60.0
      cordon_not_after:
        description:
          - A time in UTC, or a duration from the start. After it, no change begins.
        type: str
      cordon_confirm:
        description:
          - Whether to show the plan and ask a person before anything is changed. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      cordon_history_file:
        description:
          - File on the controller to which a line is added for each run. Empty for none.
        type: path
      cordon_report:
        description:
          - Whether to write a report. The variables of P(redis_ha.sentinel.report#role) say where.
        type: bool
        default: true
      cordon_set_stats:
        description:
          - Whether to hand the result on as C(redis_ha_cordon) with M(ansible.builtin.set_stats), for the next node of a workflow.
        type: bool
        default: true
      cordon_delegate_to:
        description:
          - >-
            Host on which the modules run: the controller, or a host from which Sentinels and nodes can be reached.
          - If left out, the variable C(redis_ha_delegate_to). Environment variables reach the modules on the controller only.
        type: str
        default: "localhost"
      cordon_run_once:
        description:
          - Whether the role acts once for all hosts of the play.
          - If left out, the variable C(redis_ha_run_once). Set it to V(false) where each host of the play stands for a deployment of its own.
        type: bool
        default: true
      cordon_python_interpreter:
        description:
          - Python that runs the modules; it needs redis-py.
          - If left out, the variable C(redis_ha_python_interpreter), then Ansible's own Python if O(cordon_delegate_to=localhost) (a C(localhost) in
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
