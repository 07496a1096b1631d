# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: "Move a master in a maintenance window: checks before, move, checks after, report"
    version_added: 0.1.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Checks, moves the master with M(redis_ha.sentinel.failover), waits until every replica follows, verifies, writes a report, and exports the result
        with M(ansible.builtin.set_stats). Each of these can be switched off.
      - Fails with the module's own message if the failover fails; the report is written all the same.
      - In check mode it checks and plans, and reports the plan.
      - Leaves what the module returned in the variable C(failover_result), and what went wrong, if anything did, in C(failover_failure).
    options:
      failover_master_name:
        description:
          - Name of the master, as Sentinel knows it. If left out, the variable C(redis_ha_master_name).
        type: str
        required: true
      failover_target:
        description:
          - The replica to promote, as C(host:port), or as C(host) if one replica is there. Empty to leave the choice to the module.
        type: str
      failover_avoid:
        description:
          - Hosts to leave; a text separated by commas will do. Acts only if the master is on one of them, and never promotes a replica on one of them.
        type: list
        elements: str
      failover_prefer:
        description:
          - Hosts to go to first, in any order; a text separated by commas will do. A replica there that is not eligible is passed over, and a note says why.
        type: list
        elements: str
      failover_expected_master:
        description:
          - The master that the caller believes to be there, as C(host:port). If another one is, nothing is done and the role fails. Empty for any.
        type: str
      failover_strategy:
        description:
          - As O(redis_ha.sentinel.failover#module:strategy) of the module.
        type: str
        choices: [auto, fenced, coordinated, plain]
        default: "auto"
      failover_promotion:
        description:
          - As O(redis_ha.sentinel.failover#module:promotion) of the module. V(program) promotes the replica and tells the Sentinels at once, V(sentinel)
            leaves both to Sentinel, V(auto) is V(program) where that can be done.
        type: str
        choices: [auto, program, sentinel]
        default: "auto"
      failover_accept_loss:
        description:
          - >-
            As O(redis_ha.sentinel.failover#module:accept_loss) of the module: without it, O(failover_strategy=plain) is refused on a master that answers,
            for it loses writes.
        type: bool
        default: false
      failover_not_after:
        description:
          - >-
            As O(redis_ha.sentinel.failover#module:not_after) of the module: a time, or a duration from the start of the role, after which writes are
            not stopped any more. Empty for no limit.
        type: str
      failover_align:
        description:
          - Has no effect. It is accepted so that plays which set it keep working.
        type: bool
        default: true
      failover_min_sentinels:
        description:
          - How many Sentinels must answer. V(0) stands for all that are known. If left out, the variable C(redis_ha_min_sentinels).
        type: int
        default: 0
      failover_max_lag_bytes:
        description:
          - How far behind the master a replica may be, in bytes. If left out, the variable C(redis_ha_max_lag_bytes).
        type: int
        default: 10485760
      failover_catch_up_timeout:
        description:
          - How many seconds the write pause may last until the replicas have caught up.
        type: float
        default: 1.0
      failover_timeout:
        description:
          - How many seconds the module waits for the promotion, and then for all replicas together to follow.
          - If that is not enough and the post-check is on, the post-check waits on, tells how far the replicas are, and has the last word.
        type: float
        default: 120.0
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
      failover_waivers:
        description:
          - Names of checks whose critical finding is accepted; a text separated by commas will do. Those of C(redis_ha_waivers) count, too.
        type: list
        elements: str
      failover_rewrite_config:
        description:
          - Whether the nodes save their new roles in their files; see O(redis_ha.sentinel.failover#module:rewrite_config).
          - If left out, the variable C(redis_ha_rewrite_config).
        type: bool
        default: true
      failover_disconnect_clients:
        description:
          - When the connections to the old master are closed; see O(redis_ha.sentinel.failover#module:disconnect_clients).
          - If left out, the variable C(redis_ha_disconnect_clients).
        type: str
        choices: [auto, late]
        default: "auto"
      failover_set_stats:
        description:
          - Whether to export the result as C(redis_ha_failover) with M(ansible.builtin.set_stats), for the next node of a workflow.
        type: bool
        default: true
      failover_confirm:
        description:
          - Whether to show the plan and ask a person before anything is moved. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      failover_before_tasks:
        description:
          - File of tasks to run after the checks and before the move. If it fails, nothing is moved. Finds the plan in C(failover_plan).
        type: path
      failover_after_tasks:
        description:
          - File of tasks to run when all has gone well and the report is written. Finds the result in C(failover_result) and the report in
            C(report_files).
        type: path
      failover_failure_tasks:
        description:
          - File of tasks to run when anything has failed and the report is written. Finds what in C(failover_failure) (C(stage), C(task), C(msg)), the
            result in C(failover_result) and the report in C(report_files).
        type: path
      failover_history_file:
        description:
          - File on the controller to which one line is added for each run, also for one that is refused, a JSON object;
            the playbook C(redis_ha.sentinel.history) shows it as a table.
            Its folder must exist. A relative path begins in the folder in which Ansible was started. Empty for none.
        type: path
      failover_delegate_to:
        description:
          - >-
            Host on which the modules run: the controller, or a host from which Sentinels and nodes can be reached.
          - If left out, the variable C(redis_ha_delegate_to). Environment variables reach the modules on the controller only.
        type: str
        default: "localhost"
      failover_run_once:
        description:
          - Whether the role acts once for all hosts of the play.
          - If left out, the variable C(redis_ha_run_once). Set it to V(false) where each host of the play stands for a deployment of its own.
        type: bool
        default: true
      failover_python_interpreter:
        description:
          - Python that runs the modules; it needs redis-py.
          - If left out, the variable C(redis_ha_python_interpreter), then Ansible's own Python if O(failover_delegate_to=localhost) (a C(localhost) in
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
