# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Check whether a master can be switched over safely
    version_added: 1.0.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Queries every Sentinel and node, and fails if a switchover would be unsafe. It lists each problem with its
        remedy. The checks are described in docs/reference/checks.md.
      - P(redis_ha.sentinel.failover#role) already runs it. Use it yourself to find problems ahead of a maintenance
        window. By default it changes nothing, and it works in check mode.
      - Sets C(precheck_result) to the result of M(redis_ha.sentinel.health_check). The findings are in its list
        C(checks).
    options:
      precheck_master_name:
        description:
          - Name of the master in Sentinel. Defaults to C(redis_ha_master_name).
        type: str
        required: true
      precheck_min_fit_replicas:
        description:
          - Minimum number of replicas that are eligible for promotion.
        type: int
        default: 1
      precheck_max_lag_bytes:
        description:
          - Maximum replication lag in bytes. Defaults to C(redis_ha_max_lag_bytes).
        type: int
        default: 10485760
      precheck_min_sentinels:
        description:
          - Number of Sentinels that must respond. V(0) means all known Sentinels. Defaults to C(redis_ha_min_sentinels).
        type: int
        default: 0
      precheck_max_info_age:
        description:
          - Maximum age in seconds of a Sentinel's last C(INFO) reply from a replica.
        type: float
        default: 30.0
      precheck_max_link_silence:
        description:
          - Maximum time in seconds since a replica last heard from the master.
        type: float
        default: 30.0
      precheck_strategy:
        description:
          - The O(redis_ha.sentinel.failover#module:strategy) of the coming switchover. A role that runs the pre-check
            passes its own.
        type: str
        choices: [auto, fenced, coordinated, plain]
        default: auto
        version_added: 2.0.0
      precheck_patience:
        description:
          - How many seconds to keep retrying checks whose problem may clear up by itself.
        type: float
        default: 3.0
      precheck_check_config_writable:
        description:
          - Whether to test that the Sentinels, the master and every replica can save their configuration. This rewrites their files, so it is skipped in
            check mode.
        type: bool
        default: false
      precheck_waivers:
        description:
          - Names of checks that may fail. Accepts a comma-separated string. They are shown as waived.
          - The checks in C(redis_ha_waivers) are waived as well. M(redis_ha.sentinel.failover) makes its own safety
            checks, and most of those cannot be waived.
        type: list
        elements: str
      precheck_delegate_to:
        description:
          - The host that connects to the Sentinels and nodes. Defaults to C(redis_ha_delegate_to).
          - With a group or a list, the first host that is reachable and has redis-py is used. Hosts under maintenance
            are tried last. The controller's environment variables, such as passwords, are not passed to another host.
        type: raw
        default: "localhost"
      precheck_run_once:
        description:
          - Whether the play's hosts all belong to one deployment. Defaults to C(redis_ha_run_once).
          - Set it to V(false) if they belong to several. Either way, the role runs once per deployment in each batch,
            not once per host.
        type: bool
        default: true
      precheck_python_interpreter:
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
