# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The TLS options, whether their files can be used, and why a TLS connection failed.

This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import ssl
from dataclasses import dataclass

from .._model.errors import ErrorKind

_EXPIRED = 10
_NOT_YET_VALID = 9
_WRONG_HOST = (62, 64)
"""X509_V_ERR_HOSTNAME_MISMATCH and X509_V_ERR_IP_ADDRESS_MISMATCH (``x509_vfy.h``)."""
_UNKNOWN_CA = (2, 18, 19, 20, 21)
"""The issuer is missing, or the certificate is self-signed and not trusted."""
_ONLY_IF_STRICT = (78, *range(80, 95))
"""What OpenSSL checks only with ``VERIFY_X509_STRICT``, which Python sets from 3.13 on.

79 is not among them: the issuer is no CA.
"""

KINDS_BY_VERIFY_CODE = {
    _EXPIRED: ErrorKind.CERTIFICATE_EXPIRED,
    _NOT_YET_VALID: ErrorKind.CERTIFICATE_NOT_YET_VALID,
    **dict.fromkeys(_UNKNOWN_CA, ErrorKind.CERTIFICATE_UNKNOWN_CA),
    **dict.fromkeys(_WRONG_HOST, ErrorKind.CERTIFICATE_WRONG_HOST),
    **dict.fromkeys(_ONLY_IF_STRICT, ErrorKind.CERTIFICATE_NONCONFORMING),
}

_NO_TLS = ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE", "HTTP_REQUEST", "UNKNOWN_PROTOCOL")
_CLIENT_REFUSED = "it rejects the client certificate, or requires one"


@dataclass(frozen=True)
class Tls:
    """How TLS connections are made. Paths are those of the host that runs the module."""

    validate_certs: bool = True
    ca_certs: str | None = None
    client_cert_file: str | None = None
    client_key_file: str | None = None
    check_hostname: bool = True


def refusal(error: BaseException) -> str:
    """Return why a TLS connection failed before the server had answered anything.

    With TLS 1.3 a server judges the client certificate only after the client has finished its part of the handshake.
    The server then closes the connection, and often the closed connection is the only sign of the refusal.
    """
    reason = getattr(error, "reason", None) or ""
    if isinstance(error, ssl.SSLCertVerificationError):
        return _explain_verify_error(error.verify_code, error.verify_message)
    if any(reason.startswith(known) for known in _NO_TLS):
        return "it does not use TLS"
    if "ALERT" in reason and ("CERT" in reason or "UNKNOWN_CA" in reason):
        return f"{_CLIENT_REFUSED} ({reason.partition('ALERT_')[2].lower().replace('_', ' ')})"
    if not isinstance(error, ssl.SSLError) or isinstance(error, (ssl.SSLEOFError, ssl.SSLZeroReturnError)):
        return f"it closed the connection; perhaps {_CLIENT_REFUSED}"
    return str(error)


def _explain_verify_error(code: int, text: str) -> str:
    """Explain in plain words why the server's certificate failed verification.

    Args:
        code: OpenSSL's error code (``x509_vfy.h``).
        text: OpenSSL's message for it.
    """
    if code == _EXPIRED:
        return "its certificate has expired"
    if code == _NOT_YET_VALID:
        return "its certificate is not valid yet"
    if code in _WRONG_HOST:
        return f"its certificate does not cover this address ({text.rstrip('.')})"
    if code in _UNKNOWN_CA:
        return f"its certificate is not signed by a trusted CA ({text})"
    if code in _ONLY_IF_STRICT:
        return f"Python 3.13 and later reject its certificate chain, which does not follow RFC 5280 ({text})"
    return f"its certificate cannot be verified ({text})"


def unusable_file(ca_certs: str | None, client_cert_file: str | None, client_key_file: str | None) -> str:
    """Return why one of the TLS certificate or key files cannot be used, or an empty string if all are fine."""
    named = {"ca_certs": ca_certs, "client_cert_file": client_cert_file, "client_key_file": client_key_file}
    for name, path in named.items():
        if path and (why := _unreadable(path)):
            return f"{name}={path} cannot be read: {why}"
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        if ca_certs:
            context.load_verify_locations(ca_certs)
    except ssl.SSLError:
        return f"ca_certs={ca_certs} holds no certificate in PEM form that can be loaded"
    try:
        if client_cert_file:
            # Without a password argument OpenSSL would prompt for one. A key without a passphrase ignores the argument.
            context.load_cert_chain(client_cert_file, client_key_file, password="")
    except (ssl.SSLError, ValueError) as error:
        if getattr(error, "reason", None) == "KEY_VALUES_MISMATCH":
            return f"client_key_file={client_key_file} is not the key of client_cert_file={client_cert_file}"
        return (
            f"client_cert_file={client_cert_file} and client_key_file={client_key_file} cannot be loaded as a "
            "certificate and key in PEM form without a passphrase"
        )
    return ""


def _unreadable(path: str) -> str:
    """Return why a file cannot be read, or an empty string if it can."""
    try:
        with open(path, "rb"):
            return ""
    except OSError as error:
        return error.strerror or str(error)
