# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Twelve public deployments, drawn at random, and reduced to the settings that matter to a switchover.

The pool had 61 GitHub repositories, found by name and by file: 27 roles, 17 candidates for Compose, 10 for Kubernetes
and 7 with Valkey. Each list was sorted, and shuffled in that order by one `random.Random(20261230)`. The first three
of each list are here, after skipping three candidates that turned out not to start Sentinel with Compose.

The settings were read from each project's defaults; the projects themselves are not run. Three default to Redis 4 or
5, which the collection does not support, and run on 6.0 here. Server modules are left out.
"""

from __future__ import annotations

from lab.sites.custom_deployment import DeploymentSettings

PASSWORD = "pw-of-the-nodes"
_NODE_AUTH = f"requirepass {PASSWORD}; masterauth {PASSWORD}"
_AUTH_PASS = f"sentinel auth-pass mymaster {PASSWORD}"
_NAMES = "sentinel resolve-hostnames yes; sentinel announce-hostnames yes"
_ADMIN_ONLY = f"protected-mode no; user default off; user operator on >{PASSWORD} ~* &* +@all"
_NODE_LOGIN = {"redis_password": PASSWORD}
_ONE_PASSWORD = {**_NODE_LOGIN, "sentinel_password": PASSWORD}
_TWO_PASSWORDS = {**_NODE_LOGIN, "sentinel_password": "pw-of-the-sentinels"}

SETUPS = {
    "role-announces-names": DeploymentSettings(
        "CBZ-D-velop/Ansible-Role-Labocbz-Install-Redis",
        "redis-7.0",
        (5000, 60_000),
        nodes=f"{_NODE_AUTH}; replica-announce-ip {{name}}; appendonly yes;"
        "repl-backlog-size 512mb; repl-diskless-sync no",
        sentinels=f"{_AUTH_PASS}; requirepass {PASSWORD}; sentinel resolve-hostnames yes; sentinel announce-ip {{name}}",
        follows="{master_name}",
        monitors="{master_name}",
        login=_ONE_PASSWORD,
    ),
    "role-min-replicas": DeploymentSettings(
        "DBA-Ray/redis",  # Redis 5.0
        "redis-6.0",
        (10_000, 60_000),
        nodes=f"{_NODE_AUTH}; min-replicas-to-write 1; min-replicas-max-lag 3; appendonly yes; databases 256;"
        "maxmemory 3gb; maxmemory-policy volatile-lru; stop-writes-on-bgsave-error no; tcp-keepalive 60",
        sentinels=_AUTH_PASS,
        follows="{master_name}",
        monitors="{master_name}",
        login=_NODE_LOGIN,
    ),
    "role-down-after-1s": DeploymentSettings(
        "daixijun/ansible-role-redis",
        "redis-6.0",
        (1000, 18_000),
        nodes='appendonly yes; save ""; maxmemory 500mb; maxmemory-policy volatile-lru; tcp-keepalive 60',
        sentinels="protected-mode yes",
    ),
    "compose-two-passwords": DeploymentSettings(
        "Hatef-Rostamkhani/redis-sentinel-cluster",  # Redis 7.4
        "redis-7.0",
        (5000, 10_000),
        nodes=f"{_NODE_AUTH}; appendonly yes; maxmemory 512mb; maxmemory-policy allkeys-lru",
        sentinels=f"{_AUTH_PASS}; requirepass pw-of-the-sentinels; protected-mode yes; sentinel announce-ip {{ip}}",
        login=_TWO_PASSWORDS,
    ),
    "compose-acl-users": DeploymentSettings(
        "anderseklof/redis-sentinel-docker",  # Redis Stack
        "redis-7.0",
        (30_000, 180_000),
        nodes=f"{_ADMIN_ONLY}; appendonly yes;"
        "user copier on >pw-copier +ping +psync +replconf; masteruser copier; masterauth pw-copier;"
        "user watcher on >pw-watcher allchannels +client|kill +client|setname +config|rewrite +exec +info +multi"
        " +ping +publish +role +script|kill +slaveof +subscribe",
        sentinels=f"{_ADMIN_ONLY}; sentinel auth-user mymaster watcher; sentinel auth-pass mymaster pw-watcher;"
        "user peer on >pw-peer allchannels +@all; sentinel sentinel-user peer; sentinel sentinel-pass pw-peer",
        follows="{master_name}",
        same_port=False,
        login={**_ONE_PASSWORD, "redis_username": "operator", "sentinel_username": "operator"},
    ),
    "compose-published-ports": DeploymentSettings(
        "mohsenmahoski/Redis-Sentinel",  # Redis Stack, with the latest Redis as Sentinel
        "redis-8.0",
        (10_000, 10_000),
        nodes="protected-mode no; appendonly yes; repl-diskless-load on-empty-db;"
        "replica-announce-ip {outer_ip}; replica-announce-port {port}",
        replicas="replica-read-only no",
        sentinels="sentinel resolve-hostnames yes",
        follows="{master_name}",
        monitors="{outer_ip}",
        files=("none",) * 3,
        exposed=3,
        same_port=False,
    ),
    "kubernetes-master-service": DeploymentSettings(
        "TaysirTayyab/terraform-kubernetes-redis-sentinel",  # Redis 4.0
        "redis-6.0",
        (30_000, 180_000),
        nodes="appendonly yes; aof-use-rdb-preamble no; save 900 1; replica-announce-ip service.test",
        replicas="replica-announce-ip {name}",
        follows="service.test",
        monitors="service.test",
        files=("writable", "read-only", "read-only", "read-only"),
        exposed=1,
        resolves=True,
    ),
    "kubernetes-pod-names": DeploymentSettings(
        "canonical/redis-k8s-operator",  # Redis 7.2
        "redis-7.0",
        (5000, 30_000),
        nodes=f"{_NODE_AUTH}; appendonly yes; replica-announce-ip {{name}}",
        sentinels=f"{_AUTH_PASS}; requirepass pw-of-the-sentinels; {_NAMES}; sentinel announce-ip {{name}}",
        follows="{master_name}",
        monitors="{master_name}",
        files=("none",) * 3,
        resolves=True,
        login=_TWO_PASSWORDS,
    ),
    "kubernetes-pod-addresses": DeploymentSettings(
        "jory-callan/k8s-redis-sentinel",  # Redis 5.0
        "redis-6.0",
        (1000, 5000),
        nodes=f"{_NODE_AUTH}; replica-announce-ip {{ip}}; min-replicas-to-write 1; save 900 1; save 60 10000",
        sentinels=f"{_AUTH_PASS}; requirepass {PASSWORD}; sentinel announce-ip {{ip}}",
        login=_ONE_PASSWORD,
    ),
    # Only the node template from before its support for Sentinel could be read, so `masterauth` is our assumption.
    "valkey-role-mounted-file": DeploymentSettings(
        "sgnd/annible",
        "valkey-9.1",
        (5000, 60_000),
        nodes=f"{_NODE_AUTH}; appendonly yes",
        sentinels=f"{_AUTH_PASS}; requirepass {PASSWORD}; sentinel announce-ip {{ip}}",
        files=("read-only",) * 3,
        login=_ONE_PASSWORD,
    ),
    "valkey-chart-no-masterauth": DeploymentSettings(
        "gakrsi/valkey-HA-with-sentinel-chart",  # Valkey 7.2
        "valkey-8.1",
        (5000, 10_000),
        nodes=f"requirepass {PASSWORD}; appendonly yes",
        replicas=f"masterauth {PASSWORD}",
        sentinels=f"{_AUTH_PASS}; {_NAMES}",
        follows="{master_name}",
        monitors="{master_name}",
        files=("read-only",) * 3,
        resolves=True,
        login=_NODE_LOGIN,
    ),
    "valkey-compose-short-timeout": DeploymentSettings(
        "yjj8353/valkey-sentinel",
        "valkey-8.1",
        (5000, 500),
        nodes="protected-mode no",
        sentinels="sentinel resolve-hostnames yes",
        follows="{master_name}",
        monitors="{master_name}",
        files=("none",) * 3,
    ),
}
