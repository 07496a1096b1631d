# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Test the automatic failover of a deployment that may be disrupted
    version_added: 1.0.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Pauses the master, times Sentinel's automatic failover, resumes the old master even on failure, waits until the deployment is healthy, and moves the
        master back.
      - Writes pause for seconds, and writes that were not replicated are lost. Requires O(drill_allowed) and O(drill_expected_master), and a deployment that
        passes the role P(redis_ha.sentinel.precheck#role).
      - In check mode it runs the checks and shows the plan.
      - Stores the measurements in the variable C(drill_result).
    options:
      drill_master_name:
        description:
          - Name of the master in Sentinel. Defaults to C(redis_ha_master_name).
        type: str
        required: true
      drill_allowed:
        description:
          - Whether this deployment may be disrupted. The playbook takes it as C(drill).
        type: bool
        default: false
      drill_expected_master:
        description:
          - The master that is stopped, as C(host:port). If another one is master, nothing is done.
        type: str
      drill_host:
        description:
          - The host of the inventory on which that master runs. Empty to find it by its name, its C(ansible_host) or its C(redis_ha_address).
        type: str
      drill_stop_command:
        description:
          - Command that stops or pauses the master, run on its host. By default the processes of the service C(redis-server) are paused.
        type: str
        default: "systemctl kill --signal=SIGSTOP redis-server"
      drill_start_command:
        description:
          - Command that starts or resumes the master. It is run even on failure.
        type: str
        default: "systemctl kill --signal=SIGCONT redis-server"
      drill_become:
        description:
          - Whether to run both commands with privilege escalation, as C(root) unless C(ansible_become_user) is set.
        type: bool
        default: true
      drill_stop_timeout:
        description:
          - Time in seconds to wait for the master to stop responding.
        type: float
        default: 60.0
      drill_timeout:
        description:
          - Time in seconds to wait, after the master has stopped, until every other replica follows the new master.
        type: float
        default: 300.0
      drill_give_back:
        description:
          - Whether to move the master back afterwards, as the role P(redis_ha.sentinel.failover#role) does. The timings of that move are shown beside those
            of the drill.
        type: bool
        default: true
      drill_history_file:
        description:
          - History file to which the drill appends its entries.
          - Use the file of the role P(redis_ha.sentinel.failover#role). Without a failback, the latest recorded move of this master is shown beside the
            drill. A relative path is resolved from the directory in which Ansible was started. Empty for none.
        type: path
      drill_report:
        description:
          - Whether to write a report with the role P(redis_ha.sentinel.report#role), whose variables apply. Once the master was stopped, the report is
            written even on failure.
        type: bool
        default: true
      # BEGIN generated: move variables. Edit plugins/module_utils/_model/move_options.py, and run make generate.
      drill_move_strategy:
        description:
          - How the master is moved.
          - See O(redis_ha.sentinel.failover#module:strategy).
        type: str
        choices: ["auto", "fenced", "coordinated", "plain"]
        default: "auto"
      drill_promotion:
        description:
          - Who promotes the replica with the strategy V(fenced). In both cases a Sentinel leads the failover and assigns its epoch.
          - See O(redis_ha.sentinel.failover#module:promotion).
        type: str
        choices: ["auto", "program", "sentinel"]
        default: "auto"
      drill_move_accept_loss:
        description:
          - Whether to accept the loss of acknowledged writes. Required for the strategy V(plain) unless the master is dead, is seen down by all Sentinels
            or loads a snapshot, and the replica has had a link to it since its own start.
          - See O(redis_ha.sentinel.failover#module:accept_loss).
        type: bool
        default: false
      drill_min_sentinels:
        description:
          - Number of Sentinels that must respond, from 1 to 1000. Defaults to all known Sentinels.
          - V(0) means not set. Defaults to C(redis_ha_min_sentinels). See O(redis_ha.sentinel.failover#module:min_sentinels).
        type: int
        default: 0
      drill_max_lag_bytes:
        description:
          - Maximum replication lag in bytes of the replica to promote, at the start of the run. At least 0.
          - Defaults to C(redis_ha_max_lag_bytes). See O(redis_ha.sentinel.failover#module:max_lag_bytes).
        type: int
        default: 10485760
      drill_catch_up_timeout:
        description:
          - Maximum write pause in seconds while the replicas catch up. From 0.05 to 60, and capped at half of the Sentinels' smallest
            C(down-after-milliseconds). On timeout, writes resume and nothing is moved.
          - See O(redis_ha.sentinel.failover#module:catch_up_timeout).
        type: float
        default: 1.0
      drill_move_timeout:
        description:
          - Time in seconds to wait for the promotion, and then for all replicas together to follow. From 5 to 86400.
          - See O(redis_ha.sentinel.failover#module:timeout).
        type: float
        default: 120.0
      drill_waivers:
        description:
          - Names of checks of M(redis_ha.sentinel.health_check) that may fail.
          - Accepts a comma-separated string. Adds to C(redis_ha_waivers). See O(redis_ha.sentinel.failover#module:waivers).
        type: list
        elements: str
      drill_rewrite_config:
        description:
          - Whether the nodes save their new roles with C(CONFIG REWRITE). Set to V(false) if their configuration files are read-only or managed elsewhere.
            The module then rewrites no file, and notes that a restarted node takes the role in its file.
          - Defaults to C(redis_ha_rewrite_config). See O(redis_ha.sentinel.failover#module:rewrite_config).
        type: bool
        default: true
      drill_disconnect_clients:
        description:
          - When the connections to the old and the new master are closed, with the strategy V(fenced).
          - Defaults to C(redis_ha_disconnect_clients). See O(redis_ha.sentinel.failover#module:disconnect_clients).
        type: str
        choices: ["auto", "late"]
        default: "auto"
      drill_client_libraries:
        description:
          - The library of the connections that show none, as on servers before Redis 7.2. Each entry is C(LIBRARY) for all of them, C(host:ADDRESS=LIBRARY)
            for an IP address or a network, or C(user:NAME=LIBRARY).
          - Accepts a comma-separated string. Defaults to C(redis_ha_client_libraries). See O(redis_ha.sentinel.failover#module:client_libraries).
        type: list
        elements: str
      # END generated
      drill_confirm:
        description:
          - Whether to show the plan and ask for confirmation before any change. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      drill_not_after:
        description:
          - The end of the window, in the forms of O(redis_ha.sentinel.failover#module:not_after). A duration counts from the start of the role.
        type: str
      drill_set_stats:
        description:
          - Whether to export the result as C(redis_ha_drill) with M(ansible.builtin.set_stats), for the next node of a workflow.
        type: bool
        default: true
      drill_delegate_to:
        description:
          - Where the modules run. A host that reaches all Sentinels and nodes, or a group or a list of such hosts.
          - The first that answers and has redis-py is used. Hosts that are being maintained come last.
          - Defaults to C(redis_ha_delegate_to). Environment variables reach the modules on the controller only.
        type: raw
        default: "localhost"
      drill_run_once:
        description:
          - Whether the hosts of a batch must belong to one deployment. The role acts once for the hosts of each.
          - Defaults to C(redis_ha_run_once). Set it to V(false) where a play has the hosts of several deployments.
        type: bool
        default: true
      drill_python_interpreter:
        description:
          - Python interpreter for the modules. It needs redis-py.
          - Defaults to C(redis_ha_python_interpreter). If that is not set and O(drill_delegate_to=localhost), Ansible's own Python is used (a C(localhost) in
            the inventory would use the system's). Other hosts use their inventory setting.
        type: str
      redis_ha_other_variables:
        description:
          - Names of your own variables that look like variables of this collection, so that they are not refused. Accepts a comma-separated string.
        type: list
        elements: str
      # BEGIN generated: role variables. Edit plugins/module_utils/_ansible/connection_options.py, and run make generate.
      redis_ha_sentinels:
        description:
          - Sentinels to connect to, each as C(host:port) or C(host). Accepts a comma-separated string. One is enough, the others are discovered.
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
          - Password for the data nodes.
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
          - Addresses to connect to, if they differ from those that Sentinel announces (NAT, containers). Maps C(host:port) or C(host), as Sentinel
            announces it, to C(host:port) or C(host).
        type: dict
      redis_ha_renamed_commands:
        description:
          - Commands that are renamed with C(rename-command) on the data nodes. Maps, for example, C(CONFIG) to C(ADMINCONFIG).
          - Keep it in Ansible Vault.
        type: dict
        no_log: true
      # END generated
