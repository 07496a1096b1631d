# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Restart, reboot or upgrade all hosts, one after the other
    version_added: 1.0.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - For each host in turn, moves its masters away, runs the maintenance, and waits until its servers are in sync
        again. It stops at the first failure, and the next run resumes there.
      - Do not add this role to a play. Set its variables, and run or import the playbook
        C(redis_ha.sentinel.rolling_maintenance), which puts the hosts in a safe order. In check mode it only shows that
        order.
      - Sets C(rolling_plan) to the plan. C(order) lists the hosts in the order of their maintenance, and C(batches)
        groups those that are maintained together.
      - Sets C(rolling_result) to the result. After a failure, C(stopped_at), C(stage) and C(msg) say where and why the run stopped,
        and C(done) and C(left) list the finished and the remaining hosts. After a success, C(servers) says of each
        server whether it was C(restarted), and C(settings) has any that have changed.
        If no host was due, C(down_servers) lists any servers that did not answer.
    options:
      rolling_hosts:
        description:
          - Inventory hosts and groups to maintain. Accepts a comma-separated string. Defaults to every inventory host that runs a server.
        type: list
        elements: str
      rolling_serial:
        description:
          - Maximum number of hosts in maintenance at a time. Two hosts with nodes of the same master are never maintained together.
        type: int
        default: 1
      rolling_min_replicas:
        description:
          - Minimum number of in-sync replicas that each master keeps during maintenance. A host is not taken down if fewer would remain.
        type: int
        default: 1
      rolling_maintenance_tasks:
        description:
          - The maintenance to run on each host. V(restart) restarts the servers, V(reboot) reboots the host, and V(upgrade) upgrades
            their packages and restarts them.
          - V(restart_if_needed) is V(restart) on the hosts that have a pending edit, a replaced program or a changed unit.
          - Any other value is the path of your own task file. A relative path is resolved from the directory in which Ansible was started.
        type: str
      rolling_before_tasks:
        description:
          - Your own task file, to run on each host before its masters are moved away. If it fails, the host is left as
            it is.
        type: path
      rolling_after_tasks:
        description:
          - Your own task file, to run on each host once its servers are back and in sync.
        type: path
      rolling_failure_tasks:
        description:
          - Task file to run on each host at which the run has stopped. The details are available in C(rolling_result) (C(stage), C(msg), C(done), C(left)).
        type: path
      rolling_give_back:
        description:
          - Whether to fail back at the end, so that each master is where it was before the maintenance.
        type: bool
        default: false
      rolling_state_file:
        description:
          - File on the controller that records which hosts are done and where each master was. Its directory must exist.
          - A relative path is resolved from the directory in which Ansible was started.
        type: path
        default: "~/.redis_ha_rolling.json"
      rolling_services:
        description:
          - The services that V(restart), V(restart_if_needed) and V(upgrade) restart, in this order.
          - If you do not set it, the run restarts each server's own systemd unit or container.
          - Without systemd, it then restarts C(redis-server) and C(redis-sentinel), as far as the host's servers need them.
          - An empty list restarts nothing.
        type: list
        elements: str
      rolling_packages:
        description:
          - The packages that V(upgrade) upgrades. It installs those that are missing.
          - If you do not set it, the run upgrades the packages that each host's servers come from, and installs no other.
        type: list
        elements: str
      rolling_reboot_timeout:
        description:
          - Time in seconds to wait for a host to reboot.
        type: int
        default: 600
      rolling_max_parallel:
        description:
          - Maximum number of masters to move off a host in parallel.
        type: int
        default: 4
      rolling_timeout:
        description:
          - Total time in seconds to wait for the servers of a host.
          - It also limits the restart of each systemd unit, and the wait, before a host goes down, for nodes that are rewriting their append-only file.
        type: float
        default: 3600.0
      rolling_stall_timeout:
        description:
          - Fail if there is no progress for this many seconds.
        type: float
        default: 300.0
      rolling_poll_interval:
        description:
          - Longest polling interval in seconds. Right after a restart, the run asks more often.
        type: float
        default: 2.0
      rolling_postcheck:
        description:
          - Whether to check every master that has a server on the host before continuing with the next host.
        type: bool
        default: true
      rolling_cordon:
        description:
          - Whether each host is cordoned (M(redis_ha.sentinel.cordon)) from before its masters leave until it is done, so that Sentinel promotes a node
            there only if no other is left. A host at which the run stops stays cordoned until a later run finishes it.
          - The maintenance does not start if one of its hosts is already cordoned.
        type: bool
        default: false
      # BEGIN generated: move variables. Edit plugins/module_utils/_model/move_options.py, and run make generate.
      rolling_move_strategy:
        description:
          - How to switch over. V(auto) uses a method that loses no writes as long as the master is up.
          - See O(redis_ha.sentinel.failover#module:strategy).
        type: str
        choices: ["auto", "fenced", "coordinated", "plain"]
        default: "auto"
      rolling_promotion:
        description:
          - "Who promotes the replica in a V(fenced) switchover: this collection (V(program)) or Sentinel
            (V(sentinel))."
          - See O(redis_ha.sentinel.failover#module:promotion).
        type: str
        choices: ["auto", "program", "sentinel"]
        default: "auto"
      rolling_move_accept_loss:
        description:
          - Whether to go ahead although acknowledged writes may be lost. This allows the strategy V(plain) on a running
            master, and B(also allows promoting a replica that is known to lack data).
          - See O(redis_ha.sentinel.failover#module:accept_loss).
        type: bool
        default: false
      rolling_min_sentinels:
        description:
          - Number of Sentinels that must respond, from 1 to 1000. Defaults to all known Sentinels.
          - V(0) means not set. Defaults to C(redis_ha_min_sentinels). See
            O(redis_ha.sentinel.failover#module:min_sentinels).
        type: int
        default: 0
      rolling_max_lag_bytes:
        description:
          - How many bytes a replica may be behind the master at the start and still be eligible. At least 0.
          - Defaults to C(redis_ha_max_lag_bytes). See O(redis_ha.sentinel.failover#module:max_lag_bytes).
        type: int
        default: 10485760
      rolling_catch_up_timeout:
        description:
          - How many seconds writes may stay paused while the replicas catch up. If they need longer, writes resume and
            the master is not moved. From 0.05 to 60.
          - See O(redis_ha.sentinel.failover#module:catch_up_timeout).
        type: float
        default: 1.0
      rolling_move_timeout:
        description:
          - How many seconds to wait for the promotion, and then for the replicas to follow the new master. From 5 to
            86400.
          - See O(redis_ha.sentinel.failover#module:timeout).
        type: float
        default: 120.0
      rolling_waivers:
        description:
          - Names of checks whose failure you accept, such as V(takeover_settings).
          - Accepts a comma-separated string. Adds to C(redis_ha_waivers). See
            O(redis_ha.sentinel.failover#module:waivers).
        type: list
        elements: str
      rolling_rewrite_config:
        description:
          - Whether the nodes save their new roles with C(CONFIG REWRITE). Set to V(false) if their configuration files
            are read-only or managed elsewhere. A node that restarts then comes back in the role that its file gives it.
          - Defaults to C(redis_ha_rewrite_config). See O(redis_ha.sentinel.failover#module:rewrite_config).
        type: bool
        default: true
      rolling_disconnect_clients:
        description:
          - When a V(fenced) switchover closes client connections, which makes the clients look up the new master.
          - Defaults to C(redis_ha_disconnect_clients). See O(redis_ha.sentinel.failover#module:disconnect_clients).
        type: str
        choices: ["auto", "late"]
        default: "auto"
      rolling_client_libraries:
        description:
          - Which client libraries your applications use, so that each connection is closed at the right moment. Only
            needed if C(CLIENT LIST) does not show the library, as before Redis 7.2.
          - Accepts a comma-separated string. Defaults to C(redis_ha_client_libraries). See
            O(redis_ha.sentinel.failover#module:client_libraries).
        type: list
        elements: str
      # END generated
      rolling_confirm:
        description:
          - Whether to show the plan and ask for confirmation before any change. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      rolling_not_after:
        description:
          - The end of your maintenance window. Give a time such as C(2026-01-31T02:00:00Z), or a duration from the
            start of the role such as C(10m).
          - After the deadline the current host is finished, no other is started, and the run fails. A later run resumes
            there.
        type: str
      rolling_history_file:
        description:
          - History file on the controller. A line is appended for each master that the run moves or fails to move. Empty for none.
        type: path
      rolling_report:
        description:
          - Whether to write a report. The variables of P(redis_ha.sentinel.report#role) set its location.
        type: bool
        default: true
      rolling_resume:
        description:
          - Whether to resume an unfinished maintenance whose last activity was more than seven days ago. Without it, such a state file is refused.
        type: bool
        default: false
      rolling_resume_with_new_hosts:
        description:
          - Whether O(rolling_hosts) replaces the list of hosts of an unfinished maintenance. Without it, a different list is refused.
          - Use it if your play works out on every run which hosts need maintenance. Every host in O(rolling_hosts) is then
            maintained, even if the earlier run has done it. The host at which that run stopped is always finished first.
        type: bool
        default: false
        version_added: 1.3.0
      rolling_set_stats:
        description:
          - Whether to export the result as C(redis_ha_rolling) with M(ansible.builtin.set_stats), for the next node of a workflow.
        type: bool
        default: true
      rolling_delegate_to:
        description:
          - The host that connects to the Sentinels and nodes. Defaults to C(redis_ha_delegate_to).
          - With a group or a list, the first host that is reachable and has redis-py is used. Hosts under maintenance
            are tried last. The controller's environment variables, such as passwords, are not passed to another host.
        type: raw
        default: "localhost"
      rolling_python_interpreter:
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
