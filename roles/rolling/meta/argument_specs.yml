# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Take all hosts away, one after the other, without losing a write
    version_added: 0.1.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Serves the playbook C(redis_ha.sentinel.rolling_maintenance), which is how it is meant to be run. It decides in which order the hosts go, moves the
        masters away from each when its turn comes, runs the maintenance there, and goes on when everything is back.
      - Stops at the first failure. A second run goes on where it stopped.
      - In check mode it says in which order the hosts would go.
      - Leaves the plan in the variable C(rolling_plan), and the result in C(rolling_result).
    options:
      rolling_hosts:
        description:
          - Hosts and groups of the inventory; a text separated by commas will do. Empty for every host of the inventory that carries a server.
        type: list
        elements: str
      rolling_serial:
        description:
          - How many hosts may be away together, at most. Two that carry nodes of one master never are.
        type: int
        default: 1
      rolling_min_replicas:
        description:
          - How many replicas in sync each master keeps while a host is away. A host that leaves it fewer is not taken away.
        type: int
        default: 1
      rolling_maintenance_tasks:
        description:
          - What is done on each host. V(restart) restarts O(rolling_services), V(reboot) reboots the host, V(upgrade) brings the newest O(rolling_packages) and
            restarts; anything else is a file of tasks of your own. A relative name is looked for in the folder in which Ansible was started.
        type: str
      rolling_before_tasks:
        description:
          - File of tasks to run on each host before its masters leave. If it fails, the host is left as it is.
        type: path
      rolling_after_tasks:
        description:
          - File of tasks to run on each host when everything is back.
        type: path
      rolling_failure_tasks:
        description:
          - File of tasks to run on each host at which it has stopped. Finds where and why in C(rolling_result) (C(stage), C(msg), C(done), C(left)).
        type: path
      rolling_give_back:
        description:
          - Whether each master is moved back to where it was when all hosts are done.
        type: bool
        default: false
      rolling_state_file:
        description:
          - File on the controller that remembers which hosts are done and where each master was. Its folder must exist.
          - A relative path begins in the folder in which Ansible was started.
        type: path
        default: "~/.redis_ha_rolling.json"
      rolling_services:
        description:
          - The services that V(restart) and V(upgrade) restart, in this order.
        type: list
        elements: str
        default: ["redis-server", "redis-sentinel"]
      rolling_packages:
        description:
          - The packages that V(upgrade) brings up to date.
        type: list
        elements: str
        default: ["redis-server", "redis-sentinel"]
      rolling_reboot_timeout:
        description:
          - How many seconds a host may take to come back from its reboot.
        type: int
        default: 600
      rolling_max_parallel:
        description:
          - How many masters leave a host at once, at most.
        type: int
        default: 4
      rolling_min_sentinels:
        description:
          - How many Sentinels must answer. V(0) stands for all that are known. If left out, the variable C(redis_ha_min_sentinels).
        type: int
        default: 0
      rolling_max_lag_bytes:
        description:
          - How far behind the master a replica may be, in bytes. If left out, the variable C(redis_ha_max_lag_bytes).
        type: int
        default: 10485760
      rolling_timeout:
        description:
          - How many seconds to wait for the servers of a host in all.
        type: float
        default: 3600.0
      rolling_stall_timeout:
        description:
          - How many seconds to wait while nothing moves.
        type: float
        default: 300.0
      rolling_poll_interval:
        description:
          - How many seconds lie between two polls.
        type: float
        default: 2.0
      rolling_postcheck:
        description:
          - Whether every master that a host has to do with is checked before the next host goes.
        type: bool
        default: true
      rolling_cordon:
        description:
          - Whether each host is cordoned (M(redis_ha.sentinel.cordon)) from before its masters leave until it is done, so that Sentinel promotes a node
            there only if no other is left. A host at which the run stops stays cordoned until a later run finishes it.
          - A maintenance is not begun if one of its hosts is cordoned already.
        type: bool
        default: false
      rolling_waivers:
        description:
          - Names of checks whose failure is accepted; a text separated by commas will do.
        type: list
        elements: str
      rolling_rewrite_config:
        description:
          - Whether the nodes save their new roles in their files; see O(redis_ha.sentinel.failover#module:rewrite_config).
          - If left out, the variable C(redis_ha_rewrite_config).
        type: bool
        default: true
      rolling_disconnect_clients:
        description:
          - When the connections to the old master are closed; see O(redis_ha.sentinel.failover#module:disconnect_clients).
          - If left out, the variable C(redis_ha_disconnect_clients).
        type: str
        choices: [auto, late]
        default: "auto"
      rolling_confirm:
        description:
          - Whether to show the plan and ask a person before anything is changed. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      rolling_not_after:
        description:
          - The end of the window, in the forms of O(redis_ha.sentinel.failover#module:not_after). A duration counts from the start of the role.
          - After it the host in hand is finished, no other one is begun, and the run fails. A later run goes on there.
        type: str
      rolling_history_file:
        description:
          - File on the controller to which a line is added for each master that the run moves or fails to move. Empty for none.
        type: path
      rolling_report:
        description:
          - Whether to write a report. The variables of P(redis_ha.sentinel.report#role) say where.
        type: bool
        default: true
      rolling_resume:
        description:
          - Whether to go on with an unfinished maintenance that was last worked on more than seven days ago. Without it, such a state file is refused.
        type: bool
        default: false
      rolling_set_stats:
        description:
          - Whether to export the result as C(redis_ha_rolling) with M(ansible.builtin.set_stats), for the next node of a workflow.
        type: bool
        default: true
      rolling_delegate_to:
        description:
          - >-
            Host on which the modules run: the controller, or a host from which Sentinels and nodes can be reached.
          - If left out, the variable C(redis_ha_delegate_to). Environment variables reach the modules on the controller only.
        type: str
        default: "localhost"
      rolling_python_interpreter:
        description:
          - Python that runs the modules; it needs redis-py.
          - If left out, the variable C(redis_ha_python_interpreter), then Ansible's own Python if O(rolling_delegate_to=localhost) (a C(localhost) in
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
