# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Move a host's masters and replicas to a new host
    version_added: 1.0.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Attaches the new host's servers as replicas, and waits until they are in sync. It then moves the masters off the
        old host, detaches its nodes, and makes the Sentinels forget them.
      - The role does not install or start Redis. First start an empty server on the new host for each node of the old
        one. In check mode it only shows the plan.
      - Sets C(replace_host_plan) to the result of M(redis_ha.sentinel.replace_host_info).
    options:
      replace_host_old:
        description:
          - The host to replace, by name or IP address. It may be down.
        type: str
        required: true
      replace_host_new:
        description:
          - The host that takes its place, by name or IP address.
        type: str
        required: true
      replace_host_ports:
        description:
          - Maps a master's name to the port of its server on the new host. Defaults to the port of the old node.
        type: dict
      replace_host_stop_sentinel_tasks:
        description:
          - Your own task file that stops the old host's Sentinel, once its nodes are detached. The tasks run on the
            play's host, so use C(delegate_to).
          - Without it, that Sentinel keeps running, and the result says so. Stop it yourself, and run the role again.
        type: path
      replace_host_accept_loss:
        description:
          - Whether to use new servers that are not empty. B(Their data is deleted.) It also accepts one that lacks a
            module of the master. This setting does not affect the switchovers.
        type: bool
        default: false
      replace_host_not_after:
        description:
          - The end of your maintenance window. Neither the run nor a switchover starts after it. Give a time such as
            C(2026-01-31T02:00:00Z), or a duration from the start of the role such as C(10m).
        type: str
      replace_host_timeout:
        description:
          - Time in seconds to wait for each new server to synchronize with its master.
        type: float
        default: 3600.0
      replace_host_stall_timeout:
        description:
          - Fail if the synchronization makes no progress for this many seconds.
        type: float
        default: 300.0
      # BEGIN generated: move variables. Edit plugins/module_utils/_model/move_options.py, and run make generate.
      replace_host_move_strategy:
        description:
          - How to switch over. V(auto) uses a method that loses no writes as long as the master is up.
          - See O(redis_ha.sentinel.failover#module:strategy).
        type: str
        choices: ["auto", "fenced", "coordinated", "plain"]
        default: "auto"
      replace_host_promotion:
        description:
          - "Who promotes the replica in a V(fenced) switchover: this collection (V(program)) or Sentinel
            (V(sentinel))."
          - See O(redis_ha.sentinel.failover#module:promotion).
        type: str
        choices: ["auto", "program", "sentinel"]
        default: "auto"
      replace_host_move_accept_loss:
        description:
          - Whether to go ahead although acknowledged writes may be lost. This allows the strategy V(plain) on a running
            master, and B(also allows promoting a replica that is known to lack data).
          - See O(redis_ha.sentinel.failover#module:accept_loss).
        type: bool
        default: false
      replace_host_min_sentinels:
        description:
          - Number of Sentinels that must respond, from 1 to 1000. Defaults to all known Sentinels.
          - V(0) means not set. Defaults to C(redis_ha_min_sentinels). See
            O(redis_ha.sentinel.failover#module:min_sentinels).
        type: int
        default: 0
      replace_host_max_lag_bytes:
        description:
          - How many bytes a replica may be behind the master at the start and still be eligible. At least 0.
          - Defaults to C(redis_ha_max_lag_bytes). See O(redis_ha.sentinel.failover#module:max_lag_bytes).
        type: int
        default: 10485760
      replace_host_catch_up_timeout:
        description:
          - How many seconds writes may stay paused while the replicas catch up. If they need longer, writes resume and
            the master is not moved. From 0.05 to 60.
          - See O(redis_ha.sentinel.failover#module:catch_up_timeout).
        type: float
        default: 1.0
      replace_host_move_timeout:
        description:
          - How many seconds to wait for the promotion, and then for the replicas to follow the new master. From 5 to
            86400.
          - See O(redis_ha.sentinel.failover#module:timeout).
        type: float
        default: 120.0
      replace_host_waivers:
        description:
          - Names of checks whose failure you accept, such as V(takeover_settings).
          - Accepts a comma-separated string. Adds to C(redis_ha_waivers). See
            O(redis_ha.sentinel.failover#module:waivers).
        type: list
        elements: str
      replace_host_rewrite_config:
        description:
          - Whether the nodes save their new roles with C(CONFIG REWRITE). Set to V(false) if their configuration files
            are read-only or managed elsewhere. A node that restarts then comes back in the role that its file gives it.
          - Defaults to C(redis_ha_rewrite_config). See O(redis_ha.sentinel.failover#module:rewrite_config).
        type: bool
        default: true
      replace_host_disconnect_clients:
        description:
          - When a V(fenced) switchover closes client connections, which makes the clients look up the new master.
          - Defaults to C(redis_ha_disconnect_clients). See O(redis_ha.sentinel.failover#module:disconnect_clients).
        type: str
        choices: ["auto", "late"]
        default: "auto"
      replace_host_client_libraries:
        description:
          - Which client libraries your applications use, so that each connection is closed at the right moment. Only
            needed if C(CLIENT LIST) does not show the library, as before Redis 7.2.
          - Accepts a comma-separated string. Defaults to C(redis_ha_client_libraries). See
            O(redis_ha.sentinel.failover#module:client_libraries).
        type: list
        elements: str
      # END generated
      replace_host_confirm:
        description:
          - Whether to show the plan and ask for confirmation before any change. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      replace_host_history_file:
        description:
          - History file on the controller. A line is appended for each master that the run moves or fails to move. Empty for none.
        type: path
      replace_host_report:
        description:
          - Whether to write a report. The variables of P(redis_ha.sentinel.report#role) set its location.
        type: bool
        default: true
      replace_host_set_stats:
        description:
          - Whether to export the result as C(redis_ha_replace_host) with M(ansible.builtin.set_stats), for the next job
            of an AWX workflow.
        type: bool
        default: true
      replace_host_delegate_to:
        description:
          - The host that connects to the Sentinels and nodes. Defaults to C(redis_ha_delegate_to).
          - With a group or a list, the first host that is reachable and has redis-py is used. Hosts under maintenance
            are tried last. The controller's environment variables, such as passwords, are not passed to another host.
        type: raw
        default: "localhost"
      replace_host_run_once:
        description:
          - Whether the play's hosts all belong to one deployment. Defaults to C(redis_ha_run_once).
          - Set it to V(false) if they belong to several. Either way, the role runs once per deployment in each batch,
            not once per host.
        type: bool
        default: true
      replace_host_python_interpreter:
        description:
          - Path of the Python that runs the modules. It needs redis-py. Defaults to C(redis_ha_python_interpreter).
          - If neither is set, the controller uses the Python that runs Ansible, and other hosts use their inventory
            setting.
        type: str
      redis_ha_other_variables:
        description:
          - Names of your own variables that look like this collection's, such as C(failover_mode). List them here so
            that they are not reported as typos. Accepts a comma-separated string.
        type: list
        elements: str
      # BEGIN generated: role variables. Edit plugins/module_utils/_ansible/connection_options.py, and run make generate.
      redis_ha_sentinels:
        description:
          - The Sentinels to connect to, each as C(host:port), or as C(host) for port 26379. Accepts a comma-separated
            string. One is enough, because the others are discovered, but list several in case one is down.
          - If omitted or empty, the environment variable E(REDIS_SENTINELS), then V(127.0.0.1:26379).
        type: list
        elements: raw
      redis_ha_sentinel_username:
        description:
          - User name for the Sentinels. Requires Redis 6.2 or later. Omit it to authenticate with a password only.
          - If omitted or empty, the environment variable E(REDIS_SENTINEL_USERNAME).
        type: str
      redis_ha_sentinel_password:
        description:
          - Password for the Sentinels.
          - If omitted or empty, the environment variable E(REDIS_SENTINEL_PASSWORD).
          - Keep it in Ansible Vault.
        type: str
        no_log: true
      redis_ha_redis_username:
        description:
          - User name for the data nodes. Omit it to authenticate with a password only.
          - If omitted or empty, the environment variable E(REDIS_USERNAME).
        type: str
      redis_ha_redis_password:
        description:
          - Password for the data nodes, that is, the master and its replicas.
          - If omitted or empty, the environment variable E(REDIS_PASSWORD).
          - Keep it in Ansible Vault.
        type: str
        no_log: true
      redis_ha_tls:
        description:
          - Whether to use TLS for the data nodes, and for the Sentinels unless O(redis_ha_sentinel_tls) is set.
          - If omitted, the environment variable E(REDIS_TLS), then V(false).
        type: bool
      redis_ha_sentinel_tls:
        description:
          - Whether to use TLS for the Sentinels, if that differs from O(redis_ha_tls).
          - If omitted, the environment variable E(REDIS_SENTINEL_TLS).
        type: bool
      redis_ha_validate_certs:
        description:
          - Whether a server's certificate must be signed by a trusted CA and match the host name.
          - If omitted, the environment variable E(REDIS_VALIDATE_CERTS), then V(true).
        type: bool
      redis_ha_tls_check_hostname:
        description:
          - Whether a server's certificate must match the host name. Set it to V(false) if the servers share a
            certificate that does not name them. The CA and the dates are still checked.
          - If omitted, the environment variable E(REDIS_TLS_CHECK_HOSTNAME), then V(true).
        type: bool
        version_added: "1.3.0"
      redis_ha_ca_certs:
        description:
          - File with the CA certificates to trust, in PEM format. Defaults to the system's CA certificates.
          - If omitted or empty, the environment variable E(REDIS_CA_CERTS).
        type: path
      redis_ha_client_cert_file:
        description:
          - File with the client certificate, in PEM format. Requires O(redis_ha_client_key_file).
          - If omitted or empty, the environment variable E(REDIS_CLIENT_CERT_FILE).
        type: path
      redis_ha_client_key_file:
        description:
          - File with the key of the client certificate, in PEM format. Requires O(redis_ha_client_cert_file).
          - If omitted or empty, the environment variable E(REDIS_CLIENT_KEY_FILE).
        type: path
      redis_ha_connect_timeout:
        description:
          - Timeout in seconds for connecting, and for each reply. From 0.1 to 60.
          - If omitted, V(3.0).
        type: float
      redis_ha_address_map:
        description:
          - Addresses to connect to, if they differ from those that Sentinel announces (NAT, containers). Maps
            C(host:port) or C(host), as Sentinel announces it, to C(host:port) or C(host).
        type: dict
      redis_ha_renamed_commands:
        description:
          - Commands that are renamed with C(rename-command) on the data nodes. Maps, for example, C(CONFIG) to
            C(ADMINCONFIG).
          - Keep it in Ansible Vault.
        type: dict
        no_log: true
      # END generated
