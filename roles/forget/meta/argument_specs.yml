# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Remove stale replicas and Sentinels from the Sentinels' lists
    version_added: 1.0.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Makes the Sentinels forget replicas and Sentinels that you have shut down for good. Until then, Sentinel keeps
        listing them as down.
      - The role runs M(redis_ha.sentinel.forget), and adds an optional confirmation, a report and a history entry.
      - Sets C(forget_result) to the result of M(redis_ha.sentinel.forget).
    options:
      forget_servers:
        description:
          - The replicas and Sentinels that are gone, each as C(host:port). A host without a port stands for all its servers.
        type: list
        elements: str
      forget_dead_for:
        description:
          - Also forget every server that has been unreachable for this many seconds.
        type: float
      forget_master_name:
        description:
          - Forget the servers only for this master. Defaults to all masters.
          - C(redis_ha_master_name) is used only if you pass it with C(-e).
        type: str
      forget_timeout:
        description:
          - Timeout for the whole run in seconds.
        type: float
        default: 300.0
      forget_not_after:
        description:
          - The end of your maintenance window. No change starts after it. Give a time such as C(2026-01-31T02:00:00Z),
            or a duration from the start of the role such as C(10m).
        type: str
      forget_confirm:
        description:
          - Whether to show the plan and ask for confirmation before any change. Fails under AWX and ansible-runner, where nobody can answer.
        type: bool
        default: false
      forget_history_file:
        description:
          - History file on the controller. A line is appended for each run. Empty for none.
        type: path
      forget_report:
        description:
          - Whether to write a report. The variables of P(redis_ha.sentinel.report#role) set its location.
        type: bool
        default: true
      forget_set_stats:
        description:
          - Whether to export the result as C(redis_ha_forget) with M(ansible.builtin.set_stats), for the next job of an
            AWX workflow.
        type: bool
        default: true
      forget_delegate_to:
        description:
          - The host that connects to the Sentinels and nodes. Defaults to C(redis_ha_delegate_to).
          - With a group or a list, the first host that is reachable and has redis-py is used. Hosts under maintenance
            are tried last. The controller's environment variables, such as passwords, are not passed to another host.
        type: raw
        default: "localhost"
      forget_run_once:
        description:
          - Whether the play's hosts all belong to one deployment. Defaults to C(redis_ha_run_once).
          - Set it to V(false) if they belong to several. Either way, the role runs once per deployment in each batch,
            not once per host.
        type: bool
        default: true
      forget_python_interpreter:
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
