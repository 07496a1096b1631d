# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a certificate that a server shows will end soon."""

from __future__ import annotations

import ssl
from pathlib import Path

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.certificate import parse_expiry
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.snapshot import Expiry
from cryptography import x509
from unit.builders import master_node
from unit.situations import Case, before, nodes, with_view

from lab.servers.certificates import make_certificates

AT, DAY_S = "2031-02-03 04:05 UTC", 86_400

CASES = [
    Case("no TLS", "certificates", before(), "ok", ("no TLS certificate was read from any server",)),
    Case(
        "more than 14 days",
        "certificates",
        before(with_view(1, certificate=Expiry(AT, 14 * DAY_S))),
        "ok",
        (
            "each server certificate that was read is valid until 2031-02-03 04:05 UTC at least; those of CAs are not read",
        ),
    ),
    Case(
        "less than 14 days",
        "certificates",
        before(with_view(1, certificate=Expiry(AT, 14 * DAY_S - 1)), nodes(master_node(certificate=Expiry(AT, 60)))),
        "warning",
        ("the certificate served by node 10.0.0.1:6379, Sentinel 10.0.0.2:26379 expires at 2031-02-03 04:05 UTC",),
    ),
    Case(
        "ended, and not validated",
        "certificates",
        before(with_view(1, certificate=Expiry(AT, -1))),
        "warning",
        ("the certificate served by Sentinel 10.0.0.2:26379 expired at 2031-02-03 04:05 UTC",),
    ),
]


@pytest.mark.parametrize("case", CASES, ids=str)
def test_check_warns_if_certificate_has_less_than_14_days_left(case: Case) -> None:
    case.verify()


def test_expiry_is_parsed_from_certificate_and_none_from_truncated_data(tmp_path: Path) -> None:
    pem = make_certificates(tmp_path).server.cert.read_text()
    der, end = ssl.PEM_cert_to_DER_cert(pem), x509.load_pem_x509_certificate(pem.encode()).not_valid_after_utc
    assert parse_expiry(der, end.timestamp() - 7) == Expiry(f"{end:%Y-%m-%d %H:%M} UTC", 7)
    assert [parse_expiry(der[:length], 0) for length in range(40)] == [None] * 40


@pytest.mark.parametrize(("time", "year"), [(b"\x17\x0d491231235959Z", 2049), (b"\x18\x0f99991231235959Z", 9999)])
def test_expiry_parser_accepts_utc_time_and_generalized_time(time: bytes, year: int) -> None:
    def sequence(body: bytes) -> bytes:
        return bytes([0x30, len(body)]) + body

    expiry = parse_expiry(sequence(sequence(b"\x02\x01\x01" + sequence(b"") * 2 + sequence(time * 2))), 0)
    assert expiry is not None
    assert expiry.at == f"{year}-12-31 23:59 UTC"
