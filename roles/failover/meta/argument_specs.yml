# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Switch over one master, with a pre-check, a post-check and a report
    version_added: 1.0.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Runs a complete switchover. It checks the deployment with P(redis_ha.sentinel.precheck#role), moves the master
        with M(redis_ha.sentinel.failover), verifies the result with P(redis_ha.sentinel.postcheck#role), and writes a
        report. You do not need to add the two check roles to your play.
      - Set O(failover_target) or O(failover_avoid) to make the role idempotent. Otherwise each run moves the master
        again.
      - If the switchover fails, the role writes the report and then fails with the module's message. In check mode it
        runs the checks and reports the plan.
      - Sets C(failover_result) to the result of M(redis_ha.sentinel.failover), with keys such as C(outcome),
        C(new_master) and C(lossless).
      - Sets C(failover_plan) to the check mode result of the same module, for use in O(failover_before_tasks).
      - Sets C(failover_failure) to the C(stage), C(task) and C(msg) of a failure. The stage is V(precheck), V(plan),
        V(confirm), V(before), V(failover), V(postcheck) or V(after).
    options:
      failover_master_name:
        description:
          - Name of the master in Sentinel. Defaults to C(redis_ha_master_name).
        type: str
        required: true
      failover_target:
        description:
          - The replica to promote, as C(host:port). You can leave out the port if the host has only one node. By
            default the best eligible replica is chosen.
        type: str
      failover_avoid:
        description:
          - Hosts to move the master away from. Accepts a comma-separated string. The master is moved only if it is on one of them.
          - The run chooses no replica on these hosts. If the module's host stalls, Sentinel may promote one. The run then makes a second switchover, so
            writes pause twice, or fails if it cannot.
        type: list
        elements: str
      failover_expected_master:
        description:
          - The node that you expect to be the master now, as C(host:port). If another node is the master, the role
            fails without changing anything.
        type: str
      failover_not_after:
        description:
          - The end of your maintenance window. No switchover starts after it. Give a time such as
            C(2026-01-31T02:00:00Z), or a duration from the start of the role such as C(10m).
        type: str
      failover_save_roles:
        description:
          - Whether to save the nodes' current roles with C(CONFIG REWRITE) even if the master does not need to move.
            Set it once after a run was killed, with the current master as the target.
        type: bool
        default: false
        version_added: "1.4.0"
      failover_precheck:
        description:
          - Whether to run the role P(redis_ha.sentinel.precheck#role) first.
        type: bool
        default: true
      failover_postcheck:
        description:
          - Whether to run the role P(redis_ha.sentinel.postcheck#role) afterwards.
        type: bool
        default: true
      failover_report:
        description:
          - Whether to write a report with the role P(redis_ha.sentinel.report#role), whatever happens.
        type: bool
        default: true
      failover_set_stats:
        description:
          - Whether to export the result as C(redis_ha_failover) with M(ansible.builtin.set_stats), for the next job of
            an AWX workflow.
        type: bool
        default: true
      # BEGIN generated: move variables. Edit plugins/module_utils/_model/move_options.py, and run make generate.
      failover_prefer:
        description:
          - Hosts on which you would like the new master to be, by name or IP address. Their order does not matter.
          - Accepts a comma-separated string. See O(redis_ha.sentinel.failover#module:prefer).
        type: list
        elements: str
      failover_strategy:
        description:
          - How to switch over. V(auto) uses a method that loses no writes as long as the master is up.
          - See O(redis_ha.sentinel.failover#module:strategy).
        type: str
        choices: ["auto", "fenced", "coordinated", "plain"]
        default: "auto"
      failover_promotion:
        description:
          - "Who promotes the replica in a V(fenced) switchover: this collection (V(program)) or Sentinel
            (V(sentinel))."
          - See O(redis_ha.sentinel.failover#module:promotion).
        type: str
        choices: ["auto", "program", "sentinel"]
        default: "auto"
      failover_accept_loss:
        description:
          - Whether to go ahead although acknowledged writes may be lost. This allows the strategy V(plain) on a running
            master, and B(also allows promoting a replica that is known to lack data).
          - See O(redis_ha.sentinel.failover#module:accept_loss).
        type: bool
        default: false
      failover_min_sentinels:
        description:
          - Number of Sentinels that must respond, from 1 to 1000. Defaults to all known Sentinels.
          - V(0) means not set. Defaults to C(redis_ha_min_sentinels). See
            O(redis_ha.sentinel.failover#module:min_sentinels).
        type: int
        default: 0
      failover_max_lag_bytes:
        description:
          - How many bytes a replica may be behind the master at the start and still be eligible. At least 0.
          - Defaults to C(redis_ha_max_lag_bytes). See O(redis_ha.sentinel.failover#module:max_lag_bytes).
        type: int
        default: 10485760
      failover_catch_up_timeout:
        description:
          - How many seconds writes may stay paused while the replicas catch up. If they need longer, writes resume and
            the master is not moved. From 0.05 to 60.
          - See O(redis_ha.sentinel.failover#module:catch_up_timeout).
        type: float
        default: 1.0
      failover_timeout:
        description:
          - How many seconds to wait for the promotion, and then for the replicas to follow the new master. From 5 to
            86400.
          - See O(redis_ha.sentinel.failover#module:timeout).
        type: float
        default: 120.0
      failover_waivers:
        description:
          - Names of checks whose failure you accept, such as V(takeover_settings).
          - Accepts a comma-separated string. Adds to C(redis_ha_waivers). See
            O(redis_ha.sentinel.failover#module:waivers).
        type: list
        elements: str
      failover_rewrite_config:
        description:
          - Whether the nodes save their new roles with C(CONFIG REWRITE). Set to V(false) if their configuration files
            are read-only or managed elsewhere. A node that restarts then comes back in the role that its file gives it.
          - Defaults to C(redis_ha_rewrite_config). See O(redis_ha.sentinel.failover#module:rewrite_config).
        type: bool
        default: true
      failover_disconnect_clients:
        description:
          - When a V(fenced) switchover closes client connections, which makes the clients look up the new master.
          - Defaults to C(redis_ha_disconnect_clients). See O(redis_ha.sentinel.failover#module:disconnect_clients).
        type: str
        choices: ["auto", "late"]
        default: "auto"
      failover_client_libraries:
        description:
          - Which client libraries your applications use, so that each connection is closed at the right moment. Only
            needed if C(CLIENT LIST) does not show the library, as before Redis 7.2.
          - Accepts a comma-separated string. Defaults to C(redis_ha_client_libraries). See
            O(redis_ha.sentinel.failover#module:client_libraries).
        type: list
        elements: str
      # END generated
      failover_confirm:
        description:
          - Whether to show the plan and ask for confirmation before any change. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      failover_before_tasks:
        description:
          - Your own task file, to run between the checks and the switchover, for example to silence alerts. If it
            fails, the master is not moved.
          - It can read C(failover_plan). It is skipped in check mode, and when there is nothing to do.
        type: path
      failover_after_tasks:
        description:
          - Your own task file, to run after a successful run, even one that moved nothing. If it fails, the role fails.
          - It can read C(failover_result) and C(report_files). It is skipped in check mode.
        type: path
      failover_failure_tasks:
        description:
          - Your own task file, to run after a failure, for example to page someone.
          - It can read C(failover_failure), C(failover_result) and C(report_files). It does not run if a variable is
            invalid, or if O(failover_after_tasks) failed.
        type: path
      failover_history_file:
        description:
          - History file on the controller. One line of JSON is appended for each real run, including refused runs. The playbook
            C(redis_ha.sentinel.history) shows it as a table.
          - Its directory must exist. A relative path is resolved from the directory in which Ansible was started. Empty for none.
        type: path
      failover_delegate_to:
        description:
          - The host that connects to the Sentinels and nodes. Defaults to C(redis_ha_delegate_to).
          - With a group or a list, the first host that is reachable and has redis-py is used. Hosts under maintenance
            are tried last. The controller's environment variables, such as passwords, are not passed to another host.
        type: raw
        default: "localhost"
      failover_run_once:
        description:
          - Whether the play's hosts all belong to one deployment. Defaults to C(redis_ha_run_once).
          - Set it to V(false) if they belong to several. Either way, the role runs once per deployment in each batch,
            not once per host.
        type: bool
        default: true
      failover_python_interpreter:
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
