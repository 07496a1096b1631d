# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""All servers share one TLS certificate that names no host. Redis and redis-cli accept that."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from lab import Deployment
from lab.runners.modules import run_module
from lab.servers.certificates import Certificates, make_certificates


@pytest.fixture(scope="module")
def certificates(tmp_path_factory: pytest.TempPathFactory) -> Certificates:
    return make_certificates(tmp_path_factory.mktemp("tls"), names=())


@pytest.fixture(scope="module")
def options(certificates: Certificates) -> Iterator[dict[str, Any]]:
    with Deployment("redis-7.0", tls=certificates) as deployment:
        yield {
            "sentinels": deployment.sentinel_addresses,
            "master_name": "mymaster",
            "tls": True,
            "ca_certs": str(certificates.ca),
            "client_cert_file": str(certificates.client.cert),
            "client_key_file": str(certificates.client.key),
        }


def test_certificate_without_hostname_is_refused_unless_tls_check_hostname_is_false(options: dict[str, Any]) -> None:
    refused = run_module("failover", **options)
    assert (refused["error"], refused["changed"]) == ("sentinel_tls", False)
    assert "set tls_check_hostname=false" in refused["msg"]
    result = run_module("failover", **options, tls_check_hostname=False)
    assert (result["outcome"], result["lossless"]) == ("switched", True), result["msg"]


def test_ca_certs_option_replaces_system_trust_store(options: dict[str, Any], certificates: Certificates) -> None:
    # SSL_CERT_FILE makes the servers' CA one that the system trusts.
    environment = {"REDIS_TLS_CHECK_HOSTNAME": "false", "SSL_CERT_FILE": str(certificates.ca)}
    refused = run_module("topology_info", environment=environment, **options | {"ca_certs": str(certificates.other_ca)})
    assert refused["error"] == "sentinel_tls"
    assert "not signed by a trusted CA" in refused["msg"]
    assert not run_module("topology_info", environment=environment, **options | {"ca_certs": None}).get("failed")
