# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Wait until every replica follows, and verify the end state of a failover
    version_added: 0.1.0
    author:
      - The redis_ha.sentinel authors (@redis-ha)
    description:
      - Waits until the Sentinels agree and every replica is in sync, and tells meanwhile what each replica does and how far it is.
      - Then asserts the end state; on request also that a write on the new master arrives on every replica.
      - Fails with everything that is left, each with how to repair it. Changes nothing but for the marker, and works in check mode.
      - Leaves the end state in the variables C(postcheck_wait), C(postcheck_marker_result) and C(postcheck_result).
    options:
      postcheck_master_name:
        description:
          - Name of the master, as Sentinel knows it. If left out, the variable C(redis_ha_master_name).
        type: str
        required: true
      postcheck_max_lag_bytes:
        description:
          - How far behind the master a replica may be, in bytes. If left out, the variable C(redis_ha_max_lag_bytes).
        type: int
        default: 10485760
      postcheck_min_sentinels:
        description:
          - How many Sentinels must answer. V(0) stands for all that are known. If left out, the variable C(redis_ha_min_sentinels).
        type: int
        default: 0
      postcheck_timeout:
        description:
          - How many seconds to wait for the replicas in all. Allow for a full synchronisation of your data.
        type: float
        default: 3600.0
      postcheck_stall_timeout:
        description:
          - How many seconds to wait while nothing moves, for example because a replica is down.
        type: float
        default: 300.0
      postcheck_poll_interval:
        description:
          - How many seconds lie between two polls.
        type: float
        default: 2.0
      postcheck_excused:
        description:
          - Replicas that are reported and not waited for, each as C(host:port). For example one that was down before.
        type: list
        elements: str
      postcheck_baseline:
        description:
          - >-
            The snapshot from before, for what only a comparison can tell: RV(redis_ha.sentinel.health_check#module:snapshot) of the pre-check.
          - Leave it empty if the master was not moved in between.
        type: dict
      postcheck_max_link_silence:
        description:
          - How long a replica may have heard nothing from the master, in seconds.
        type: float
        default: 30.0
      postcheck_patience:
        description:
          - For how many seconds to repeat the checks while a problem may pass by itself, once the replicas are in sync.
        type: float
        default: 3.0
      postcheck_check_config_writable:
        description:
          - Whether to let the Sentinels, and with a baseline the old and the new master, save their configuration, to see whether they can. Not in
            check mode.
        type: bool
        default: false
      postcheck_waivers:
        description:
          - Names of checks whose failure is accepted; a text separated by commas will do. They are shown as waived.
        type: list
        elements: str
      postcheck_marker:
        description:
          - Whether to write a key with a short life on the new master and see it arrive on every replica.
        type: bool
        default: false
      postcheck_marker_key_prefix:
        description:
          - What the name of that key begins with.
        type: str
        default: "redis_ha.sentinel:marker:"
        no_log: false
      postcheck_marker_ttl:
        description:
          - After how many seconds that key expires.
        type: int
        default: 60
      postcheck_marker_timeout:
        description:
          - How many seconds that key may take to arrive everywhere.
        type: float
        default: 10.0
      postcheck_delegate_to:
        description:
          - >-
            Host on which the modules run: the controller, or a host from which Sentinels and nodes can be reached.
          - If left out, the variable C(redis_ha_delegate_to). Environment variables reach the modules on the controller only.
        type: str
        default: "localhost"
      postcheck_run_once:
        description:
          - Whether the role acts once for all hosts of the play.
          - If left out, the variable C(redis_ha_run_once). Set it to V(false) where each host of the play stands for a deployment of its own.
        type: bool
        default: true
      postcheck_python_interpreter:
        description:
          - Python that runs the modules; it needs redis-py.
          - If left out, the variable C(redis_ha_python_interpreter), then Ansible's own Python if O(postcheck_delegate_to=localhost) (a C(localhost) in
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
