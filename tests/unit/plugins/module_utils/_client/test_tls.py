# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is said of a TLS connection that fails. The errors are OpenSSL's, with the names that its versions give them."""

from __future__ import annotations

import ssl

import pytest
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.error_translation import link_error
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.options import Access
from ansible_collections.redis_ha.sentinel.plugins.module_utils._client.tls import Tls, refusal
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.address import Address
from ansible_collections.redis_ha.sentinel.plugins.module_utils._model.errors import ErrorKind
from redis import exceptions

CLIENT_CERTIFICATE = "it rejects the client certificate, or requires one"


def error(reason: str, kind: type[ssl.SSLError] = ssl.SSLError) -> ssl.SSLError:
    made = kind(1, f"[SSL: {reason}] said by OpenSSL")
    made.reason = reason
    return made


def distrust(code: int, message: str) -> ssl.SSLCertVerificationError:
    made = ssl.SSLCertVerificationError(1, "certificate verify failed")
    made.verify_code, made.verify_message = code, message
    return made


@pytest.mark.parametrize(
    ("failure", "said"),
    [
        (error("WRONG_VERSION_NUMBER"), "it does not use TLS"),
        (error("RECORD_LAYER_FAILURE"), "it does not use TLS"),
        (error("TLSV13_ALERT_CERTIFICATE_REQUIRED"), f"{CLIENT_CERTIFICATE} (certificate required)"),
        (error("TLSV1_ALERT_UNKNOWN_CA"), f"{CLIENT_CERTIFICATE} (unknown ca)"),
        (
            error("UNEXPECTED_EOF_WHILE_READING", ssl.SSLEOFError),
            f"it closed the connection; perhaps {CLIENT_CERTIFICATE}",
        ),
        (error("", ssl.SSLZeroReturnError), f"it closed the connection; perhaps {CLIENT_CERTIFICATE}"),
        (
            ConnectionResetError(104, "Connection reset by peer"),
            f"it closed the connection; perhaps {CLIENT_CERTIFICATE}",
        ),
        (error("NO_CIPHERS_AVAILABLE"), str(error("NO_CIPHERS_AVAILABLE"))),
    ],
    ids=[
        "no TLS",
        "no TLS, newer",
        "none shown",
        "another authority",
        "end",
        "orderly end",
        "reset",
        "anything else",
    ],
)
def test_tls_handshake_error_is_translated_to_readable_reason(failure: BaseException, said: str) -> None:
    assert refusal(failure) == said


@pytest.mark.parametrize(
    ("code", "message", "said"),
    [
        (10, "certificate has expired", "its certificate has expired"),
        (9, "certificate is not yet valid", "its certificate is not valid yet"),
        (
            62,
            "Hostname mismatch, not valid for 'db1'.",
            "does not cover this address (Hostname mismatch, not valid for 'db1')",
        ),
        (64, "IP address mismatch, not valid for '10.0.0.1'.", "does not cover this address (IP address mismatch"),
        (20, "unable to get local issuer certificate", "not signed by a trusted CA"),
        (18, "self-signed certificate", "not signed by a trusted CA (self-signed certificate)"),
        (66, "EE certificate key too weak", "its certificate cannot be verified (EE certificate key too weak)"),
        (79, "invalid CA certificate", "its certificate cannot be verified (invalid CA certificate)"),
        (85, "Missing Authority Key Identifier", "does not follow RFC 5280 (Missing Authority Key Identifier)"),
        (92, "CA cert does not include key usage extension", "Python 3.13 and later reject its certificate chain"),
    ],
    ids=[
        "expired",
        "too early",
        "name",
        "address",
        "no issuer",
        "self-signed",
        "anything else",
        "no CA",
        "strict: issuer",
        "strict: CA",
    ],
)
def test_certificate_verification_error_is_translated_to_readable_reason(code: int, message: str, said: str) -> None:
    assert said in refusal(distrust(code, message))


@pytest.mark.parametrize(
    ("cause", "kind"),
    [
        (distrust(10, ""), ErrorKind.CERTIFICATE_EXPIRED),
        (distrust(9, ""), ErrorKind.CERTIFICATE_NOT_YET_VALID),
        (distrust(85, ""), ErrorKind.CERTIFICATE_NONCONFORMING),
        (distrust(79, ""), ErrorKind.OTHER),
        (error("WRONG_VERSION_NUMBER"), ErrorKind.OTHER),
        (exceptions.InvalidResponse("HTTP/1.1 400"), ErrorKind.OTHER_SERVICE),
        (exceptions.ResponseError("DENIED Redis is running in protected mode"), ErrorKind.PROTECTED_MODE),
    ],
)
def test_connection_failure_is_classified_by_cause(cause: BaseException, kind: ErrorKind) -> None:
    assert link_error(Address("a", 1), Access(tls=Tls()), cause, sent=False, answered=False).kind == kind
