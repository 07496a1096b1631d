# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Replace a host without losing a write
    version_added: 0.1.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Attaches the servers of the new host, compares them with their masters, moves the masters off the old host, detaches its nodes,
        and lets the Sentinels forget them.
      - It installs and starts nothing. For each node of the old host, an empty server must run on the new one.
      - In check mode it shows the plan. It leaves what M(redis_ha.sentinel.replace_host_info) returned in the variable C(replace_host_plan).
    options:
      replace_host_old:
        description:
          - The host that leaves, by name or IP address. It may be dead.
        type: str
        required: true
      replace_host_new:
        description:
          - The host that takes its place, by name or IP address.
        type: str
        required: true
      replace_host_ports:
        description:
          - Leads from the name of a master to the port of its server on the new host. By default that is the port of the old node.
        type: dict
      replace_host_stop_sentinel_tasks:
        description:
          - File of tasks that stop the Sentinel of the old host, once its nodes are detached. They run on the host of the play, so use C(delegate_to).
          - If empty, that Sentinel stays, and the result says so. Stop it yourself, and run again.
        type: path
      replace_host_accept_loss:
        description:
          - Whether the new servers may hold data, which are then deleted. No move ever accepts a loss.
        type: bool
        default: false
      replace_host_not_after:
        description:
          - A time in UTC, or a duration from the start. After it the run does not begin, and moves no master. Empty for no limit.
        type: str
      replace_host_timeout:
        description:
          - How many seconds each new server may take to copy its master.
        type: float
        default: 3600.0
      replace_host_stall_timeout:
        description:
          - How many seconds to wait while a copy makes no progress.
        type: float
        default: 300.0
      replace_host_min_sentinels:
        description:
          - How many Sentinels must answer. V(0) stands for all that are known. If left out, the variable C(redis_ha_min_sentinels).
        type: int
        default: 0
      replace_host_max_lag_bytes:
        description:
          - How far behind the master a replica may be, in bytes. If left out, the variable C(redis_ha_max_lag_bytes).
        type: int
        default: 10485760
      replace_host_waivers:
        description:
          - Names of checks whose critical finding is accepted; a text separated by commas will do. Those of C(redis_ha_waivers) count, too.
        type: list
        elements: str
      replace_host_rewrite_config:
        description:
          - Whether the nodes save their new roles in their files; see O(redis_ha.sentinel.failover#module:rewrite_config).
          - If left out, the variable C(redis_ha_rewrite_config).
        type: bool
        default: true
      replace_host_disconnect_clients:
        description:
          - When the connections to the old master are closed; see O(redis_ha.sentinel.failover#module:disconnect_clients).
          - If left out, the variable C(redis_ha_disconnect_clients).
        type: str
        choices: [auto, late]
        default: "auto"
      replace_host_confirm:
        description:
          - Whether to show the plan and ask a person before anything is changed. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      replace_host_history_file:
        description:
          - File on the controller to which a line is added for each master that the run moves or fails to move. Empty for none.
        type: path
      replace_host_report:
        description:
          - Whether to write a report. The variables of P(redis_ha.sentinel.report#role) say where.
        type: bool
        default: true
      replace_host_set_stats:
        description:
          - Whether to hand the result on as C(redis_ha_replace_host) with M(ansible.builtin.set_stats), for the next node of a workflow.
        type: bool
        default: true
      replace_host_delegate_to:
        description:
          - >-
            Host on which the modules run: the controller, or a host from which Sentinels and nodes can be reached.
          - If left out, the variable C(redis_ha_delegate_to). Environment variables reach the modules on the controller only.
        type: str
        default: "localhost"
      replace_host_run_once:
        description:
          - Whether the role acts once for all hosts of the play.
          - If left out, the variable C(redis_ha_run_once). Set it to V(false) where each host of the play stands for a deployment of its own.
        type: bool
        default: true
      replace_host_python_interpreter:
        description:
          - Python that runs the modules; it needs redis-py.
          - If left out, the variable C(redis_ha_python_interpreter), then Ansible's own Python if O(replace_host_delegate_to=localhost) (a C(localhost) in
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
