# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Restore a single working master when Sentinel cannot
    version_added: 1.0.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Makes the node with the newest data the only master. Use it when the master is down and Sentinel does not fail
        over, or after a split brain.
      - It runs M(redis_ha.sentinel.recover) for one master, or for every master that needs it. In check mode it only
        shows the plan.
      - A node whose data could be overwritten is first put on I(hold), which stops it from resyncing from another node.
      - Sets C(recover_result) to a dictionary with the result of M(redis_ha.sentinel.recover) for each master name.
        Healthy masters may be missing from it.
    options:
      recover_master_name:
        description:
          - Name of the master in Sentinel. Defaults to C(redis_ha_master_name). Without a name, every unhealthy master
            is recovered.
        type: str
      recover_nodes:
        description:
          - Nodes to examine in addition to those that the Sentinels list, as addresses or inventory hosts and groups.
          - For a host without a port, the master's port is used.
        type: list
        elements: str
      recover_target:
        description:
          - The node to make the master. By default it is the node with the newest data.
          - If the master is unreachable, naming a target gives up the writes that only that master has.
        type: str
      recover_keep_diverged:
        description:
          - Whether to keep nodes on hold if they may have writes that the new master lacks, so that you can rescue
            their data. See O(redis_ha.sentinel.recover#module:keep_diverged).
        type: bool
        default: false
      recover_plan_only:
        description:
          - Whether to stop after showing the plan. Unlike check mode, this does put nodes on hold to protect their
            data.
          - In an AWX workflow, the next job must follow this plan.
        type: bool
        default: false
      recover_accept_loss:
        description:
          - Whether data may be discarded; see O(redis_ha.sentinel.recover#module:accept_loss).
        type: bool
        default: false
      recover_min_sentinels:
        description:
          - Number of Sentinels that must respond. V(0) means a majority. Defaults to C(redis_ha_min_sentinels).
        type: int
        default: 0
      recover_timeout:
        description:
          - Time in seconds to wait for Sentinel's own failover, for nodes that are loading their data, and for the
            replicas to follow the new master.
        type: float
        default: 120.0
      recover_rewrite_config:
        description:
          - Whether the nodes save their new roles in their files; see O(redis_ha.sentinel.failover#module:rewrite_config).
          - Defaults to C(redis_ha_rewrite_config).
        type: bool
        default: true
      recover_confirm:
        description:
          - Whether to show the plan and ask for confirmation. Nodes whose data is at risk are put on hold before the
            question. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      recover_history_file:
        description:
          - History file on the controller. A line is appended for each master that the run recovers or fails to recover. Empty for none.
        type: path
      recover_report:
        description:
          - Whether to write a report. The variables of P(redis_ha.sentinel.report#role) set its location.
        type: bool
        default: true
      recover_set_stats:
        description:
          - Whether to export the result as C(redis_ha_recover) with M(ansible.builtin.set_stats), for the next job of
            an AWX workflow.
        type: bool
        default: true
      recover_delegate_to:
        description:
          - The host that connects to the Sentinels and nodes. Defaults to C(redis_ha_delegate_to).
          - With a group or a list, the first host that is reachable and has redis-py is used. Hosts under maintenance
            are tried last. The controller's environment variables, such as passwords, are not passed to another host.
        type: raw
        default: "localhost"
      recover_run_once:
        description:
          - Whether the play's hosts all belong to one deployment. Defaults to C(redis_ha_run_once).
          - Set it to V(false) if they belong to several. Either way, the role runs once per deployment in each batch,
            not once per host.
        type: bool
        default: true
      recover_python_interpreter:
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
